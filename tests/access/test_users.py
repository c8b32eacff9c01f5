from __future__ import annotations

import pytest
from django.contrib.auth.models import User
from django.test import Client

from calamari_rest import accounts
from calamari_rest.roles import Role, role_of_user
from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.fixtures.web.in_process import PASSWORD, make_user

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

URL = "/api/v2/user"
NEW = {"username": "grace", "password": PASSWORD, "email": "g@example.com"}


def test_a_superuser_creates_a_user_whose_password_is_never_shown(admin: Client) -> None:
    reply = admin.post(URL, NEW, content_type="application/json")
    assert reply.status_code == 201
    user = User.objects.get(username="grace")
    assert reply.json() == {
        "id": user.pk,
        "username": "grace",
        "email": "g@example.com",
        "role": "none",
        "active": True,
        "clusters": None,
        "source": "local",
    }
    assert user.check_password(PASSWORD)


def test_a_user_without_a_role_may_see_nothing_until_one_is_given(admin: Client) -> None:
    made = admin.post(URL, NEW, content_type="application/json").json()
    newcomer = Client()
    newcomer.force_login(
        User.objects.get(username="grace"), "calamari_rest.authentication.UserBackend"
    )
    assert newcomer.get(URL).status_code == 403
    reply = admin.patch(
        f"{URL}/{made['id']}", {"role": "readonly"}, content_type="application/json"
    )
    assert reply.json()["role"] == "readonly"
    assert newcomer.get(URL).status_code == 200


def test_a_read_write_user_creates_and_deletes_nobody(operator: Client) -> None:
    assert operator.post(URL, NEW, content_type="application/json").status_code == 403
    other = make_user("other", Role.READONLY)
    assert operator.delete(f"{URL}/{other.pk}").status_code == 403
    assert User.objects.filter(username="other").exists()


def test_a_name_that_is_taken_is_409(admin: Client) -> None:
    admin.post(URL, NEW, content_type="application/json")
    reply = admin.post(URL, NEW, content_type="application/json")
    assert reply.status_code == 409
    assert reply.json()["field"] == "username"


def test_a_weak_password_is_refused_with_the_reason(admin: Client) -> None:
    for password in ("short", "12345678901", "password1", "graceful1"):
        reply = admin.post(URL, NEW | {"password": password}, content_type="application/json")
        assert reply.status_code == 400, password
        assert reply.json()["errors"]["password"]


def test_me_is_oneself(reader: Client) -> None:
    assert reader.get(f"{URL}/me").json()["role"] == "readonly"
    assert [row["username"] for row in reader.get(URL).json()] == ["user-readonly"]


def test_a_patch_without_a_password_keeps_it(operator: Client) -> None:
    reply = operator.patch(f"{URL}/me", {"email": "n@example.com"}, content_type="application/json")
    assert reply.status_code == 200
    user = User.objects.get(username="user-read-write")
    assert user.email == "n@example.com"
    assert user.check_password(PASSWORD)


def test_changing_ones_own_password_keeps_the_session(operator: Client) -> None:
    body = {"password": "another 5 horses staple"}
    assert operator.patch(f"{URL}/me", body, content_type="application/json").status_code == 200
    assert operator.get(f"{URL}/me").status_code == 200


def test_a_superuser_changing_a_password_ends_the_users_session(
    admin: Client, reader: Client
) -> None:
    user = User.objects.get(username="user-readonly")
    body = {"password": "another 5 horses staple"}
    assert admin.patch(f"{URL}/{user.pk}", body, content_type="application/json").status_code == 200
    assert reader.get(f"{URL}/me").status_code == 403


def test_somebody_else_is_403_and_nobody_is_404(operator: Client, cthulhu: FakeCthulhu) -> None:
    other = make_user("other", Role.READONLY)
    for method in ("get", "patch", "put"):
        reply = getattr(operator, method)(f"{URL}/{other.pk}", content_type="application/json")
        assert reply.status_code == 403
    assert operator.get(f"{URL}/99999").status_code == 404


