from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any

import pytest
from django.contrib.auth.models import User
from django.test import Client
from django.utils import timezone

from calamari_rest.auth_cache import auth_cache
from calamari_rest.models import ApiToken
from calamari_rest.roles import Role
from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER, PASSWORD, make_user

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

URL = "/api/v2/auth/token"


@pytest.fixture
def ada(db: None, cthulhu: FakeCthulhu) -> User:
    return make_user("ada", Role.READ_WRITE)


def get_token(**more: Any) -> dict[str, Any]:
    body = {"username": "ada", "password": PASSWORD, **more}
    reply = Client().post(URL, body, content_type="application/json")
    assert reply.status_code == 201, reply.content
    return dict(reply.json())


def bearer(token: str) -> Client:
    return Client(enforce_csrf_checks=True, headers={"Authorization": f"Token {token}"})


def test_a_token_reads_and_writes_without_a_session_or_csrf(ada: User) -> None:
    client = bearer(get_token()["token"])
    assert client.get(f"{CLUSTER}/osd").status_code == 200
    body = {"name": "data", "pg_num": 8}
    assert client.post(f"{CLUSTER}/pool", body, content_type="application/json").status_code == 202


def test_a_read_only_token_only_reads(ada: User) -> None:
    client = bearer(get_token(read_only=True)["token"])
    reply = client.get(f"{CLUSTER}/osd")
    assert reply.status_code == 200
    assert reply["Allow"] == "GET, HEAD, OPTIONS"
    assert client.delete(f"{CLUSTER}/pool/1").status_code == 403


def test_tokens_are_listed_without_the_token_and_revoked_at_once(ada: User) -> None:
    made = get_token(name="backup script", expiry_hours=1)
    client = bearer(made["token"])
    listed = client.get(URL).json()
    assert [(row["id"], row["name"]) for row in listed] == [(made["id"], "backup script")]
    assert made["token"] not in client.get(URL).content.decode()
    assert client.delete(f"{URL}/{made['id']}").status_code == 204
    reply = client.get(f"{CLUSTER}/osd")
    assert reply.status_code == 403
    assert reply.json()["code"] == "authentication_failed"


def test_nobody_but_a_superuser_sees_or_revokes_the_tokens_of_another(
    ada: User, admin: Client, reader: Client
) -> None:
    made = get_token(name="ada's")
    assert reader.delete(f"{URL}/{made['id']}").status_code == 404
    assert reader.get(URL, {"user": "all"}).status_code == 403
    assert reader.get(URL, {"user": ada.pk}).status_code == 403
    assert bearer(made["token"]).get(f"{CLUSTER}/osd").status_code == 200
    for owner in ("all", str(ada.pk)):
        listed = admin.get(URL, {"user": owner}).json()
        assert [(row["id"], row["user"]) for row in listed] == [(made["id"], "ada")]
    assert admin.get(URL).json() == []
    assert admin.get(URL, {"user": "x"}).status_code == 400
    assert admin.delete(f"{URL}/{made['id']}").status_code == 204
    assert bearer(made["token"]).get(f"{CLUSTER}/osd").status_code == 403


def test_whoever_may_only_read_still_revokes_the_own_tokens(db: None, cthulhu: FakeCthulhu) -> None:
    make_user("ada", Role.READONLY)
    first, second = get_token(), get_token()
    assert bearer(first["token"]).delete(f"{URL}/{second['id']}").status_code == 204
    assert bearer(second["token"]).get(f"{CLUSTER}/osd").status_code == 403


def test_a_read_only_token_revokes_only_itself(ada: User) -> None:
    other, reading = get_token(), get_token(read_only=True)
    client = bearer(reading["token"])
    assert client.delete(f"{URL}/{other['id']}").status_code == 404
    assert client.delete(f"{URL}/{reading['id']}").status_code == 204


def test_a_read_only_token_does_not_change_the_password(db: None, cthulhu: FakeCthulhu) -> None:
    make_user("ada", Role.READONLY)
    body = {"password": "another 5 horses staple", "current_password": PASSWORD}
    client = bearer(get_token(read_only=True)["token"])
    assert client.patch("/api/v2/user/me", body, content_type="application/json").status_code == 403


def test_a_token_alone_does_not_take_the_account_over(ada: User) -> None:
    client = bearer(get_token()["token"])
    body = {"password": "another 5 horses staple"}
    reply = client.patch("/api/v2/user/me", body, content_type="application/json")
    assert reply.status_code == 400
    assert reply.json()["current_password"] == "Required during PATCH"
    assert User.objects.get(pk=ada.pk).check_password(PASSWORD)


def test_a_token_tells_when_it_was_used_last_without_a_write_for_each_call(
    ada: User, django_assert_num_queries: Any
) -> None:
    made = get_token()
    assert made["last_used"] is None
    client = bearer(made["token"])
    before = timezone.now()
    client.get(f"{CLUSTER}/osd")
    row = client.get(URL).json()[0]
    assert datetime.fromisoformat(row["last_used"]) >= before
    with django_assert_num_queries(0):
        client.get(f"{CLUSTER}/osd")
    auth_cache.clear()
    client.get(f"{CLUSTER}/osd")
    assert client.get(URL).json()[0]["last_used"] == row["last_used"]


def test_an_expired_token_opens_nothing(ada: User) -> None:
    token = get_token()["token"]
    ApiToken.objects.update(expiry=timezone.now() - timedelta(seconds=1))
    auth_cache.clear()
    assert bearer(token).get(f"{CLUSTER}/osd").status_code == 403


def test_the_database_does_not_hold_the_token(ada: User) -> None:
    token = get_token()["token"]
    assert token not in str(ApiToken.objects.values().get())


def test_a_new_password_ends_all_tokens(ada: User) -> None:
    client = bearer(get_token()["token"])
    body = {"password": "another 5 horses staple", "current_password": PASSWORD}
    assert client.patch("/api/v2/user/me", body, content_type="application/json").status_code == 200
    assert client.get(f"{CLUSTER}/osd").status_code == 403


@pytest.mark.parametrize("header", ["Token", "Token ", "Token x y", "Token ü", "Token " + "f" * 64])
def test_a_token_that_is_none_is_403(db: None, cthulhu: FakeCthulhu, header: str) -> None:
    reply = Client().get(f"{CLUSTER}/osd", HTTP_AUTHORIZATION=header)
    assert reply.status_code == 403
    assert reply.json()["code"] == "authentication_failed"


def test_a_wrong_password_gives_no_token(ada: User) -> None:
    body = {"username": "ada", "password": "wrong"}
    assert Client().post(URL, body, content_type="application/json").status_code == 401
    assert not ApiToken.objects.exists()


def test_expired_tokens_make_room_for_a_new_one(ada: User, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("calamari_rest.views.auth.MAX_TOKENS_PER_USER", 2)
    ApiToken.issue(ada, "expired", lasting=timedelta(days=-1))
    ApiToken.issue(ada, "permanent")
    get_token(name="new")
    assert {token.name for token in ApiToken.objects.all()} == {"permanent", "new"}
