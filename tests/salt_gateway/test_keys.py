from __future__ import annotations

from typing import Any

import pytest
from django.test import Client

from tests.fixtures.web.fake_cthulhu import FakeCthulhu

pytestmark = pytest.mark.usefixtures("web_in_process")

URL = "/api/v2/key"
KEYS = [
    {"id": "one", "status": "pre", "fingerprint": "aa", "agent": None},
    {"id": "two", "status": "pre", "fingerprint": "bb", "agent": None},
    {"id": "old", "status": "accepted", "fingerprint": "cc", "agent": None},
]


@pytest.fixture
def keys(cthulhu: FakeCthulhu) -> FakeCthulhu:
    cthulhu.script("GET", "/v1/key", KEYS)
    for key in KEYS:
        cthulhu.script("PATCH", f"/v1/key/{key['id']}", None, 204)
        cthulhu.script("DELETE", f"/v1/key/{key['id']}", None, 204)
    return cthulhu


def writes(cthulhu: FakeCthulhu) -> list[tuple[str, str, Any]]:
    return [(c.method, c.path, c.body) for c in cthulhu.calls if c.method != "GET"]


def test_one_key_is_accepted_with_its_fingerprint(operator: Client, keys: FakeCthulhu) -> None:
    body = {"status": "accepted", "fingerprint": "aa"}
    reply = operator.patch(f"{URL}/one", body, content_type="application/json")
    assert reply.status_code == 204
    assert writes(keys) == [("PATCH", "/v1/key/one", body)]


def test_several_keys_are_accepted_in_one_call(operator: Client, keys: FakeCthulhu) -> None:
    body = [{"id": "one", "status": "accepted"}, {"id": "two", "status": "rejected"}]
    reply = operator.patch(URL, body, content_type="application/json")
    assert (reply.status_code, reply.content) == (204, b"")
    assert writes(keys) == [("POST", "/v1/key/bulk", {"verb": "PATCH", "objects": body})]


def test_several_keys_are_deleted_in_one_call(operator: Client, keys: FakeCthulhu) -> None:
    body = [{"id": "one"}, {"id": "old"}]
    reply = operator.delete(URL, body, content_type="application/json")
    assert (reply.status_code, reply.content) == (204, b"")
    assert writes(keys) == [("POST", "/v1/key/bulk", {"verb": "DELETE", "objects": body})]


@pytest.mark.parametrize(
    ("body", "detail"),
    [
        ({"id": "one", "status": "accepted"}, "Bulk changes must be given as a list"),
        ([{"status": "accepted"}], "0.id: Required during PATCH"),
        ([{"id": "one"}], "0.status: Required during PATCH"),
        (
            [{"id": "one", "status": "accepted"}, {"id": "one", "status": "rejected"}],
            "1.id: Duplicate of object 0",
        ),
        ([{"id": "one", "status": "pre"}], '0.status: "pre" is not a valid choice.'),
    ],
)
def test_a_malformed_bulk_change_is_refused_as_a_whole(
    operator: Client, keys: FakeCthulhu, body: Any, detail: str
) -> None:
    reply = operator.patch(URL, body, content_type="application/json")
    assert (reply.status_code, reply.json()["detail"]) == (400, detail)
    assert not writes(keys)


def test_the_first_key_that_failed_after_all_is_the_answer(
    operator: Client, keys: FakeCthulhu
) -> None:
    """A key can vanish between the check of all and its own turn."""
    problem = {"status": 404, "code": "not_found", "title": "Not found", "detail": "no key two"}
    summary = {"count": 2, "accepted": 1, "unchanged": 0, "failed": 1}
    results = [{"id": "one", "status": 204}, {"id": "two", "status": 404, "error": problem}]
    keys.script("POST", "/v1/key/bulk", summary | {"results": results}, 202)
    body = [{"id": "one"}, {"id": "two"}]
    reply = operator.delete(URL, body, content_type="application/json")
    assert (reply.status_code, reply.json()["detail"]) == (404, "no key two")


def test_another_word_than_accepted_or_rejected_is_400(operator: Client, keys: FakeCthulhu) -> None:
    for word in ("pre", "denied", "", 3):
        reply = operator.patch(f"{URL}/one", {"status": word}, content_type="application/json")
        assert reply.status_code == 400
    assert not writes(keys)