def test_nobody_makes_themselves_a_superuser(operator: Client) -> None:
    reply = operator.patch(f"{URL}/me", {"role": "superuser"}, content_type="application/json")
    assert reply.status_code == 403
    assert role_of_user(User.objects.get(username="user-read-write")) is Role.READ_WRITE


def test_a_role_holds_from_the_next_request_on(admin: Client, operator: Client) -> None:
    user = User.objects.get(username="user-read-write")
    url = f"{URL}/{user.pk}"
    assert operator.get(f"{URL}/me").json()["role"] == "read/write"
    assert (
        admin.patch(url, {"role": "readonly"}, content_type="application/json").status_code == 200
    )
    assert operator.get(f"{URL}/me").json()["role"] == "readonly"
    assert (
        operator.patch(f"{URL}/me", {"email": ""}, content_type="application/json").status_code
        == 403
    )


def test_a_superuser_does_not_saw_off_the_branch(admin: Client) -> None:
    assert admin.delete(f"{URL}/me").status_code == 409
    reply = admin.patch(f"{URL}/me", {"role": "readonly"}, content_type="application/json")
    assert reply.status_code == 409


def test_a_deleted_user_is_out_at_once(admin: Client, reader: Client) -> None:
    user = User.objects.get(username="user-readonly")
    assert reader.get(f"{URL}/me").status_code == 200
    assert admin.delete(f"{URL}/{user.pk}").status_code == 204
    assert reader.get(f"{URL}/me").status_code == 403


def test_a_change_that_fails_is_not_remembered(operator: Client) -> None:
    make_user("taken", Role.READONLY)
    reply = operator.patch(f"{URL}/me", {"username": "taken"}, content_type="application/json")
    assert reply.status_code == 409
    assert operator.get(f"{URL}/me").json()["username"] == "user-read-write"


NEW_PASSWORD = "another 5 horses staple"


def patch(client: Client, url: str, **body: object) -> int:
    return client.patch(url, body, content_type="application/json").status_code


def test_a_readonly_user_changes_the_own_password_by_giving_the_current_one(
    reader: Client,
) -> None:
    me = f"{URL}/me"
    body = {"password": NEW_PASSWORD}
    reply = reader.patch(me, body, content_type="application/json")
    assert reply.status_code == 400
    assert reply.json()["current_password"] == "Required during PATCH"
    assert patch(reader, me, **body, current_password="wrong") == 400
    assert patch(reader, me, **body, current_password=PASSWORD) == 200
    assert User.objects.get(username="user-readonly").check_password(NEW_PASSWORD)
    assert reader.get(me).status_code == 200


def test_a_readonly_user_changes_nothing_else(reader: Client) -> None:
    user = User.objects.get(username="user-readonly")
    for body in ({"username": "x"}, {"email": "x@example.com"}, {"active": False}):
        assert patch(reader, f"{URL}/{user.pk}", **body, current_password=PASSWORD) == 403
    other = make_user("other", Role.READONLY)
    body = {"password": NEW_PASSWORD, "current_password": PASSWORD}
    assert patch(reader, f"{URL}/{other.pk}", **body) == 403


def test_a_wrong_current_password_stops_the_change_for_everybody(operator: Client) -> None:
    body = {"password": NEW_PASSWORD, "current_password": "wrong"}
    assert patch(operator, f"{URL}/me", **body) == 400
    assert User.objects.get(username="user-read-write").check_password(PASSWORD)


def test_guessing_the_current_password_locks_out(reader: Client) -> None:
    body = {"password": NEW_PASSWORD, "current_password": "wrong"}
    statuses = [patch(reader, f"{URL}/me", **body) for _ in range(11)]
    assert statuses[0] == 400
    assert statuses[-1] == 429


def test_a_new_password_too_like_the_own_name_is_refused(operator: Client) -> None:
    assert patch(operator, f"{URL}/me", password="user-read-write1") == 400


