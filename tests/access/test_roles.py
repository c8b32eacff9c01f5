"""Roles that administrators make: how they are made, copied, changed and deleted."""

from __future__ import annotations

import json
from typing import Any

import pytest
from django.contrib.auth.models import Group, User
from django.test import Client

from calamari_api.scopes import Permission, Scope
from calamari_rest.grants import all_permissions
from calamari_rest.roles import Role
from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER, client_of, make_role, make_user

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

URL = "/api/v2/role"
POOLS = {"name": "pool admins", "grants": {"pool": ["read", "create"], "task": ["read"]}}


def send(client: Client, method: str, url: str, **body: Any) -> Any:
    return client.generic(method, url, json.dumps(body), content_type="application/json")


def test_a_custom_role_is_listed_after_the_built_in_ones(admin: Client) -> None:
    made = send(admin, "POST", URL, **POOLS, description="Look after pools")
    assert made.status_code == 201
    assert made.json() == {
        "name": "pool admins",
        "description": "Look after pools",
        "built_in": False,
        "grants": POOLS["grants"],
        "users": 0,
        "clusters": None,
    }
    rows = admin.get(URL).json()
    assert [(row["name"], row["built_in"]) for row in rows] == [
        ("readonly", True),
        ("read/write", True),
        ("superuser", True),
        ("pool admins", False),
    ]
    assert admin.get(f"{URL}/pool admins").json() == rows[3]


def test_a_copy_is_made_of_the_grants_that_a_role_shows(admin: Client) -> None:
    for name, new in (("readonly", "a"), ("read%2Fwrite", "b"), ("superuser", "c")):
        shown = admin.get(f"{URL}/{name}").json()["grants"]
        copy = send(admin, "POST", URL, name=new, grants=shown)
        assert copy.status_code == 201
        assert copy.json()["grants"] == shown


def test_a_given_role_can_be_used_and_its_change_holds_from_the_next_call_on(
    admin: Client, cthulhu: FakeCthulhu
) -> None:
    send(admin, "POST", URL, **POOLS)
    user = make_user("ada", Role.READONLY)
    ada = Client()
    ada.force_login(user, "calamari_rest.authentication.UserBackend")
    assert ada.get(f"{CLUSTER}/osd").status_code == 200
    given = send(admin, "PATCH", f"/api/v2/user/{user.pk}", role="pool admins")
    assert given.json()["role"] == "pool admins"
    assert ada.get("/api/v2/user/me").json()["role"] == "pool admins"
    assert [ada.get(f"{CLUSTER}/{name}").status_code for name in ("osd", "pool")] == [403, 200]
    changed = send(admin, "PATCH", f"{URL}/pool admins", name="osds", grants={"osd": ["read"]})
    assert (changed.json()["name"], changed.json()["users"]) == ("osds", 1)
    assert ada.get("/api/v2/user/me").json()["role"] == "osds"
    assert [ada.get(f"{CLUSTER}/{name}").status_code for name in ("osd", "pool")] == [200, 403]


def test_a_role_in_use_is_deleted_only_when_its_users_have_another(admin: Client) -> None:
    role = make_role("pools", {Scope.POOL: frozenset({Permission.READ})})
    users = [make_user(name, role) for name in ("ada", "grace")]
    refused = admin.delete(f"{URL}/pools")
    assert refused.status_code == 409
    assert refused.json()["code"] == "in_use"
    assert refused.json()["detail"].startswith("2 users have this role")
    for user in users:
        send(admin, "PATCH", f"/api/v2/user/{user.pk}", role="readonly")
    assert admin.delete(f"{URL}/pools").status_code == 204
    assert admin.get(f"{URL}/pools").status_code == 404
    assert send(admin, "PATCH", f"/api/v2/user/{users[0].pk}", role="pools").status_code == 400


def test_built_in_roles_are_neither_changed_nor_deleted(admin: Client) -> None:
    for name in ("readonly", "read%2Fwrite", "superuser"):
        changed = send(admin, "PATCH", f"{URL}/{name}", grants={})
        assert (changed.status_code, changed.json()["code"]) == (409, "built_in")
        assert admin.delete(f"{URL}/{name}").status_code == 409


@pytest.mark.parametrize(
    ("body", "field"),
    [
        ({"grants": {}}, "name"),
        ({"name": "x"}, "grants"),
        ({"name": "SuperUser", "grants": {}}, "name"),
        ({"name": "none", "grants": {}}, "name"),
        ({"name": "a/b", "grants": {}}, "name"),
        ({"name": "..", "grants": {}}, "name"),
        ({"name": "x", "grants": {"disk": ["read"]}}, "grants.disk"),
        ({"name": "x", "grants": {"osd": ["write"]}}, "grants.osd.0"),
        ({"name": "x", "grants": {"log": ["delete"]}}, "grants.log"),
        ({"name": "x", "grants": ["osd"]}, "grants"),
        ({"name": "x", "grants": {}, "built_in": True}, "built_in"),
    ],
)
def test_a_role_that_makes_no_sense_is_refused_at_its_field(
    body: dict[str, Any], field: str, admin: Client
) -> None:
    reply = send(admin, "POST", URL, **body)
    assert (reply.status_code, reply.json()["field"]) == (400, field)


def test_a_name_that_is_taken_is_409_also_for_a_group_that_is_no_role(admin: Client) -> None:
    Group.objects.create(name="of the original")
    make_role("pools", {})
    make_role("osds", {})
    for name in ("of the original", "pools"):
        reply = send(admin, "POST", URL, name=name, grants={})
        assert (reply.status_code, reply.json()["field"]) == (409, "name")
    assert send(admin, "PATCH", f"{URL}/osds", name="pools").status_code == 409
    assert admin.get(f"{URL}/of the original").status_code == 404


def test_everybody_with_a_role_reads_them_and_only_superusers_write(
    reader: Client, operator: Client
) -> None:
    made = client_of(make_role("all but the superusers' rights", all_permissions()))
    for client in (reader, operator, made):
        assert len(client.get(URL).json()) == 4
        assert send(client, "POST", URL, **POOLS).status_code == 403
        assert send(client, "PATCH", f"{URL}/readonly", grants={}).status_code == 403
        assert client.delete(f"{URL}/readonly").status_code == 403
    assert client_of(Role.NONE).get(URL).status_code == 403


def test_a_user_can_be_made_with_a_custom_role(admin: Client) -> None:
    make_role("pools", {})
    body = {"username": "ada", "password": "correct horse 7 battery", "role": "pools"}
    assert send(admin, "POST", "/api/v2/user", **body).json()["role"] == "pools"
    assert [row["role"] for row in admin.get("/api/v2/user?role=pools").json()] == ["pools"]
    assert User.objects.get(username="ada").groups.get().name == "pools"


def test_the_slash_in_the_name_of_a_built_in_role_may_be_encoded(db) -> None:
    path = "/api/v2/role/read%2Fwrite"
    assert client_of(Role.READONLY).get(path, RAW_URI=path).json()["name"] == "read/write"
