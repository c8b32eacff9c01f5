"""One verb on several objects, through the socket of a running cthulhu."""

from __future__ import annotations

import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from cthulhu.rpc.client import RpcError, Sender
from tests.fixtures.service.scripted_gateway import (
    CthulhuProcess,
    cthulhu_process,
    migrated,
    wait_for,
)
from tests.fixtures.service.world import FSID, osd_map

pytestmark = pytest.mark.thorough

OSDS = 40


@pytest.fixture(scope="module")
def cthulhu() -> Iterator[CthulhuProcess]:
    with (
        tempfile.TemporaryDirectory(prefix="bulk-", dir="/tmp") as name,
        cthulhu_process(Path(name) / "a", migrated(Path(name))) as running,
    ):
        raw = osd_map({"a": list(range(OSDS))}, epoch=10)
        running.gateway.cluster_says(osd_map=(10, raw))
        wait_for(lambda: _has_osds(running), running.log)
        yield running


def _has_osds(cthulhu: CthulhuProcess) -> bool:
    try:
        return bool(cthulhu.get("osd"))
    except RpcError:
        return False


def done(arg: list[Any]) -> dict[str, Any]:
    return {
        "error": False,
        "error_status": "",
        "error_code": 0,
        "results": [None for _ in arg[2]],
        "versions": {"osd_map": 10},
        "fsid": FSID,
    }


def bulk(cthulhu: CthulhuProcess, objects: list[Any], verb: str = "PATCH", **words: Any) -> Any:
    reply = cthulhu.rpc.bulk("osd", verb, objects, **({"fsid": FSID} | words))
    assert reply.status == 202
    return reply.decode()


def test_each_object_has_its_own_outcome(cthulhu: CthulhuProcess) -> None:
    cthulhu.gateway.returns = lambda function, arg, kwarg: done(arg)
    summary = bulk(
        cthulhu,
        [
            {"id": 0, "in": False},
            {"id": "1", "in": True},
            {"id": 99, "in": True},
            {"id": 2, "reweight": "heavy"},
            {"id": 3, "reweight": 0.5},
        ],
    )
    results = summary.pop("results")
    assert summary == {"count": 5, "accepted": 2, "unchanged": 1, "failed": 2}
    assert [(row["id"], row["status"]) for row in results] == [
        (0, 202),
        ("1", 304),
        (99, 404),
        (2, 400),
        (3, 202),
    ]
    assert results[2]["error"]["code"] == "not_found"
    assert results[3]["error"]["field"] == "reweight"
    assert set(results[1]) == {"id", "status"}
    for row in (results[0], results[4]):
        request = wait_for(lambda row=row: _complete(cthulhu, row["request_id"]), cthulhu.log)
        assert not request["error"]


def _complete(cthulhu: CthulhuProcess, identifier: str) -> Any:
    row = cthulhu.get("request", identifier, fsid=None)
    return row if row["state"] == "complete" else None


def test_a_repeated_bulk_call_makes_no_second_requests(cthulhu: CthulhuProcess) -> None:
    cthulhu.gateway.returns = lambda function, arg, kwarg: done(arg)
    caller = Sender(user="ann", idempotency_key=str(uuid4()))
    objects = [{"id": number, "in": False} for number in (4, 5)]
    first = bulk(cthulhu, objects, caller=caller)
    again = bulk(cthulhu, [*objects, {"id": 6, "in": False}], caller=caller)
    assert again["results"][:2] == first["results"]
    assert again["results"][2]["status"] == 202
    other = bulk(cthulhu, [{"id": 4, "in": False, "reweight": 0.0}], caller=caller)
    assert other["results"][0]["error"]["code"] == "idempotency_key_reused"


def test_a_verb_that_the_resource_has_not_fails_for_each(cthulhu: CthulhuProcess) -> None:
    summary = bulk(cthulhu, [{"id": 0}, {"id": 1}], "DELETE")
    assert [row["status"] for row in summary["results"]] == [405, 405]


@pytest.mark.parametrize(
    "body",
    [
        {"verb": "PUT", "objects": []},
        {"verb": "PATCH", "objects": {}},
        {"verb": "PATCH", "objects": [1]},
        {"verb": "PATCH", "objects": [{"in": True}]},
        {"verb": "PATCH", "objects": [{"id": True}]},
        {"verb": "PATCH", "objects": [{"id": 1}, {"id": "1"}]},
        {"verb": "PATCH", "objects": [{"id": 1, "in": "\x00"}]},
        {"verb": "PATCH", "objects": [{"id": n} for n in range(1001)]},
    ],
)
def test_a_malformed_bulk_call_is_refused_as_a_whole(cthulhu: CthulhuProcess, body: Any) -> None:
    before = len(cthulhu.gateway.published)
    with pytest.raises(RpcError) as caught:
        cthulhu.rpc._call("POST", ["osd", "bulk"], body, fsid=FSID)
    assert caught.value.problem.code == "invalid"
    assert len(cthulhu.gateway.published) == before


def test_a_minion_is_given_a_few_requests_at_a_time(cthulhu: CthulhuProcess) -> None:
    """Salt starts a process for each job: forty at once would be too many for a host."""
    running, most, lock = [0], [0], threading.Lock()

    def returns(function: str, arg: list[Any], kwarg: dict[str, Any]) -> Any:
        if function != "ceph.rados_commands":
            return None
        with lock:
            running[0] += 1
            most[0] = max(most[0], running[0])
        deadline = time.monotonic() + 2
        while most[0] < 8 and time.monotonic() < deadline:
            time.sleep(0.01)
        with lock:
            running[0] -= 1
        return done(arg)

    cthulhu.gateway.returns = returns
    summary = bulk(cthulhu, [{"id": number, "in": False} for number in range(OSDS)])
    assert summary["accepted"] == OSDS
    for row in summary["results"]:
        wait_for(lambda row=row: _complete(cthulhu, row["request_id"]), cthulhu.log)
    assert 1 < most[0] <= 8
