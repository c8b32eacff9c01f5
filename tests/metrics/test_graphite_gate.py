"""Who may see metrics: /graphite, and the original's /render and /metrics."""

from __future__ import annotations

from typing import Any
from urllib.parse import urlencode

import pytest
from django.contrib.auth.models import User
from django.test import Client

from calamari_rest.models import ApiToken
from calamari_rest.roles import Role
from calamari_web.graphite.wire import EngineSettings
from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.fixtures.web.graphite_world import USER, _engines, graphite, whisper_store
from tests.fixtures.web.in_process import client_of, make_user

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

__all__ = ["_engines", "graphite", "whisper_store"]

SHOWN = (
    *(f"/render?target={USER}&format=json", f"/render/?target={USER}", "/metrics/find?query=*"),
    *("/metrics/find/?query=*", "/metrics/expand?query=*", "/metrics/index.json"),
)
OURS = (
    *SHOWN,
    *(f"/graphite{url}" for url in SHOWN),
    *("/graphite/functions", "/graphite/functions/", "/graphite/functions/sumSeries"),
    *("/graphite/tags", "/graphite/tags/autoComplete/tags", "/graphite/tags/autoComplete/values"),
    *("/graphite/tags/name", "/graphite/tags/findSeries", "/graphite/version"),
)
NOT_MOUNTED = (
    *("/graphite", "/graphite/", "/graphite/composer", "/graphite/dashboard/", "/graphite/admin/"),
    *("/graphite/account/login", "/graphite/browser/search", "/graphite/events/get_data"),
    *("/graphite/s/x", "/graphite/render/local", "/graphite/render/~admin/x", "/render/local/"),
    *("/graphite/metrics/get-metadata", "/graphite/metrics/set-metadata", "/metrics", "/metrics/"),
    *("/graphite/metrics/search", "/graphite/whitelist/add", "/graphite/tags/tagSeries/x"),
)


def token_of(user: User, read_only: bool = False) -> str:
    _, text = ApiToken.issue(user, "test", read_only)
    return text


@pytest.mark.parametrize("url", OURS + NOT_MOUNTED)
def test_a_stranger_is_refused_everywhere(
    anonymous: Client, graphite: EngineSettings, url: str
) -> None:
    for method in ("GET", "HEAD", "POST", "PUT", "DELETE"):
        reply = anonymous.generic(method, url)
        assert reply.status_code == 403, method
        if method != "HEAD":
            assert reply.json()["code"] == "not_authenticated"


@pytest.mark.parametrize("header", ["Token x", "Token ", "token 0123456789abcdef", "Token \xfc"])
def test_a_wrong_token_is_refused_everywhere(
    anonymous: Client, graphite: EngineSettings, header: str
) -> None:
    for url in OURS + NOT_MOUNTED:
        reply = anonymous.get(url, headers={"Authorization": header})
        assert reply.status_code == 403
        assert reply.json()["code"] == "authentication_failed"


def test_a_user_without_a_role_sees_nothing(
    db: None, cthulhu: FakeCthulhu, graphite: EngineSettings
) -> None:
    client = client_of(Role.NONE)
    assert {client.get(url).status_code for url in OURS + NOT_MOUNTED} == {403}


@pytest.mark.parametrize("role", [Role.READONLY, Role.READ_WRITE, Role.SUPERUSER])
def test_every_role_may_read(
    db: None, cthulhu: FakeCthulhu, graphite: EngineSettings, role: Role
) -> None:
    client = client_of(role)
    for url in OURS:
        assert client.get(url).status_code == 200, url


def test_a_reader_may_read_by_posting_a_form(reader: Client, graphite: EngineSettings) -> None:
    form = {"target": USER, "format": "json", "from": "-1h"}
    for url in ("/render", "/render/", "/graphite/render", "/graphite/render/"):
        reply = reader.post(url, urlencode(form), content_type="application/x-www-form-urlencoded")
        assert reply.status_code == 200
        assert [each["target"] for each in reply.json()] == [USER]


def test_a_read_only_token_is_enough_for_everything(
    anonymous: Client, graphite: EngineSettings
) -> None:
    token = token_of(make_user("grafana", Role.READ_WRITE), read_only=True)
    headers = {"Authorization": f"Token {token}"}
    for url in OURS:
        assert anonymous.get(url, headers=headers).status_code == 200, url
    reply = anonymous.post(
        "/graphite/render",
        f"target={USER}&format=json",
        content_type="application/x-www-form-urlencoded",
        headers=headers,
    )
    assert reply.status_code == 200


def test_a_session_needs_the_csrf_token_to_post(
    db: None, cthulhu: FakeCthulhu, graphite: EngineSettings
) -> None:
    client = Client(enforce_csrf_checks=True)
    client.force_login(make_user("r", Role.READONLY), "calamari_rest.authentication.UserBackend")
    reply = client.post(
        "/render", f"target={USER}", content_type="application/x-www-form-urlencoded"
    )
    assert reply.status_code == 403
    assert reply.json()["code"] == "csrf_failed"


@pytest.mark.parametrize("url", NOT_MOUNTED)
def test_the_rest_of_graphite_web_is_not_there(
    admin: Client, graphite: EngineSettings, url: str
) -> None:
    for method in ("GET", "POST"):
        reply = admin.generic(method, url, content_type="application/x-www-form-urlencoded")
        assert reply.status_code == 404
        assert reply.json()["code"] == "not_found"


def test_other_methods_are_405(admin: Client, graphite: EngineSettings) -> None:
    for method in ("PUT", "PATCH", "DELETE"):
        for url in OURS:
            reply = admin.generic(method, url)
            assert reply.status_code == 405
            assert reply.json()["code"] == "method_not_allowed"


def test_a_body_that_is_no_form_is_415(admin: Client, graphite: EngineSettings) -> None:
    reply = admin.post("/graphite/render", {"target": USER}, content_type="application/json")
    assert reply.status_code == 415
    assert reply.json()["code"] == "unsupported_media_type"


def test_nobody_is_added_to_the_users(reader: Client, graphite: EngineSettings) -> None:
    before = set(User.objects.values_list("username", flat=True))
    for url in OURS:
        reader.get(url)
    assert set(User.objects.values_list("username", flat=True)) == before


def test_graphite_has_no_tables_here(db: None) -> None:
    from django.apps import apps
    from django.db import connection

    tables: Any = connection.introspection.table_names()
    assert not [name for name in tables if "tagging" in name or "graphite" in name]
    assert not [each for each in apps.get_app_configs() if each.name.startswith("graphite")]
