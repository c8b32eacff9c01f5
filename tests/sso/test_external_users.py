"""What can and cannot be done in Calamari with a user of single sign-on."""

from __future__ import annotations

import argparse
from typing import Any

import pytest
from django.test import Client

from calamari_ctl import users
from calamari_ctl.errors import CommandError
from calamari_rest.roles import Role
from tests.fixtures.web.in_process import client_of

from .scripted_provider import ScriptedProvider
from .site import JSON, ME, Site, refusal_of, role_of

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

TOKENS = "/api/v2/auth/token"


@pytest.fixture
def eve(site: Site, scripted_provider: ScriptedProvider) -> Client:
    """A superuser by her groups."""
    site.configure(oidc=scripted_provider.section())
    scripted_provider.claims = {"groups": ["admins"]}
    return site.by_provider(scripted_provider)


def path_of(client: Client) -> str:
    return f"/api/v2/user/{client.get(ME).json()['id']}"


@pytest.mark.parametrize(
    "change",
    [{"password": "a long new 7"}, {"role": "readonly"}, {"username": "x"}, {"email": "a@b.org"}],
)
def test_what_the_provider_decides_cannot_be_changed(eve: Client, change: dict[str, str]) -> None:
    for client in (eve, client_of(Role.SUPERUSER)):
        reply = client.patch(path_of(eve), change, JSON)
        assert (reply.status_code, reply.json()["code"]) == (409, "managed_by_provider")
        assert reply.json()["field"] in change
    assert eve.put(ME, eve.get(ME).json(), JSON).status_code == 200


@pytest.mark.parametrize("command", [users.change_password, users.assign_role, users.rename_user])
def test_nor_by_calamari_ctl(site: Site, eve: Client, command: Any) -> None:
    given = argparse.Namespace(username="eve", password="x", role="readonly", new_username="x")
    with pytest.raises(CommandError, match=r"eve comes from \[oidc\]"):
        command(given, site.config)


def test_a_user_who_is_disabled_here_stays_out(
    site: Site, eve: Client, scripted_provider: ScriptedProvider
) -> None:
    assert client_of(Role.SUPERUSER).patch(path_of(eve), {"active": False}, JSON).status_code == 200
    site.after(301)
    assert role_of(eve) is None
    assert refusal_of(site.try_provider(scripted_provider)) == "disabled"


def test_the_last_local_superuser_stays(eve: Client) -> None:
    root = client_of(Role.SUPERUSER)
    assert [user["source"] for user in eve.get("/api/v2/user").json()] == ["oidc", "local"]
    assert eve.delete(path_of(root)).json()["code"] == "last_superuser"
    assert eve.patch(path_of(root), {"role": "readonly"}, JSON).json()["code"] == "last_superuser"
    assert root.delete(path_of(eve)).status_code == 204


def test_only_her_session_makes_a_token_without_a_password(site: Site, eve: Client) -> None:
    token = site.token_of(eve)
    assert role_of(token) == "superuser"
    root = client_of(Role.SUPERUSER)
    for other in (token, root, site.client()):
        assert other.post(TOKENS, {"username": "eve"}, JSON).json()["field"] == "password"
    assert root.post(TOKENS, {"username": "user-superuser"}, JSON).json()["field"] == "password"
    assert eve.post(TOKENS, {"username": "user-superuser"}, JSON).json()["field"] == "password"
    forged = Client(enforce_csrf_checks=True)
    forged.cookies = eve.cookies
    assert forged.post(TOKENS, {"username": "eve"}, JSON).json()["code"] == "csrf_failed"
