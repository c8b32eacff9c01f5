"""Every role on every route with every method, generated from the URL configuration."""

from __future__ import annotations

import re

import pytest
from django.test import Client

from calamari_rest.roles import Role
from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.fixtures.web.in_process import client_of
from tests.fixtures.web.routes import METHODS, ApiRoute, api_routes

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

SAFE = ("GET", "HEAD", "OPTIONS")
OPEN = ("info", "auth/login", "auth/logout")
ROLES = (None, Role.NONE, Role.READONLY, Role.READ_WRITE, Role.SUPERUSER)


def is_open(route: ApiRoute, method: str) -> bool:
    path = route.url.removeprefix("/api/v2/").rstrip("/")
    # Asking for a token is a kind of login: the password is in the body.
    return path in OPEN or (path == "auth/token" and method == "POST")


def may(role: Role | None, route: ApiRoute, method: str) -> bool:
    """The rule of the contract, written down a second time and in another way."""
    if is_open(route, method):
        return True
    if role in (None, Role.NONE):
        return False
    if route.url == "/api/v2/audit" and method in ("GET", "HEAD"):
        return role is Role.SUPERUSER
    if method in SAFE:
        # Only a superuser looks at other users; the example is nobody's id.
        return True
    if route.url.startswith("/api/v2/auth/token/") and method == "DELETE":
        return True  # of one's own tokens
    if role is Role.READONLY:
        return False
    if re.match("/api/v2/(notification_target|connection(?!_))", route.url) and method != "PUT":
        return role is Role.SUPERUSER
    if route.url.startswith("/api/v2/role") and method != "PUT":
        return role is Role.SUPERUSER
    if re.fullmatch(r"/api/v2/cluster(/999)?(\.json)?", route.url) and method == "PATCH":
        return role is Role.SUPERUSER  # labels route notifications
    is_user = route.url.startswith("/api/v2/user")
    return not (is_user and method in ("POST", "DELETE")) or role is Role.SUPERUSER


@pytest.mark.parametrize("role", ROLES, ids=lambda role: role or "anonymous")
@pytest.mark.slow
@pytest.mark.smoke(cases="readonly")
@pytest.mark.blocking
def test_a_role_may_do_exactly_what_the_contract_says(
    role: Role | None, db: None, cthulhu: FakeCthulhu
) -> None:
    client = client_of(role)
    wrong = []
    for route in api_routes():
        for method in METHODS:
            if route.url.endswith(("auth/logout", "auth/logout/")) or (
                route.url.endswith("/stream") and method == "GET"
            ):
                continue  # the one would end the session, the other never ends
            reply = client.generic(method, route.url, b"{}", content_type="application/json")
            # 401 is the login's own answer to a missing user.
            allowed = reply.status_code != 403
            if allowed != may(role, route, method) or reply.status_code >= 500:
                wrong.append((method, route.url, reply.status_code))
    assert not wrong


@pytest.mark.parametrize("role", ROLES, ids=lambda role: role or "anonymous")
@pytest.mark.slow
@pytest.mark.blocking
def test_a_method_that_a_route_has_not_is_405_for_whoever_may_ask(
    role: Role | None, db: None, cthulhu: FakeCthulhu
) -> None:
    client = client_of(role)
    for route in api_routes():
        for method in set(METHODS) - route.methods - {"HEAD", "OPTIONS"}:
            if not may(role, route, method):
                continue
            reply = client.generic(method, route.url, b"{}", content_type="application/json")
            assert reply.status_code == 405, (method, route.url, reply.content)
            assert reply.json()["code"] == "method_not_allowed"
            # A readonly user is told the same on every route.
            if role is not Role.READONLY:
                assert method not in reply["Allow"].split(", ")


def test_the_stream_is_refused_to_whoever_has_no_role(anonymous: Client) -> None:
    assert anonymous.get("/api/v2/stream").status_code == 403
    assert client_of(Role.NONE).get("/api/v2/stream").status_code == 403


def test_the_allow_header_of_a_readonly_user_names_only_reading(
    reader: Client, operator: Client
) -> None:
    for url in ("/api/v2/cluster", "/api/v2/key", "/api/v2/user/me"):
        assert reader.get(url)["Allow"] == "GET, HEAD, OPTIONS"
    assert "PATCH" in operator.get("/api/v2/key")["Allow"]
    assert "PATCH" in operator.get("/api/v2/user/me")["Allow"]
