"""Fault 12: whoever could write could also create and delete users."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from calamari_demo.api_client import ApiClient
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20")]

PASSWORD = "correct horse 7 battery"


@pytest.fixture
def operator(calamari: Calamari) -> Iterator[ApiClient]:
    """Somebody with the role read/write."""
    body = {"username": "operator-12", "password": PASSWORD, "role": "read/write"}
    made = calamari.admin.post("user", body)
    assert made.status_code == 201, made
    client = calamari.client()
    client.login("operator-12", PASSWORD)
    yield client
    assert calamari.admin.delete(f"user/{made.json()['id']}").status_code == 204


def test_a_user_who_may_write_creates_no_users(calamari: Calamari, operator: ApiClient) -> None:
    body = {"username": "friend-12", "password": PASSWORD, "email": "f@example.com"}
    assert operator.post("user", body).status_code == 403
    names = [row["username"] for row in calamari.admin.get("user").json()]
    assert "friend-12" not in names


def test_a_user_who_may_write_deletes_and_changes_nobody_else(
    calamari: Calamari, operator: ApiClient
) -> None:
    admin = calamari.admin.get("user/me").json()["id"]
    assert operator.delete(f"user/{admin}").status_code == 403
    assert operator.patch(f"user/{admin}", {"password": PASSWORD}).status_code == 403
    assert operator.delete("user/me").status_code == 403
    assert operator.patch("user/me", {"role": "superuser"}).status_code == 403
    assert calamari.admin.get("user/me").status_code == 200
    assert operator.get("user/me").json()["role"] == "read/write"


def test_what_was_tried_is_in_the_audit_trail(calamari: Calamari, operator: ApiClient) -> None:
    body = {"username": "friend-12", "password": "s3cr3t-of-friend", "email": "f@example.com"}
    operator.post("user", body)
    rows = calamari.admin.get("audit?user=operator-12&status=403").json()["results"]
    assert (rows[0]["method"], rows[0]["path"]) == ("POST", "/api/v2/user")
    assert rows[0]["code"] == "permission_denied"
    assert "friend-12" in rows[0]["body"]
    assert "s3cr3t-of-friend" not in str(rows)
