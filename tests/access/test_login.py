from __future__ import annotations

import json
from collections.abc import Callable
from urllib.parse import urlencode

import pytest
from django.test import Client

from calamari_rest.roles import Role
from tests.fixtures.web.fake_cthulhu import FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER, PASSWORD, make_user

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]


def log_in(client: Client) -> str:
    """The original client's way: get the cookie, post the password, read the rotated cookie."""
    client.get("/api/v2/auth/login/")
    reply = client.post(
        "/api/v2/auth/login/",
        {"username": "ada", "password": PASSWORD},
        content_type="application/json",
    )
    assert reply.status_code == 200, reply.content
    assert reply.json() == {}
    return client.cookies["XSRF-TOKEN"].value


@pytest.mark.parametrize("version", ["v1", "v2"])
@pytest.mark.parametrize(
    ("written", "kind"),
    [(json.dumps, "application/json"), (urlencode, "application/x-www-form-urlencoded")],
    ids=["json", "form"],
)
def test_what_the_original_s_pages_send_along_does_not_keep_anyone_out(
    db: None, version: str, written: Callable[[dict[str, str]], str], kind: str
) -> None:
    make_user("ada", Role.READ_WRITE)
    client = strict_client()
    body = {"username": "ada", "password": PASSWORD, "next": "/dashboard/"}
    reply = client.post(f"/api/{version}/auth/login/", written(body), content_type=kind)
    assert (reply.status_code, reply.json()) == (200, {})
    assert client.get("/api/v2/user/me").json()["username"] == "ada"


def strict_client() -> Client:
    return Client(enforce_csrf_checks=True)


def test_the_first_get_sets_the_csrf_cookie_and_the_login_rotates_it(
    db: None, cthulhu: FakeCthulhu
) -> None:
    make_user("ada", Role.READ_WRITE)
    client = strict_client()
    client.get("/api/v2/auth/login")
    before = client.cookies["XSRF-TOKEN"].value
    assert log_in(client) != before
    assert client.cookies["calamari_sessionid"]["httponly"]


def test_a_session_reads_and_with_the_csrf_header_writes(db: None, cthulhu: FakeCthulhu) -> None:
    make_user("ada", Role.READ_WRITE)
    client = strict_client()
    token = log_in(client)
    assert client.get(f"{CLUSTER}/osd").status_code == 200
    body = {"name": "data", "pg_num": 8}
    refused = client.post(f"{CLUSTER}/pool", body, content_type="application/json")
    assert refused.status_code == 403
    assert refused.json()["detail"].startswith("CSRF Failed: ")
    accepted = client.post(
        f"{CLUSTER}/pool", body, content_type="application/json", headers={"X-XSRF-TOKEN": token}
    )
    assert accepted.status_code == 202
    assert set(accepted.json()) == {"request_id"}


def test_whoever_is_not_logged_in_gets_the_originals_403(
    anonymous: Client, cthulhu: FakeCthulhu
) -> None:
    reply = anonymous.get(f"{CLUSTER}/osd")
    assert reply.status_code == 403
    assert reply.json()["detail"] == "Authentication credentials were not provided."
    assert reply.json()["code"] == "not_authenticated"
    assert not cthulhu.calls


def test_a_missing_password_is_named_in_the_originals_words(anonymous: Client) -> None:
    reply = anonymous.post(
        "/api/v2/auth/login", {"username": "ada"}, content_type="application/json"
    )
    assert reply.status_code == 400
    assert reply.json()["password"] == "This field is required"
    assert reply.json()["errors"] == {"password": ["This field is required"]}


def test_a_wrong_password_is_401_with_the_originals_message(anonymous: Client) -> None:
    make_user("ada", Role.READ_WRITE)
    reply = anonymous.post(
        "/api/v2/auth/login",
        {"username": "ada", "password": "wrong"},
        content_type="application/json",
    )
    assert reply.status_code == 401
    assert reply.json()["message"] == "User authentication failed"


def test_ten_wrong_passwords_lock_the_user_out_even_with_the_right_one(anonymous: Client) -> None:
    make_user("ada", Role.READ_WRITE)
    url = "/api/v2/auth/login"
    for _ in range(10):
        anonymous.post(url, {"username": "ada", "password": "x"}, content_type="application/json")
    reply = anonymous.post(
        url, {"username": "ada", "password": PASSWORD}, content_type="application/json"
    )
    assert reply.status_code == 429
    assert reply.json()["code"] == "locked_out"
    assert reply["Retry-After"]


def test_logging_out_ends_the_session_at_once(db: None, cthulhu: FakeCthulhu) -> None:
    make_user("ada", Role.READ_WRITE)
    client = strict_client()
    log_in(client)
    session = client.cookies["calamari_sessionid"].value
    assert client.get("/api/v2/auth/logout/").json() == {"message": "Logged out"}
    client.cookies["calamari_sessionid"] = session
    assert client.get("/api/v2/user/me").status_code == 403


def test_a_disabled_user_is_out_at_once(db: None, cthulhu: FakeCthulhu) -> None:
    user = make_user("ada", Role.READ_WRITE)
    client = strict_client()
    log_in(client)
    user.is_active = False
    user.save()
    assert client.get("/api/v2/user/me").status_code == 403


def test_a_form_on_another_site_cannot_log_its_visitor_in(anonymous: Client) -> None:
    make_user("ada", Role.READ_WRITE)
    reply = anonymous.post(
        "/api/v2/auth/login",
        {"username": "ada", "password": PASSWORD},
        headers={"Sec-Fetch-Site": "cross-site"},
    )
    assert reply.status_code == 403
    assert "calamari_sessionid" not in anonymous.cookies


def test_a_stale_session_does_not_keep_anybody_from_logging_in(
    db: None, cthulhu: FakeCthulhu
) -> None:
    make_user("ada", Role.READ_WRITE)
    client = strict_client()
    client.cookies["calamari_sessionid"] = "gone"
    log_in(client)
