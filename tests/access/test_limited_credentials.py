"""Roles, tokens and sessions that are limited to some clusters cannot get more."""

from __future__ import annotations

from typing import Any

import pytest
from django.contrib.auth.models import User
from django.test import Client

from calamari_rest.limits import MGR_USER
from calamari_rest.models import ApiToken
from calamari_rest.roles import Role, assign_role, role_named
from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.fixtures.web.in_process import PASSWORD, client_of, make_user

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

A, B, C = (f"{digit * 8}-aaaa-4aaa-8aaa-aaaaaaaaaaaa" for digit in "abc")
READER = {"cluster": ["read"], "osd": ["read"]}


def send(client: Client, method: str, path: str, body: Any = None) -> Any:
    return getattr(client, method)(f"/api/v2/{path}", body, content_type="application/json")


def clusters_of(client: Client) -> list[str] | None:
    return client.get("/api/v2/user/me").json()["clusters"]


def bearer(token: str) -> Client:
    return Client(headers={"Authorization": f"Token {token}"})


def new_token(client: Client, user: str, **more: Any) -> Any:
    return send(client, "post", "auth/token", {"username": user, "password": PASSWORD, **more})


def member(admin: Client, clusters: list[str] | None) -> Client:
    made = send(admin, "post", "role", {"name": "team", "grants": READER, "clusters": clusters})
    assert made.status_code == 201, made.content
    return client_of(role_named("team"))


@pytest.mark.parametrize(("given", "has"), [(None, None), ([], []), ([B, A.upper(), A], [A, B])])
def test_null_is_all_clusters_and_the_empty_list_none(
    admin: Client, cthulhu: FakeCthulhu, given: Any, has: Any
) -> None:
    client = member(admin, given)
    assert clusters_of(client) == has
    send(admin, "patch", "role/team", {"description": "Another field"})
    assert admin.get("/api/v2/role/team").json()["clusters"] == has
    cthulhu.script("GET", f"/v1/cluster/{C}/osd", [])
    assert client.get(f"/api/v2/cluster/{C}/osd").status_code == (200 if has is None else 404)


@pytest.mark.parametrize("given", ["all", A, ["ceph"], [""], [None], [A[:8]], {}, False])
def test_what_is_no_list_of_fsids_is_refused(admin: Client, given: Any) -> None:
    reply = send(admin, "post", "role", {"name": "team", "grants": {}, "clusters": given})
    assert (reply.status_code, reply.json()["field"].partition(".")[0]) == (400, "clusters")


def test_a_token_has_the_clusters_that_it_shares_with_the_role(admin: Client) -> None:
    member(admin, [A, B])
    assert new_token(Client(), "user-team", clusters=[C]).json()["field"] == "clusters"
    follows = bearer(new_token(Client(), "user-team").json()["token"])
    limited = bearer(new_token(Client(), "user-team", clusters=[A]).json()["token"])
    assert (clusters_of(follows), clusters_of(limited)) == ([A, B], [A])
    send(admin, "patch", "role/team", {"clusters": [B, C]})
    assert (clusters_of(follows), clusters_of(limited)) == ([B, C], [])
    assert A not in follows.get("/api/v2/auth/token").content.decode()


def test_a_superusers_limited_token_cannot_widen_itself(admin: Client) -> None:
    user = make_user("root", Role.SUPERUSER)
    wide = ApiToken.issue(user)[0]
    client = bearer(new_token(Client(), "root", clusters=[A]).json()["token"])
    change = {"password": "another 9 phrase", "current_password": PASSWORD}
    for method, path, body in (
        ("patch", "user/me", change),
        ("patch", "user/me", {"username": "other"}),
        ("post", "user", {"username": "new", "password": PASSWORD, "role": "superuser"}),
        ("post", "role", {"name": "wide", "grants": READER}),
        ("post", "auth/login", {"username": "root", "password": PASSWORD}),
        ("get", "audit", None),
        ("get", "auth/token?user=all", None),
    ):
        assert send(client, method, path, body).status_code == 403, path
    assert new_token(client, "root", clusters=[A, B]).status_code == 400
    assert new_token(client, "root", clusters=None).json()["clusters"] == [A]
    assert wide.token_key not in client.get("/api/v2/auth/token").content.decode()
    assert client.delete(f"/api/v2/auth/token/{wide.token_key}").status_code == 404


def entered(cthulhu: FakeCthulhu, fsid: str, client: Client | None = None) -> Client:
    client = client or Client()
    cthulhu.script("POST", "/v1/orchestrator/any/command/redeem", {"fsid": fsid, "page": "/"})
    assert client.get("/enter?token=ticket").status_code == 302
    return client


def test_a_login_by_ceph_opens_only_its_cluster(db: None, cthulhu: FakeCthulhu) -> None:
    first, second = entered(cthulhu, A), entered(cthulhu, B)
    assert (clusters_of(first), clusters_of(second)) == ([A], [B])
    cthulhu.script("GET", f"/v1/cluster/{B}/osd", [])
    statuses = [each.get(f"/api/v2/cluster/{B}/osd").status_code for each in (first, second)]
    assert statuses == [404, 200]
    copied = Client()
    copied.cookies.load({name: cookie.value for name, cookie in first.cookies.items()})
    assert clusters_of(entered(cthulhu, C, first)) == [C]
    assert copied.get("/api/v2/user/me").status_code == 403


def test_such_a_session_cannot_give_its_user_a_password(db: None, cthulhu: FakeCthulhu) -> None:
    client = entered(cthulhu, A)
    for role in (Role.READ_WRITE, Role.SUPERUSER):
        assign_role(User.objects.get(username=MGR_USER), role)
        assert send(client, "patch", "user/me", {"password": PASSWORD}).status_code == 403
        assert clusters_of(client) == [A]


def test_such_a_session_of_an_earlier_release_has_no_cluster(db: None) -> None:
    user, client = User.objects.create_user(MGR_USER), Client()
    assign_role(user, Role.READONLY)
    client.force_login(user, "calamari_rest.authentication.UserBackend")
    assert clusters_of(client) == []


def test_who_is_logged_in_stays_so(reader: Client, cthulhu: FakeCthulhu) -> None:
    assert clusters_of(entered(cthulhu, A, reader)) is None
