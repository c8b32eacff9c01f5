from __future__ import annotations

import json
from typing import Any

import pytest
from django.db import OperationalError
from django.test import Client
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from calamari_rest.roles import Role
from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER, PASSWORD, client_of
from tests.fixtures.web.routes import api_routes

from .input_fields import fields_of

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

NASTY_VALUES: list[Any] = [
    None,
    "",
    "\x00",
    "x\x00y",
    "日本語",
    "a" * 10_000,
    -1,
    2**63,
    2**400,
    1e308,
    1.5,
    True,
    [],
    {},
    [[]],
    {"a": 1},
]
NASTY_BODIES = [
    b"",
    b"{",
    b"[]",
    b"null",
    b"3",
    b'"text"',
    b"\xff\xfe",
    b"[" * 50_000,
    b'{"a":' * 50_000,
    b'{"name": NaN}',
    b'{"name": Infinity}',
    b'{"name": "\\ud800"}',
    b'{"pg_num": ' + b"9" * 5000 + b"}",
    b'[{"id": 1}]',
    b'[{"id": "x", "status": "accepted"}]',
    b'[{"id": {}, "status": []}]',
]
WRITES = [
    pytest.param(method, route.url, route.template, id=f"{method}-{route.url}")
    for route in api_routes()
    for method in sorted(route.methods - {"GET"})
    if "logout" not in route.url and not route.url.endswith((".json", "/"))
]
FIELDS = [
    "name",
    "pg_num",
    "pgp_num",
    "size",
    "min_size",
    "type",
    "crush_ruleset",
    "quota_max_bytes",
    "hashpspool",
    "in",
    "up",
    "reweight",
    "pause",
    "nodeep-scrub",
    "id",
    "status",
    "username",
    "password",
    "email",
    "role",
    "expiry_hours",
    "read_only",
]


def check(reply: Any) -> None:
    """A success, or a problem that says what is wrong."""
    assert reply.status_code < 500, reply.content
    assert b"Traceback" not in reply.content
    if reply.status_code >= 400:
        problem = reply.json()
        assert problem["status"] == reply.status_code
        assert problem["code"]
        assert problem["detail"]


@pytest.mark.slow
@pytest.mark.smoke(cases="*/pool*-values")
@pytest.mark.blocking(cases="*-values")
@pytest.mark.rotating
@pytest.mark.parametrize("kind", ["values", "malformed"])
@pytest.mark.parametrize(("method", "url", "template"), WRITES)
def test_no_body_makes_a_write_fail_inside(
    admin: Client, cthulhu: FakeCthulhu, method: str, url: str, template: str, kind: str
) -> None:
    """With the operation's own fields, or it would stop at the first one that it does not know."""
    fields = fields_of(method, template) or FIELDS
    with_values = [json.dumps(dict.fromkeys(fields, value)).encode() for value in NASTY_VALUES]
    for body in NASTY_BODIES if kind == "malformed" else with_values:
        check(admin.generic(method, url, body, content_type="application/json"))


_json = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(max_size=20),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.text(max_size=8), inner),
    max_leaves=5,
)


@settings(
    max_examples=50, deadline=None, suppress_health_check=[HealthCheck.function_scoped_fixture]
)
@given(
    body=st.dictionaries(st.sampled_from(FIELDS), _json),
    url=st.sampled_from([f"{CLUSTER}/pool", f"{CLUSTER}/pool/1", f"{CLUSTER}/osd/1"]),
)
def test_only_the_right_types_reach_cthulhu(
    admin: Client, cthulhu: FakeCthulhu, body: dict[str, Any], url: str
) -> None:
    cthulhu.reset()
    method = "PATCH" if url[-1] == "1" else "POST"
    reply = admin.generic(method, url, json.dumps(body), content_type="application/json")
    check(reply)
    for call in cthulhu.calls:
        for name, value in call.body.items():
            expected = {"name": str, "type": str, "reweight": float, "in": bool, "up": bool}
            if name not in ("hashpspool",):
                assert isinstance(value, expected.get(name, int)), (name, value)
    assert bool(cthulhu.calls) == (reply.status_code == 202)


def test_a_field_that_cannot_be_changed_is_named(admin: Client) -> None:
    reply = admin.patch(
        f"{CLUSTER}/pool/1", {"full": True, "size": 2}, content_type="application/json"
    )
    assert reply.status_code == 400
    problem = reply.json()
    assert problem["full"] == "Not allowed during PATCH"
    assert problem["errors"] == {"full": ["Not allowed during PATCH"]}
    assert (problem["code"], problem["field"]) == ("invalid", "full")


def test_a_field_that_is_missing_is_named(admin: Client) -> None:
    reply = admin.post(f"{CLUSTER}/pool", {"name": "data"}, content_type="application/json")
    assert reply.status_code == 400
    assert reply.json()["pg_num"] == "Required during POST"


