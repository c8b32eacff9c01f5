"""Jobs: a return is found however it comes, and its absence is told from a failure."""

from __future__ import annotations

import re
from datetime import datetime
from typing import Any, cast

import gevent
import pytest

from cthulhu.errors import GatewayUnavailable
from cthulhu.remote import jobs as module
from cthulhu.remote.gateway import Gateway
from cthulhu.remote.jobs import FunctionMissing, JobFailed, Jobs, NoAnswer

MINION = "node1"


class FakeGateway:
    """Publishes into the void; what returns, and how, is up to the test."""

    def __init__(self) -> None:
        self.cache: dict[str, dict[str, Any]] = {}
        self.down = False
        self.jids: list[str] = []

    def publish(self, minion_id: str, function: str, arg: Any, jid: str, kwarg: Any = None) -> None:
        self.jids.append(jid)

    def job(self, jid: str) -> dict[str, Any]:
        if self.down:
            raise GatewayUnavailable("gone")
        return {MINION: self.cache[jid]} if jid in self.cache else {}


@pytest.fixture
def gateway() -> FakeGateway:
    return FakeGateway()


@pytest.fixture
def jobs(gateway: FakeGateway, monkeypatch: pytest.MonkeyPatch) -> Jobs:
    monkeypatch.setattr(module, "POLL", 0.02)
    return Jobs(cast(Gateway, gateway))


def run(jobs: Jobs, timeout: float = 2.0) -> Any:
    return gevent.spawn(jobs.run, MINION, "ceph.x", [], None, timeout)


def test_job_ids_have_salts_form_and_are_never_the_same_twice(jobs: Jobs) -> None:
    ids = [jobs.new_jid() for _ in range(2000)]
    assert len(set(ids)) == 2000
    assert ids == sorted(ids)
    assert all(re.fullmatch(r"\d{20}", jid) for jid in ids)
    assert abs(datetime.strptime(ids[0][:14], "%Y%m%d%H%M%S") - datetime.now()).seconds < 5


def test_a_return_comes_over_the_event_bus(jobs: Jobs, gateway: FakeGateway) -> None:
    running = run(jobs)
    gevent.sleep(0)
    jobs.on_return(gateway.jids[0], {"return": 7, "success": True})
    assert running.get(timeout=5) == 7


def test_a_return_whose_event_was_lost_is_found_in_the_job_cache(
    jobs: Jobs, gateway: FakeGateway
) -> None:
    running = run(jobs)
    gevent.sleep(0)
    gateway.cache[gateway.jids[0]] = {"return": 8, "success": True}
    assert running.get(timeout=5) == 8


def test_a_return_that_came_before_anybody_waited_is_not_lost(jobs: Jobs) -> None:
    jobs.on_return("1", {"return": 9, "success": True})
    assert jobs.wait("1", MINION, 1.0) == 9


def test_a_job_of_before_a_restart_is_looked_up_first(jobs: Jobs, gateway: FakeGateway) -> None:
    gateway.cache["1"] = {"return": 10, "success": True}
    with gevent.Timeout(1):
        assert jobs.wait("1", MINION, 60.0, cache_first=True) == 10


def test_silence_is_no_answer(jobs: Jobs) -> None:
    with pytest.raises(NoAnswer):
        jobs.run(MINION, "ceph.x", [], timeout=0.05)


def test_a_job_times_out_while_the_gateway_is_down(jobs: Jobs, gateway: FakeGateway) -> None:
    gateway.down = True
    with pytest.raises(NoAnswer):
        jobs.wait("1", MINION, 0.05, cache_first=True)


def test_an_abandoned_job_is_resumed_instead_of_repeated(jobs: Jobs, gateway: FakeGateway) -> None:
    def ask(timeout: float) -> Any:
        return jobs.run(MINION, "ceph.x", [], None, timeout, resume=True)

    with pytest.raises(NoAnswer):
        ask(0.01)
    again = gevent.spawn(ask, 5.0)
    gevent.sleep(0)
    jobs.on_return(gateway.jids[0], {"return": 11, "success": True})
    assert again.get(timeout=5) == 11
    assert len(gateway.jids) == 1
    with pytest.raises(NoAnswer):
        ask(0.01)
    jobs.on_start(MINION)  # whatever it was asked is lost
    with pytest.raises(NoAnswer):
        ask(0.01)
    assert len(gateway.jids) == 3


def test_an_answer_that_came_long_ago_is_none(
    jobs: Jobs, gateway: FakeGateway, monkeypatch: pytest.MonkeyPatch
) -> None:
    with pytest.raises(NoAnswer):
        jobs.run(MINION, "ceph.x", [], None, 0.01, resume=True)
    jobs.on_return(gateway.jids[0], {"return": 12, "success": True})
    monkeypatch.setattr(module, "LATE_RETURN_TTL", -1.0)
    with pytest.raises(NoAnswer):
        jobs.run(MINION, "ceph.x", [], None, 0.01, resume=True)
    assert len(gateway.jids) == 2


@pytest.mark.parametrize(
    ("data", "error", "words"),
    [
        ({"return": "Traceback\n  x\nKeyError: 'a'", "success": False}, JobFailed, "KeyError: 'a'"),
        ({"return": "nonsense", "success": True, "retcode": 1}, JobFailed, "nonsense"),
        ({"return": "", "success": False}, JobFailed, "the function failed"),
        (
            {"return": "'ceph.x' is not available.", "success": False, "retcode": 254},
            FunctionMissing,
            "'ceph.x' is not available.",
        ),
        (
            {"return": "'ceph' __virtual__ returned False: no rados", "success": False},
            FunctionMissing,
            "no rados",
        ),
    ],
)
def test_a_function_that_fails_says_why(
    jobs: Jobs, data: dict[str, Any], error: type[Exception], words: str
) -> None:
    jobs.on_return("1", data)
    with pytest.raises(error, match=re.escape(words)) as caught:
        jobs.wait("1", MINION, 1.0)
    assert type(caught.value) is error


@pytest.mark.parametrize(
    "value", [{"error": True, "error_status": "no"}, {"state": "absent", "result": None}]
)
def test_an_object_is_a_return_whatever_salt_makes_of_it(jobs: Jobs, value: Any) -> None:
    jobs.on_return("1", {"return": value, "success": False, "retcode": 1})
    assert jobs.wait("1", MINION, 1.0) == value


def test_returns_that_nobody_wants_do_not_pile_up(jobs: Jobs) -> None:
    for number in range(1000):
        jobs.on_return(str(number), {"return": number})
    assert len(jobs._unclaimed) <= 200
    assert jobs.wait("999", MINION, 1.0) == 999
