"""Readers of a cluster that does not answer get what was known before, and none waits in line."""

from __future__ import annotations

import errno
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from unittest import mock

import gevent
import msgspec
import pytest
from gevent.event import Event

from cthulhu.cluster import single_flight
from cthulhu.cluster.single_flight import SingleFlight
from cthulhu.errors import CommandRefused, NoReply
from cthulhu.rpc_server.cluster_calls import Answer, ClusterCalls
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, mon_map

STATS = {
    "stats": {"total_bytes": 3072, "total_used_bytes": 1024, "total_avail_bytes": 2048},
    "pools": [],
}


class Cluster:
    """Answers when it is told to, and counts how often it was asked.

    It has the clock too, so that a question takes what the test says, however busy the machine is.
    """

    def __init__(self) -> None:
        self.asked = 0
        self.answers = Event()
        self.error: Exception | None = None
        self.current = False
        self.takes = 0.0
        self.now = 0.0

    def monotonic(self) -> float:
        return self.now

    def ask(self, *_: Any, **__: Any) -> list[Any]:
        self.asked += 1
        self.now += self.takes
        self.answers.wait()
        if self.error is not None:
            raise self.error
        self.current = True
        return [STATS]


@pytest.fixture
def silent(monkeypatch: pytest.MonkeyPatch) -> Cluster:
    monkeypatch.setattr(single_flight, "STALE_TIMEOUT", 3600.0)
    cluster = Cluster()
    monkeypatch.setattr(single_flight, "time", cluster)
    return cluster


@contextmanager
def patience_running_out(cluster: Cluster) -> Iterator[None]:
    """Within, it is short. Who waited anew afterwards would outlast the test."""
    with mock.patch.object(single_flight, "STALE_TIMEOUT", 0.05):
        yield
    cluster.now += single_flight.STALE_TIMEOUT


def settle(question: SingleFlight, cluster: Cluster, **words: Any) -> bool:
    return question.settle(lambda: cluster.current, cluster.ask, **{"has_older": True} | words)


def test_all_who_want_to_know_wait_for_one_question(silent: Cluster) -> None:
    question = SingleFlight()
    readers = [gevent.spawn(settle, question, silent, has_older=False) for _ in range(5)]
    gevent.idle()
    silent.answers.set()
    assert [reader.get(timeout=20) for reader in readers] == [True] * 5
    assert silent.asked == 1


def test_who_has_an_older_answer_does_not_wait_for_a_silent_cluster(silent: Cluster) -> None:
    question = SingleFlight()
    with patience_running_out(silent):
        assert not settle(question, silent)
    assert not settle(question, silent)
    assert silent.asked == 1
    silent.answers.set()
    gevent.idle()
    assert settle(question, silent)
    assert silent.asked == 1  # what came late serves the next ones


def test_a_cluster_that_was_silent_is_left_alone_until_there_is_a_sign_of_it(
    silent: Cluster,
) -> None:
    question = SingleFlight()
    silent.error = NoReply("silent")
    silent.takes = 5.0
    silent.answers.set()
    assert not settle(question, silent, mark=1)
    assert not settle(question, silent, mark=1)
    assert silent.asked == 1
    silent.error = None
    assert settle(question, silent, mark=2)


def test_a_refusal_is_no_silence_and_the_next_reader_is_told_it_too(silent: Cluster) -> None:
    question = SingleFlight()
    silent.error, silent.takes = CommandRefused(errno.EACCES, "access denied"), 5.0
    silent.answers.set()
    for _ in range(2):
        with pytest.raises(CommandRefused):
            settle(question, silent)


def test_an_error_is_told_to_everybody_who_has_nothing_else(silent: Cluster) -> None:
    question = SingleFlight()
    silent.error = NoReply("silent")
    readers = [gevent.spawn(settle, question, silent, has_older=False) for _ in range(3)]
    gevent.idle()
    silent.answers.set()
    gevent.joinall(readers, timeout=20)
    assert [type(reader.exception) for reader in readers] == [NoReply] * 3
    assert silent.asked == 1


def read(calls: ClusterCalls, service: Service) -> tuple[dict[str, Any], bool]:
    """The statistics, and whether they are said to be stale."""
    reply: Answer = calls.read(service.manager.resources["stats"], FSID, [], {}, None)  # type: ignore[arg-type]
    assert isinstance(reply.body, bytes)
    return msgspec.json.decode(reply.body), reply.headers["X-Calamari-Stale"] == "true"


@pytest.fixture
def service(calls: Service, silent: Cluster, monkeypatch: pytest.MonkeyPatch) -> Service:
    calls.cluster_says("a", mon_map=mon_map(["a"]))
    monkeypatch.setattr(calls.manager.cluster(FSID).view, "ask", silent.ask)
    return calls


def test_the_last_rows_are_served_as_stale_while_the_cluster_is_silent(
    service: Service, silent: Cluster
) -> None:
    calls = ClusterCalls(service.manager)
    silent.answers.set()
    rows, stale = read(calls, service)
    assert not stale
    silent.answers.clear()
    service.manager.cluster(FSID).view.changes += 1
    with patience_running_out(silent):
        assert read(calls, service) == (rows, True)
    assert read(calls, service) == (rows, True)
    silent.answers.set()
    wait_for(lambda: read(calls, service) == (rows, False))


def test_ceph_s_own_time_out_is_silence_too_and_other_errors_are_not(
    service: Service, silent: Cluster
) -> None:
    calls = ClusterCalls(service.manager)
    silent.answers.set()
    rows, _ = read(calls, service)
    service.manager.cluster(FSID).view.changes += 1
    silent.error = CommandRefused(errno.ETIMEDOUT, "the monitors did not answer in time")
    assert read(calls, service) == (rows, True)
    silent.error = CommandRefused(errno.EACCES, "access denied")
    with pytest.raises(CommandRefused):
        read(calls, service)