def test_a_disabled_users_sessions_and_tokens_end_at_once_and_for_good(
    admin: Client, reader: Client
) -> None:
    user = User.objects.get(username="user-readonly")
    asked = {"username": user.username, "password": PASSWORD}
    made = Client().post("/api/v2/auth/token", asked, content_type="application/json").json()
    bearer = Client(headers={"Authorization": f"Token {made['token']}"})
    assert [client.get(f"{URL}/me").status_code for client in (reader, bearer)] == [200, 200]
    url = f"{URL}/{user.pk}"
    assert patch(admin, url, active=False) == 200
    assert [client.get(f"{URL}/me").status_code for client in (reader, bearer)] == [403, 403]
    row = admin.get(url).json()
    assert (row["active"], row["role"]) == (False, "readonly")
    reply = Client().post("/api/v2/auth/login", asked, content_type="application/json")
    assert reply.status_code == 401
    assert patch(admin, url, active=True) == 200
    assert [client.get(f"{URL}/me").status_code for client in (reader, bearer)] == [403, 403]
    reply = Client().post("/api/v2/auth/login", asked, content_type="application/json")
    assert reply.status_code == 200


def test_only_a_superuser_disables_users_and_nobody_oneself(
    admin: Client, operator: Client
) -> None:
    assert patch(operator, f"{URL}/me", active=False) == 403
    assert patch(admin, f"{URL}/me", active=False) == 409


def test_the_last_superuser_stays_also_when_two_remove_each_other(db: None) -> None:
    ada, grace = make_user("ada", Role.SUPERUSER), make_user("grace", Role.SUPERUSER)
    accounts.change_role(ada, Role.READONLY)
    for remove in (accounts.disable, accounts.delete):
        with pytest.raises(accounts.LastSuperuser):
            remove(grace)
    with pytest.raises(accounts.LastSuperuser):
        accounts.change_role(grace, Role.READ_WRITE)
    accounts.change_role(grace, Role.SUPERUSER)


def test_users_look_as_in_the_original_with_the_role_and_state_beside(admin: Client) -> None:
    user = User.objects.get(username="user-superuser")
    for url in (f"{URL}/{user.pk}", f"{URL}/me", f"{URL}/me.json"):
        row = admin.get(url).json()
        assert (row["id"], row["username"]) == (user.pk, "user-superuser")
        assert row["email"] == "user-superuser@example.com"
        assert set(row) == {"id", "username", "email", "role", "active", "clusters", "source"}
    assert admin.get(f"{URL}.json").json() == admin.get(URL).json()


def test_put_changes_what_it_names(admin: Client) -> None:
    user = make_user("ada", Role.READONLY)
    body = {"username": "countess", "email": "c@example.com", "password": NEW_PASSWORD}
    assert admin.put(f"{URL}/{user.pk}", body, content_type="application/json").status_code == 200
    user = User.objects.get(pk=user.pk)
    assert (user.username, user.email) == ("countess", "c@example.com")
    assert user.check_password(NEW_PASSWORD)


@pytest.mark.parametrize("role", [Role.READ_WRITE, Role.READONLY])
def test_one_s_own_object_can_be_sent_back_with_a_new_password_and_more(
    db: None, cthulhu: FakeCthulhu, role: Role
) -> None:
    user = make_user("ada", role)
    client = Client()
    client.force_login(user, "calamari_rest.authentication.UserBackend")
    changed = "another horse 8 battery"
    more = {"displayName": "Ada", "confirm": changed, "current_password": PASSWORD}
    body = client.get(f"{URL}/me").json() | {"password": changed} | more
    reply = client.put(f"{URL}/me", body, content_type="application/json")
    assert reply.status_code == 200, reply.json()
    assert reply.json() == client.get(f"{URL}/me").json()
    assert User.objects.get(pk=user.pk).check_password(changed)
    elsewhere = client.put(f"{URL}/{user.pk}", body, content_type="application/json")
    assert elsewhere.status_code == 400
    assert {"displayName", "confirm"} <= elsewhere.json()["errors"].keys()
