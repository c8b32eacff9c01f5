"""Agents on machines that are too busy: their clusters are shown, and nothing piles up on them.

Seconds are fiftieths here, and the hosts simulated: test_slow_agents.py has agents that truly take 30 s.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any, cast

import gevent
import pytest
from gevent.lock import Semaphore

from calamari_sim.cluster import SimulatedCluster
from calamari_sim.host import SimulatedHost
from calamari_sim.objects import Objects
from cthulhu.cluster import fetching, monitor
from cthulhu.cluster.monitor import ClusterMonitor
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.remote import jobs
from cthulhu.remote.gateway import Gateway
from cthulhu.remote.jobs import Jobs, NoAnswer
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.service.world import World, config

pytestmark = pytest.mark.thorough

SECOND = 0.02
HOSTS = ("node-1", "node-2", "node-3")
ALL = set(SyncType)


class BusyHosts:
    """A gateway to hosts that work on one job after the other, each for `takes` seconds."""

    def __init__(self, directory: Path, takes: float) -> None:
        self.cluster = SimulatedCluster("c", {name: name for name in HOSTS}, 3, osds_per_host=2)
        objects = Objects(self.cluster)
        self.hosts = {n: SimulatedHost(self.cluster, objects, n, directory) for n in HOSTS}
        self.takes = dict.fromkeys(HOSTS, takes)
        self.knows: set[str] = set(self.hosts["node-1"]._functions)
        self.on_bus = True
        """False: the event bus drops every return; the job cache has it."""
        self.cache: dict[str, dict[str, Any]] = {}
        self.asked: Counter[tuple[str, str]] = Counter()
        self.under_way: Counter[str] = Counter()
        self.most: Counter[str] = Counter()
        self.jobs = Jobs(cast(Gateway, self))
        self._turns = {name: Semaphore() for name in HOSTS}

    def publish(
        self, minion_id: str, function: str, arguments: list[Any], jid: str, keywords: Any = None
    ) -> None:
        self.asked[minion_id, function] += 1
        self.under_way[minion_id] += 1
        self.most[minion_id] = max(self.most[minion_id], self.under_way[minion_id])
        gevent.spawn(self._work, minion_id, function, arguments, keywords or {}, jid)

    def job(self, jid: str) -> dict[str, Any]:
        return {self.cache[jid]["id"]: self.cache[jid]} if jid in self.cache else {}

    def _work(self, minion_id: str, function: str, given: list[Any], more: Any, jid: str) -> None:
        host = self.hosts[minion_id]
        host._running.add(jid)
        with self._turns[minion_id]:
            gevent.sleep(self.takes[minion_id] * SECOND)
        data: dict[str, Any] = {"id": minion_id, "success": True}
        if function in self.knows:
            data["return"] = host._functions[function](*given, **more)
        else:
            data |= {"return": f"'{function}' is not available.", "success": False}
        host._running.discard(jid)
        self.under_way[minion_id] -= 1
        self.cache[jid] = data
        if self.on_bus:
            self.jobs.on_return(jid, data)


@pytest.fixture(autouse=True)
def _fiftieths(monkeypatch: pytest.MonkeyPatch) -> None:
    for module, names in {
        fetching: ("MIN_TIMEOUT", "POLL_INTERVAL", "MAX_TIMEOUT", "FIRST_BACKOFF", "MAX_BACKOFF"),
        monitor: ("LEADER_FIRST",),
        jobs: ("POLL", "LATE_RETURN_TTL"),
    }.items():
        for name in names:
            monkeypatch.setattr(module, name, getattr(module, name) * SECOND)


class Cluster:
    """What cthulhu makes of hosts that pulse each 5 s, but whose maps must be asked for."""

    def __init__(self, world: World, settings: Any, busy: BusyHosts) -> None:
        self.busy = busy
        fsid = busy.cluster.fsid
        self.monitor = ClusterMonitor(
            fsid, "c", settings, world.store, world.stream, world.eventer, world.servers,
            busy.jobs, lambda _: [],
        )  # fmt: skip
        self._pulses = [gevent.spawn(self._pulse, name) for name in HOSTS]

    def _pulse(self, name: str) -> None:
        while True:
            _, clusters = self.busy.hosts[name].heartbeats()
            self.monitor.on_heartbeat(name, clusters[self.busy.cluster.fsid])
            gevent.sleep(5 * SECOND)

    def close(self) -> None:
        gevent.killall(self._pulses)
        self.monitor.forget()

    def held(self) -> set[SyncType]:
        return {kind for kind in SyncType if self.monitor.sync_objects.peek(kind)}

    def wait_until_shown(self) -> None:
        with gevent.Timeout(20):
            while self.held() != ALL:
                gevent.sleep(SECOND)


@pytest.fixture
def busy(tmp_path: Path) -> BusyHosts:
    return BusyHosts(tmp_path, takes=25)


@pytest.fixture
def cluster(world: World, busy: BusyHosts, tmp_path: Path) -> Iterator[Cluster]:
    cluster = Cluster(world, config(tmp_path), busy)
    yield cluster
    cluster.close()


def test_a_slow_cluster_is_shown_after_one_question(cluster: Cluster, busy: BusyHosts) -> None:
    cluster.wait_until_shown()
    gevent.sleep(40 * SECOND)
    fetched = {host: count for (host, name), count in busy.asked.items() if "objects" in name}
    assert list(fetched.values()) == [1]
    assert max(busy.most.values()) <= 2  # that one, and whether it is being worked on


@pytest.mark.parametrize("takes", [1, 25])
def test_a_forgotten_cluster_asks_no_more_and_takes_no_answer(
    cluster: Cluster, busy: BusyHosts, world: World, takes: float
) -> None:
    busy.takes = dict.fromkeys(HOSTS, takes)
    with busy._turns["node-1"], busy._turns["node-2"], busy._turns["node-3"]:
        wait_for(lambda: bool(busy.asked))
        cluster.close()
        asked = busy.asked.copy()
    wait_for(lambda: not busy.under_way.total())
    gevent.sleep(10 * SECOND)
    assert (busy.asked, cluster.held(), list(world.servers.servers())) == (asked, set(), [])


def test_the_bus_may_lose_what_comes_late(cluster: Cluster, busy: BusyHosts) -> None:
    busy.on_bus = False
    cluster.wait_until_shown()
    assert max(busy.most.values()) <= 2


def test_an_agent_that_never_answers_is_asked_once_and_then_another(
    cluster: Cluster, busy: BusyHosts
) -> None:
    busy.takes = {"node-1": 100_000, "node-2": 1, "node-3": 1}
    cluster.wait_until_shown()
    assert busy.asked["node-1", "ceph.get_cluster_objects"] <= 1
    assert busy.most["node-1"] <= 3


def test_an_agent_of_the_former_release_is_asked_for_one_map_after_the_other(
    cluster: Cluster, busy: BusyHosts
) -> None:
    busy.takes = dict.fromkeys(HOSTS, 1)
    busy.knows.discard("ceph.get_cluster_objects")
    cluster.wait_until_shown()
    assert max(busy.most.values()) <= 2


def test_who_needs_a_map_now_is_told_that_the_agent_is_late(
    cluster: Cluster, busy: BusyHosts
) -> None:
    busy.takes = dict.fromkeys(HOSTS, 100)
    gevent.sleep(SECOND)
    with pytest.raises(NoAnswer):
        cluster.monitor.refresh(SyncType.OSD_MAP)
