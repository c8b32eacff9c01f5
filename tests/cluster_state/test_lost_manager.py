"""While no manager answers, what is known of the PGs is served as stale, with its age."""

from __future__ import annotations

import errno
import json
import zlib
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import gevent
import pytest

from calamari_agent import maps, reporter
from calamari_agent.protocol.problems import CommandError
from cthulhu.cluster import monitor
from cthulhu.cluster.placement_groups import FIELDS
from cthulhu.errors import ClusterUnavailable
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, osd_map

OF_PGS = ("osd_pg_state", "sync_object/pg_summary", "pg_states/1")


class Watch:
    """The agent's Reporter on the leader's host, in front of scripted monitors."""

    def __init__(self, calls: Service, monkeypatch: pytest.MonkeyPatch) -> None:
        self.calls = calls
        self.listed = self.answers = True
        self.time = 1000.0
        self.dump_seconds = 0.0
        self.dumps = 0
        self.dumped_state = "active+clean"
        self.states: list[dict[str, Any]] = []
        monkeypatch.setattr(reporter, "time", SimpleNamespace(monotonic=lambda: self.time))
        monkeypatch.setattr(maps, "config", lambda *_: None)
        monkeypatch.setattr(reporter.Reporter, "_map", lambda *_: None)
        settings: Any = SimpleNamespace(pulse_period=5.0)
        leader: Any = SimpleNamespace(fsid=FSID, leads=True, socket=Path())
        client: Any = self
        self._reporter = reporter.Reporter(settings, "ceph", client, lambda: leader)

    def json(self, prefix: str, **_: Any) -> Any:
        status = {"mgrmap": {"available": self.listed}, "pgmap": {"pgs_by_state": self.states}}
        status |= {name: {"epoch": 1} for name in ("osdmap", "fsmap", "monmap")}
        return status | {"election_epoch": 1} if prefix == "status" else {"checks": {}}

    def bytes(self, prefix: str, **_: Any) -> Any:
        if prefix == "osd last-stat-seq":
            return b"%d" % self.time
        if not self.answers:
            raise CommandError(errno.ETIMEDOUT, "timed out")
        self.time += self.dump_seconds
        self.dumps += 1
        row = {"pgid": "1.0", "state": self.dumped_state, "acting": [0]}
        return json.dumps({"pg_stats": [row]}).encode()

    def report(self, after: float = 0.0) -> dict[str, Any]:
        self.time += after
        payload = self._reporter.poll(True, set())
        assert payload is not None
        self.send("n1", payload)
        return payload

    def send(self, minion_id: str, payload: dict[str, Any]) -> None:
        self.calls.manager.hooks.dispatch(
            f"ceph/cluster/{FSID}", {"id": minion_id, "data": payload}
        )

    @property
    def cluster(self) -> Any:
        return self.calls.get(f"cluster/{FSID}")

    def stale(self, *paths: str) -> set[str]:
        return {self.calls.read(path, FSID).headers["X-Calamari-Stale"] for path in paths}


@pytest.fixture
def watch(calls: Service, monkeypatch: pytest.MonkeyPatch) -> Watch:
    osds = osd_map({"n1": [0]}, pools={1: "rbd"})
    osds["pools"][0] |= {"pg_num": 1, "min_size": 1}
    calls.cluster_says("n1", osd_map=osds)
    block = zlib.compress(b'[["1.0","active+clean",[0],[0],0,0]]')
    listed = {"fields": FIELDS, "pools": {"1": [block]}}
    monkeypatch.setattr(calls.manager.cluster(FSID).view, "call", lambda *_, **__: listed)
    return Watch(calls, monkeypatch)


@pytest.mark.parametrize("listed", [True, False], ids=["hangs", "gone"])
def test_the_pgs_are_stale_until_a_manager_answers_again(watch: Watch, listed: bool) -> None:
    watch.report()
    assert (watch.stale(*OF_PGS), watch.cluster["client_io"]) == ({"false"}, "ok")
    watch.listed, watch.answers = listed, False
    for _ in range(2):
        watch.report(after=35)
        assert watch.stale(*OF_PGS) == {"true"}
        assert watch.stale("osd", "sync_object/osd_map") == {"false"}
        row = watch.cluster
        assert (row["pg_summary_stale"], row["stale"], row["client_io"]) == (True, False, "unknown")
    watch.listed = watch.answers = True
    watch.report(after=7)
    assert watch.stale(*OF_PGS) == {"false"}
    assert (watch.cluster["pg_summary_stale"], watch.cluster["pg_summary_age"]) == (False, None)


