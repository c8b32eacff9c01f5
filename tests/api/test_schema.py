from __future__ import annotations

from typing import Any

import pytest
from django.test import Client

from calamari_rest.views.schema import openapi_document
from tests.fixtures.web.routes import api_routes, without_example

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]


@pytest.fixture(scope="module")
def document() -> dict[str, Any]:
    return openapi_document()


def test_it_is_generated_without_a_warning(capsys: pytest.CaptureFixture[str]) -> None:
    openapi_document.cache_clear()
    openapi_document()
    captured = capsys.readouterr()
    assert "Warning" not in captured.err
    assert "Error" not in captured.err


def test_every_route_has_an_example_of_its_url() -> None:
    assert not without_example()


def test_every_route_and_method_is_described(document: dict[str, Any]) -> None:
    described = {(path, m.upper()) for path, item in document["paths"].items() for m in item}
    routed = {
        (route.template, method)
        for route in api_routes()
        for method in route.methods
        if not route.template.endswith((".json", "/", "/docs", "/schema"))
    }
    commands = {
        (route.template.replace("{command}", name), "POST")
        for route in api_routes()
        if route.template.endswith("/{command}")
        for name in route.view.endpoint.declaration.commands
    }
    assert described == routed | commands


def test_every_operation_says_what_it_takes_and_answers(document: dict[str, Any]) -> None:
    for path, item in document["paths"].items():
        for method, operation in item.items():
            assert operation["operationId"]
            assert operation["summary"], (method, path)
            responses = operation["responses"]
            problem = responses["default"]["content"]["application/json"]["schema"]
            assert problem == {"$ref": "#/components/schemas/Problem"}
            assert any(status.startswith("2") for status in responses), (method, path)


def test_operation_ids_are_unique(document: dict[str, Any]) -> None:
    ids = [
        operation["operationId"]
        for item in document["paths"].values()
        for operation in item.values()
    ]
    assert len(ids) == len(set(ids))


def test_what_a_pool_takes_and_is(document: dict[str, Any]) -> None:
    schemas = document["components"]["schemas"]
    assert set(schemas["PoolCreateRequest"]["required"]) == {"name", "pg_num"}
    assert "full" not in schemas["PoolCreateRequest"]["properties"]
    assert "full" in schemas["Pool"]["properties"]
    osd = document["paths"]["/api/v2/cluster/{fsid}/osd/{id}"]
    assert {"200", "304", "default"} == set(osd["get"]["responses"])
    assert {"202", "204", "304", "412", "default"} == set(osd["patch"]["responses"])
    assert osd["patch"]["security"]


def test_it_needs_a_login_and_has_an_etag(admin: Client, anonymous: Client) -> None:
    url = "/api/v2/schema"
    assert anonymous.get(url).status_code == 403
    reply = admin.get(url)
    assert reply.json()["openapi"].startswith("3.")
    assert admin.get(url, headers={"If-None-Match": reply["ETag"]}).status_code == 304


def test_the_documentation_shows_every_resource_and_loads_nothing_foreign(admin: Client) -> None:
    page = admin.get("/api/v2/docs", headers={"Accept": "text/html"}).content.decode()
    for name in ("osd", "pool", "request", "key", "stream", "sync_object"):
        assert f'<section id="{name}">' in page
    assert "<script" not in page
    assert "//" not in page.replace("<!-- -->", "").split("<main>")[0]


def test_the_root_lists_where_everything_is(admin: Client) -> None:
    root = admin.get("/api/v2/").json()
    assert root["cluster"] == "http://testserver/api/v2/cluster"
    for url in (root["server"], root["user"], root["docs"]):
        assert admin.get(url).status_code == 200
