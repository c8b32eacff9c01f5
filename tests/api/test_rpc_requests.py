"""Changes through cthulhu's socket: the requests that they become."""

from __future__ import annotations

import time
from typing import Any
from uuid import uuid4

import pytest

from cthulhu.rpc.client import Sender
from tests.fixtures.service.scripted_gateway import MINION, CthulhuProcess, wait_for
from tests.fixtures.service.three_osds import EPOCH, problem_of
from tests.fixtures.service.world import FSID

pytestmark = pytest.mark.thorough


def minion_that_does_it(cthulhu: CthulhuProcess) -> None:
    def returns(function: str, arg: list[Any], kwarg: dict[str, Any]) -> Any:
        if function != "ceph.rados_commands":
            return None
        return {
            "error": False,
            "error_status": "",
            "error_code": 0,
            "results": [None for _ in arg[2]],
            "versions": {"osd_map": EPOCH[0]},
            "fsid": FSID,
        }

    cthulhu.gateway.returns = returns


def request_row(cthulhu: CthulhuProcess, identifier: str) -> Any:
    return cthulhu.get("request", identifier, fsid=None)


def test_a_change_becomes_a_request_that_is_executed(running_cthulhu: CthulhuProcess) -> None:
    minion_that_does_it(running_cthulhu)
    caller = Sender(user="zoë", remote="10.1.2.3")
    reply = running_cthulhu.rpc.update("osd", "0", {"in": False}, fsid=FSID, caller=caller)
    assert reply.status == 202
    identifier = reply.decode()["request_id"]
    row = wait_for(
        lambda: (
            (found := request_row(running_cthulhu, identifier))["state"] == "complete" and found
        ),
        running_cthulhu.log,
    )
    assert (row["headline"], row["user"], row["phase"], row["error"]) == (
        "Marking ceph-osd.0 out",
        "zoë",
        "complete",
        False,
    )
    job = [job for job in running_cthulhu.gateway.published if job["fun"] == "ceph.rados_commands"][
        -1
    ]
    assert job["arg"] == [FSID, "ceph", [["osd out", {"ids": ["0"]}]]]
    assert job["kwarg"]["request_key"] == f"{identifier}.1"
    assert job["kwarg"]["not_after"] > time.time()
    assert job["minions"] == [MINION]


def test_no_change_is_304_and_no_request(running_cthulhu: CthulhuProcess) -> None:
    before = len(running_cthulhu.get("request"))
    assert running_cthulhu.rpc.update("osd", "0", {"in": True}, fsid=FSID).status == 304
    assert running_cthulhu.rpc.update("pool", "1", {"name": "data"}, fsid=FSID).status == 304
    assert running_cthulhu.rpc.update("osd_config", None, {"noout": False}, fsid=FSID).status == 304
    assert len(running_cthulhu.get("request")) == before


def test_an_idempotency_key_returns_the_first_request(running_cthulhu: CthulhuProcess) -> None:
    minion_that_does_it(running_cthulhu)
    first = Sender(user="ann", idempotency_key=str(uuid4()))
    other = Sender(user="bob", idempotency_key=first.idempotency_key)

    def out(osd: str, caller: Sender) -> str:
        reply = running_cthulhu.rpc.update("osd", osd, {"in": False}, fsid=FSID, caller=caller)
        return str(reply.decode()["request_id"])

    identifier = out("0", first)
    wait_for(
        lambda: request_row(running_cthulhu, identifier)["state"] == "complete", running_cthulhu.log
    )
    assert out("0", first) == identifier
    problem = problem_of(out, "2", first)
    assert (problem.status, problem.code) == (409, "idempotency_key_reused")
    assert out("0", other) != identifier


@pytest.mark.parametrize("key", ["", "x" * 256])
def test_a_key_without_measure_is_refused(running_cthulhu: CthulhuProcess, key: str) -> None:
    problem = problem_of(
        running_cthulhu.rpc.update,
        "osd",
        "0",
        {"in": False},
        fsid=FSID,
        caller=Sender(user="ann", idempotency_key=key),
    )
    assert (problem.status, problem.field) == (400, "Idempotency-Key")


def test_a_request_can_be_cancelled_and_stays_so(running_cthulhu: CthulhuProcess) -> None:
    running_cthulhu.gateway.returns = lambda *_: None  # a minion that is silent
    identifier = running_cthulhu.rpc.update("osd", "0", {"in": False}, fsid=FSID).decode()[
        "request_id"
    ]
    wait_for(
        lambda: request_row(running_cthulhu, identifier)["phase"] == "submitted",
        running_cthulhu.log,
    )
    row = running_cthulhu.rpc.apply("request", identifier, "cancel").decode()
    assert (row["state"], row["error"], row["error_message"]) == ("complete", True, "Cancelled")
    assert running_cthulhu.rpc.apply("request", identifier, "cancel").decode() == row
    assert request_row(running_cthulhu, identifier) == row
    listed = running_cthulhu.get("request", query=[("state", "complete")])
    assert identifier in [one["id"] for one in listed]


def test_a_request_is_found_by_its_object_and_names_its_command(
    running_cthulhu: CthulhuProcess,
) -> None:
    minion_that_does_it(running_cthulhu)
    identifiers = [
        running_cthulhu.rpc.update("osd", osd, {"in": False}, fsid=FSID).decode()["request_id"]
        for osd in ("1", "2")
    ]
    query = [("object_type__eq", "osd"), ("object_id__eq", "1"), ("command_name__eq", "osd out")]
    rows = running_cthulhu.rpc.list("request", fsid=FSID, query=query).decode()
    names = {row["id"]: row["command_name"] for row in rows if row["id"] in identifiers}
    assert names == {identifiers[0]: "osd out"}