def test_a_new_manager_is_asked_again_until_it_has_the_reports(watch: Watch) -> None:
    watch.states = [{"state_name": "active+clean", "count": 1}]
    watch.report()
    watch.dumped_state = "unknown"
    watch.report(after=600)
    assert watch.cluster["client_io"] != "ok"
    watch.dumped_state = "active+clean"
    watch.report(after=5)
    assert watch.cluster["client_io"] == "ok"


def test_the_age_is_that_of_the_last_answer_even_if_cthulhu_has_missed_it(watch: Watch) -> None:
    watch.calls.cluster_says("n1", pg_summary={})
    watch._reporter.poll(True, set())
    watch.listed = False
    watch.report(after=600)
    assert 600 <= watch.cluster["pg_summary_age"] < 630
    assert 600 <= float(watch.calls.read("osd_pg_state", FSID).headers["X-Calamari-Age"]) < 630


def test_pgs_that_were_never_listed_are_refused_without_waiting(watch: Watch) -> None:
    watch.listed = False
    watch.report()
    assert watch.cluster["pg_summary_age"] is None
    with pytest.raises(ClusterUnavailable, match="No manager"):
        watch.calls.get("pg", FSID)


def test_another_host_that_has_not_noticed_yet_confirms_nothing(watch: Watch) -> None:
    earlier = watch.report()
    watch.answers = False
    watch.report(after=35)
    watch.send("n2", {**earlier, "leader": False, "objects": {}, "status": None})
    assert watch.cluster["pg_summary_stale"]


def test_an_older_agent_is_understood_by_the_manager_map(watch: Watch) -> None:
    older = {name: value for name, value in watch.report().items() if name != "pg_summary_age"}
    watch.send("n1", {**older, "status": {"mgrmap": {"available": False}}})
    assert watch.cluster["pg_summary_stale"]


def test_only_dumps_that_are_slow_again_and_again_become_rare(watch: Watch) -> None:
    watch.dump_seconds = 5
    for expected in (1, 2, 3, 3, 3, 4):
        watch.report(after=35)
        assert watch.dumps == expected


def test_pgs_that_have_changed_since_a_slow_dump_are_stale_until_the_next(watch: Watch) -> None:
    watch.dump_seconds = 7
    for _ in range(4):
        watch.report(after=35)
    assert (watch.dumps, watch.cluster["pg_summary_stale"]) == (3, False)
    watch.states = [{"state_name": "down", "count": 1}]
    watch.report(after=5)
    watch.report(after=35)
    assert (watch.dumps, watch.cluster["pg_summary_cause"]) == (3, "slow_manager")
    assert (watch.stale("osd_pg_state"), watch.cluster["client_io"]) == ({"true"}, "unknown")
    watch.report(after=70)
    assert (watch.dumps, watch.cluster["pg_summary_stale"]) == (4, False)


def test_a_new_manager_is_asked_at_once_however_slow_the_last_one_was(watch: Watch) -> None:
    watch.dump_seconds = 7
    for _ in range(3):
        watch.report(after=35)
    watch.listed = False
    watch.report(after=5)
    assert watch.cluster["pg_summary_stale"]
    watch.listed = True
    watch.report(after=5)
    assert not watch.cluster["pg_summary_stale"]


def test_a_recovery_that_only_goes_on_is_dumped_seldom_but_a_new_state_is_not_delayed(watch: Watch):
    def report(waiting: int, state: str = "active+degraded+backfill_wait") -> int:
        counts = {state: waiting, "active+clean": 100 - waiting}
        watch.states = [{"state_name": name, "count": count} for name, count in counts.items()]
        watch.report(after=5)
        return watch.dumps

    watch.dump_seconds = 0.2
    assert [report(waiting) for waiting in (10, 20, 30, 40)] == [1, 2, 3, 4]
    assert [report(waiting) for waiting in (39, 38, 37, 36, 35)] == [4, 4, 4, 5, 5]
    assert not watch.cluster["pg_summary_stale"]
    assert report(34, "active+degraded+backfill_toofull") == 6


def test_another_hosts_pg_summary_is_not_fetched_while_the_leaders_host_reports(watch, monkeypatch):
    report, fetched = watch.report(), []
    monkeypatch.setattr(monitor, "LEADER_FIRST", 0)
    monkeypatch.setattr(
        monitor.ClusterMonitor, "_fetch_missed", lambda _, it, *__: fetched.append(it)
    )
    versions = report["versions"] | {"pg_summary": "another", "health": "another"}
    watch.send("n2", {**report, "leader": False, "objects": {}, "versions": versions})
    gevent.sleep(0.01)
    assert ("health" in fetched, "pg_summary" in fetched) == (True, False)
