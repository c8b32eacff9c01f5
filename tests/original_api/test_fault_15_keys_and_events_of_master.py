"""Fault 15: in the last line of the original, keys could not be handled, and events were empty or a 500."""

from __future__ import annotations

import pytest

from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20")]


def test_events_are_there_and_say_that_the_server_started(calamari: Calamari) -> None:
    page = calamari.admin.get("event?page_size=1000").json()
    assert page["count"] >= 1
    assert "Calamari server started" in [row["message"] for row in page["results"]]
    below = calamari.admin.get(calamari.cluster_path("event"))
    assert below.status_code == 200


def test_each_verb_on_keys_does_something_or_says_why_not(calamari: Calamari) -> None:
    admin = calamari.admin
    keys = admin.get("key").json()
    accepted = next(row["id"] for row in keys if row["status"] == "accepted")
    assert admin.get(f"key/{accepted}").json()["id"] == accepted
    for body in ({"status": "accepted"}, {"status": "rejected"}, {"status": "nonsense"}):
        assert admin.patch(f"key/{accepted}", body).status_code == 400, body
    assert admin.patch("key/nosuch.example.com", {"status": "accepted"}).status_code == 404
    assert admin.delete("key/nosuch.example.com").status_code == 404
    assert admin.get(f"key/{accepted}").json()["status"] == "accepted"
