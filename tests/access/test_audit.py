"""The audit trail in front of the real service: outcomes, and a web process that dies in a call."""

from __future__ import annotations

import os
import random
import signal
import threading
from typing import Any

import pytest
import urllib3

from tests.fixtures.changes import put_back
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20")]


@pytest.fixture
def no_pool() -> int:
    """A number that no pool has, and no row of the trail before this test."""
    return random.randrange(10**6, 10**9)


def rows(calamari: Calamari, query: str) -> list[dict[str, Any]]:
    reply = calamari.admin.get(f"audit?{query}")
    assert reply.status_code == 200, reply
    return list(reply.json()["results"])


@pytest.mark.smoke
def test_a_change_is_shown_with_what_became_of_it(calamari: Calamari) -> None:
    path = calamari.cluster_path("osd_config")
    try:
        request = calamari.admin.patch(path, {"noscrub": True}).json()["request_id"]
        calamari.wait_for_request(request)
        (row,) = rows(calamari, f"request_id={request}")
        assert (row["user"], row["method"], row["status"]) == ("admin", "PATCH", 202)
        assert row["path"] == f"/api/v2/{path}"
        assert row["remote_address"] == "127.0.0.1"
        assert row["body"] == '{"noscrub":true}'
        assert row["outcome"]["phase"] == "complete"
        assert row["outcome"]["error_message"] == ""
    finally:
        put_back(calamari, path, {"noscrub": False})


def test_a_call_in_which_the_web_process_died_says_that_its_outcome_is_unknown(
    calamari: Calamari, no_pool: int
) -> None:
    pid = calamari.server.pids()["cthulhu"]
    assert pid is not None
    path = calamari.cluster_path(f"pool/{no_pool}")

    def call() -> None:
        client = calamari.client()
        client.cookies = dict(calamari.admin.cookies)
        with pytest.raises(urllib3.exceptions.HTTPError):
            client.delete(path)

    os.kill(pid, signal.SIGSTOP)  # the call hangs where cthulhu would answer
    try:
        caller = threading.Thread(target=call)
        caller.start()
        calamari.wait_for(
            lambda: rows(calamari, f"status=unknown&path__contains={no_pool}"), timeout=20
        )
        calamari.kill("web")
        caller.join(30)
    finally:
        os.kill(pid, signal.SIGCONT)
        calamari.start("web")
    (row,) = rows(calamari, f"path__contains={no_pool}")
    assert (row["method"], row["status"], row["outcome"]) == ("DELETE", None, None)


def test_failed_logins_and_strangers_are_there_with_their_address(
    calamari: Calamari, no_pool: int
) -> None:
    stranger = calamari.client()
    name = f"mallory-{no_pool}"
    body = {"username": name, "password": "guess-me-not"}
    assert stranger.post("auth/login", body).status_code == 401
    assert stranger.delete(calamari.cluster_path(f"pool/{no_pool}")).status_code == 403
    (login,) = rows(calamari, f"user={name}")
    assert (login["status"], login["code"]) == (401, "authentication_failed")
    assert "guess-me-not" not in str(login)
    (refused,) = rows(calamari, f"path__contains={no_pool}")
    assert (refused["user"], refused["status"]) == ("", 403)
    assert refused["remote_address"] == "127.0.0.1"
