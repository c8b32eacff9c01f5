"""What no custom role reaches, whatever it has been granted, and how its users are told."""

from __future__ import annotations

import pytest
from django.test import Client

from calamari_api.scopes import Permission, Scope
from calamari_rest.grants import all_permissions
from calamari_rest.roles import Role
from calamari_rest.scopes import only_reading
from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER, PASSWORD, client_of, make_role, make_user

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

OSDS = {
    Scope.OSD: frozenset({Permission.READ, Permission.UPDATE}),
    Scope.POOL: frozenset({Permission.UPDATE}),
}


@pytest.fixture
def most(db: None, cthulhu: FakeCthulhu) -> Client:
    """With every permission."""
    return client_of(make_role("most", all_permissions()))


def post(client: Client, url: str, **body: object) -> int:
    return client.post(url, body, content_type="application/json").status_code


def test_what_is_for_superusers_is_in_no_scope(most: Client) -> None:
    other = make_user("other", Role.READONLY)
    assert most.get("/api/v2/audit").status_code == 403
    assert most.get("/api/v2/auth/token?user=all").status_code == 403
    assert most.get(f"/api/v2/user/{other.pk}").status_code == 403
    assert post(most, "/api/v2/user", username="x", password=PASSWORD) == 403
    assert post(most, "/api/v2/notification_target", name="x", kind="email") == 403
    reply = most.patch("/api/v2/user/me", {"role": "superuser"}, content_type="application/json")
    assert reply.status_code == 403


def test_one_changes_the_own_password_and_nothing_else_of_oneself(most: Client) -> None:
    def patched(**body: object) -> int:
        reply = most.patch("/api/v2/user/me", body, content_type="application/json")
        return reply.status_code

    assert patched(email="x@example.com") == 403
    assert patched(password="another 5 horses staple") == 400
    assert patched(password="another 5 horses staple", current_password=PASSWORD) == 200
    assert most.get("/api/v2/user/me").status_code == 200


def test_a_read_only_token_leaves_only_the_permissions_to_read(
    db: None, cthulhu: FakeCthulhu
) -> None:
    make_user("ada", make_role("osds", OSDS))
    asked = {"username": "ada", "password": PASSWORD, "read_only": True}
    made = Client().post("/api/v2/auth/token", asked, content_type="application/json").json()
    bearer = Client(headers={"Authorization": f"Token {made['token']}"})
    assert bearer.get(f"{CLUSTER}/osd").status_code == 200
    assert bearer.get(f"{CLUSTER}/pool").status_code == 403
    assert bearer.get(f"{CLUSTER}/pg").status_code == 403
    assert post(bearer, f"{CLUSTER}/osd/0/command/scrub") == 403


def test_allow_and_options_name_what_the_role_may_do(db: None, cthulhu: FakeCthulhu) -> None:
    client = client_of(make_role("osds", OSDS))
    assert client.get(f"{CLUSTER}/osd")["Allow"] == "GET, PATCH, HEAD, OPTIONS"
    assert client.get(f"{CLUSTER}/pool")["Allow"] == "PATCH"
    assert client.options(f"{CLUSTER}/osd/0").json()["actions"].keys() == {"PATCH"}
    reading = client_of(make_role("reader", only_reading(OSDS)))
    assert reading.get(f"{CLUSTER}/osd")["Allow"] == "GET, HEAD, OPTIONS"
    assert "actions" not in reading.options(f"{CLUSTER}/osd/0").json()


def test_a_permission_of_another_version_gives_nothing(db: None, cthulhu: FakeCthulhu) -> None:
    role = make_role("old", {})
    user = make_user("ada", role)
    record = user.groups.get().custom_role
    record.grants = {"disk": ["read"], "osd": ["read", "burn"]}
    record.save()
    client = Client()
    client.force_login(user, "calamari_rest.authentication.UserBackend")
    assert client.get(f"{CLUSTER}/osd").status_code == 200
    assert client.get(f"{CLUSTER}/pool").status_code == 403


def test_the_api_in_a_browser_is_drawn_for_such_a_role_too(most: Client) -> None:
    reply = most.get(f"{CLUSTER}/osd?format=api")
    assert reply.status_code == 200
    assert reply["Content-Type"].startswith("text/html")
