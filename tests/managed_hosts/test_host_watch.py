"""A host is reported when something has changed, and once a minute."""

from __future__ import annotations

from typing import Any

import pytest

from calamari_agent.daemons import Found
from calamari_agent.managing import digest, host_watch
from calamari_agent.managing.host import Host
from calamari_agent.managing.host_watch import HostWatch
from calamari_agent.managing.site import Daemon, remember
from calamari_agent.protocol import hosts

NOTHING = Found({}, [], [])
FSID = "0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69"


class Clock:
    now = 1000.0

    def monotonic(self) -> float:
        return self.now


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch, host: Host) -> Clock:
    clock = Clock()
    monkeypatch.setattr(host_watch, "time", clock)
    monkeypatch.setattr(host_watch.Host, "of", lambda _settings: host)
    return clock


def test_changes_are_reported_at_once_and_all_else_once_a_minute(host: Host, clock: Clock) -> None:
    sent: list[tuple[str, dict[str, Any]]] = []
    watch = HostWatch(host.settings, lambda tag, payload: sent.append((tag, payload)))
    watch.poll(NOTHING, changed=True)
    assert [tag for tag, _ in sent] == ["ceph/host"]
    assert digest.last(host.settings) == sent[0][1]["digest"]
    for _ in range(110):
        clock.now += 0.5
        watch.poll(NOTHING, changed=False)
    assert len(sent) == 1
    remember(host, Daemon(FSID, "mgr", "x", "mgr"))
    clock.now += 0.5
    watch.poll(NOTHING, changed=False)
    (row,) = sent[1][1]["daemons"]
    assert (row["type"], row["state"], row["ours"], row["service"]) == (
        "mgr",
        "stopped",
        True,
        "mgr",
    )
    clock.now += 61
    watch.poll(NOTHING, changed=False)
    assert len(sent) == 3
    assert sent[2][1]["digest"] == sent[1][1]["digest"] != sent[0][1]["digest"]


def test_a_fault_costs_a_pause_and_never_the_engine(
    host: Host, clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked: list[float] = []

    def fail(*_: Any) -> dict[str, Any]:
        asked.append(clock.now)
        raise ValueError("a fault")

    monkeypatch.setattr(host_watch.report, "of", fail)
    watch = HostWatch(host.settings, lambda *_: None)
    for _ in range(40):
        watch.poll(NOTHING, changed=True)
        clock.now += 0.5
    assert asked == [1000.0, 1010.0]


def test_the_digest_leaves_out_times_and_usages() -> None:
    report = {"sent_at": 1, "facts": {"memory_free_kb": 1, "arch": "x"}, "daemons": [{"memory": 1}]}
    later = {"sent_at": 2, "facts": {"memory_free_kb": 2, "arch": "x"}, "daemons": [{"memory": 2}]}
    assert hosts.report_digest(report) == hosts.report_digest(later)
    assert hosts.report_digest({**report, "daemons": [{"pid": 2}]}) != hosts.report_digest(report)