def test_an_invalid_osd_config_is_403_as_in_the_original(admin: Client) -> None:
    reply = admin.patch(f"{CLUSTER}/osd_config", {"nosuch": 1}, content_type="application/json")
    assert reply.status_code == 403
    assert reply.json()["code"] == "invalid"
    assert reply.json()["errors"] == {"nosuch": ["Not allowed during PATCH"]}


@pytest.mark.parametrize("query", ["pool=x", "pool=-1", "pool=%00", "id__in[]=1&id__in[]=x"])
def test_a_filter_that_is_not_a_number_is_400(
    admin: Client, cthulhu: FakeCthulhu, query: str
) -> None:
    reply = admin.get(f"{CLUSTER}/osd?{query}")
    assert reply.status_code == 400
    assert reply.json()["code"] == "invalid"
    assert not cthulhu.calls


@pytest.mark.parametrize(
    "query",
    [
        "page=0",
        "page=x",
        f"page={10**20}",
        "page_size=0",
        "page_size=10001",
        "severity=BAD",
        "page=2",
    ],
)
def test_a_page_or_severity_that_does_not_exist_is_400(admin: Client, query: str) -> None:
    reply = admin.get(f"/api/v2/event?{query}")
    assert reply.status_code == 400
    assert reply.json()["field"] in ("page", "page_size", "severity")


def test_an_unknown_state_of_requests_is_400(admin: Client) -> None:
    assert admin.get("/api/v2/request?state=running").status_code == 400


def test_a_body_that_is_too_large_is_413(admin: Client) -> None:
    reply = admin.post(f"{CLUSTER}/pool", b" " * (1024 * 1024 + 1), content_type="application/json")
    assert reply.status_code == 413
    assert reply.json()["code"] == "too_large"


def test_a_body_that_is_not_json_is_415(admin: Client) -> None:
    reply = admin.post(f"{CLUSTER}/pool", b"<pool/>", content_type="application/xml")
    assert reply.status_code == 415
    assert reply.json()["code"] == "unsupported_media_type"


def test_a_body_of_unknown_length_is_411(admin: Client) -> None:
    reply = admin.post(
        f"{CLUSTER}/pool",
        b"{}",
        content_type="application/json",
        headers={"Transfer-Encoding": "chunked"},
    )
    assert reply.status_code == 411


def test_an_idempotency_key_that_cannot_be_one_is_400(admin: Client) -> None:
    for key in ("", "x" * 256, "tab\there", "ü"):
        reply = admin.delete(f"{CLUSTER}/pool/1", headers={"Idempotency-Key": key})
        assert reply.status_code == 400, key


@pytest.mark.parametrize(
    "path",
    [
        "/api/v2/nosuch",
        "/api/v2/cluster/x/nosuch",
        "/api",
        "/api/v1/nosuch",
        f"{CLUSTER}/osd/12345678901",
        f"{CLUSTER}/osd/٣",
        f"{CLUSTER}/osd/1%00",
        f"{CLUSTER}/osd/",
    ],
)
def test_an_unknown_url_below_api_is_a_404_problem(admin: Client, path: str) -> None:
    reply = admin.get(path, headers={"Accept": "text/html"})
    assert reply.status_code == 404
    assert reply.json()["code"] == "not_found"


def test_a_stray_post_gets_a_404_or_405_and_no_word_about_csrf(db: None) -> None:
    client = Client(enforce_csrf_checks=True)
    assert client.post("/api/v2/nosuch").status_code == 404
    assert client.post("/nosuch").status_code == 405


def test_an_unknown_host_is_a_400_problem(admin: Client) -> None:
    reply = admin.get("/api/v2/event", headers={"Host": "evil.example.com"})
    assert reply.status_code == 400
    assert reply.json()["code"] == "bad_request"


def test_a_database_that_fails_is_a_503_problem(
    anonymous: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    def locked(*_: Any, **__: Any) -> None:
        raise OperationalError("database is locked")

    body = {"username": "ada", "password": PASSWORD}
    for place in ("calamari_rest.sso.passwords.authenticate", "calamari_web.ui.UiView.get"):
        monkeypatch.setattr(place, locked)
    login = anonymous.post("/api/v2/auth/login", body, content_type="application/json")
    for reply in (login, anonymous.get("/")):
        assert reply.status_code == 503
        assert reply.json()["code"] == "database_unavailable"


def test_an_error_in_the_program_shows_no_traceback(
    db: None, cthulhu: FakeCthulhu, caplog: pytest.LogCaptureFixture
) -> None:
    cthulhu.script("GET", "/v1/event", {"unexpected": "shape"})
    reply = client_of(Role.SUPERUSER).get("/api/v2/event")
    assert reply.status_code == 500
    assert reply.json()["code"] == "internal"
    assert b"Traceback" not in reply.content
    assert "Unexpected error in GET /api/v2/event" in caplog.text
