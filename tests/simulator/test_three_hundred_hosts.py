"""Three hundred simulated hosts of three clusters: what holds for a few must hold for many."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Iterator

import pytest

from bench.many_hosts import SHAPE, START_TIMEOUT, idle_cost
from bench.report import Report
from calamari_demo import ports
from calamari_sim.stack import SimulatedStack
from tests.fixtures.ceph import NewPath
from tests.fixtures.crowd import SETTINGS, Crowd, wait_for
from tests.fixtures.sandbox import BAND

from .troubles import endured

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating,
    pytest.mark.alone,
    pytest.mark.timeout(2 * START_TIMEOUT),
]

IDLE_SECONDS = 20
MOST_OF_A_CORE = 25.0
"""Percent that cthulhu may take when nothing happens."""
WAVE = 20
"""Hosts of each cluster that have trouble at the same time."""
WAVE_TIMEOUT = 180.0


@pytest.fixture(scope="module")
def report() -> Iterator[Report]:
    """What was measured; printed, and kept in `bench/results/`, whatever came of the tests."""
    question = f"{SHAPE.hosts} simulated hosts, {SHAPE.clusters} clusters: does what holds for few?"
    report = Report("three_hundred_hosts", question)
    yield report
    report.show()
    report.save()


@pytest.fixture(scope="module")
def crowd(new_path: NewPath, report: Report) -> Iterator[Crowd]:
    band = ports.claim_band(BAND)
    stage = SimulatedStack(new_path("crowd300"), band.start, SHAPE, SETTINGS)
    try:
        began = time.monotonic()
        stage.start(START_TIMEOUT)
        report.rows["all admitted and shown after"] = f"{time.monotonic() - began:.0f} s"
        report.rows["OSDs"] = SHAPE.hosts * SHAPE.osds_per_host
        yield Crowd(stage)
    finally:
        stage.stop()
        band.release()


def test_all_three_hundred_are_managed_and_every_cluster_is_current(
    crowd: Crowd, report: Report
) -> None:
    crowd.wait_until_calm()
    managed = len([row for row in crowd.get("server") if row["managed"]])
    report.aim(f"{SHAPE.hosts} hosts are managed", managed == SHAPE.hosts)
    assert managed == SHAPE.hosts
    assert [row["stale"] for row in crowd.get("cluster")] == [False] * SHAPE.clusters


def test_cthulhu_costs_little_when_nothing_happens(crowd: Crowd, report: Report) -> None:
    crowd.wait_until_calm()
    cost = idle_cost(crowd.stage, IDLE_SECONDS)
    for name, (share, resident) in cost.items():
        report.rows[f"{name} idle"] = f"{share:.1f} % of a core, {resident} MiB resident"
    share, _resident = cost["cthulhu"]
    report.aim(f"cthulhu <= {MOST_OF_A_CORE:g} % of a core when idle", share <= MOST_OF_A_CORE)
    assert share <= MOST_OF_A_CORE


def test_failures_in_three_clusters_at_once_make_exactly_the_right_events(
    crowd: Crowd, report: Report
) -> None:
    crowd.wait_until_calm()
    expected, seen = endured(crowd)
    report.rows["events expected of failures in all clusters"] = expected.total()
    report.rows["events seen"] = seen.total()
    report.aim("exactly the right events, none lost", seen == expected)
    assert seen == expected


def test_a_wave_of_failures_all_over_loses_no_event(crowd: Crowd, report: Report) -> None:
    """An OSD fails on each of sixty hosts, and thirty more hosts fall silent."""
    crowd.wait_until_calm()
    before = crowd.events()
    worse: Counter[tuple[str, str]] = Counter()
    better: Counter[tuple[str, str]] = Counter()
    tell = crowd.stage.tell
    silent = []
    for name, cluster in crowd.clusters.items():
        for number in range(10, 10 + WAVE):  # beyond the monitors' hosts
            osd = number * SHAPE.osds_per_host
            told = f"OSD {name}.{osd} %s (on {crowd.fqdn(name, number)})"
            worse[("WARNING", told % "went down")] += 1
            better[("RECOVERY", told % "came up")] += 1
            tell("osd_fails", cluster=name, osd=osd)
        for number in range(10 + WAVE, 10 + WAVE + WAVE // 2):
            fqdn = crowd.fqdn(name, number)
            late = f"Server {fqdn} is late reporting in, last report at ..."
            worse[("WARNING", late)] += 1
            better[("RECOVERY", f"Server {fqdn} regained contact")] += 1
            silent.append(cluster["hosts"][number])
            tell("host_falls_silent", host=silent[-1])
        health = f"Health of cluster '{name}'"
        worse[("WARNING", f"{health} degraded from HEALTH_OK to HEALTH_WARN")] += 1
        better[("RECOVERY", f"{health} recovered from HEALTH_WARN to HEALTH_OK")] += 1
    wait_for(lambda: crowd.since(before) >= worse, WAVE_TIMEOUT, "all that went wrong")
    for name in crowd.clusters:
        for number in range(10, 10 + WAVE):
            tell("osd_returns", cluster=name, osd=number * SHAPE.osds_per_host)
    for host in silent:
        tell("host_speaks_again", host=host)
    wait_for(lambda: crowd.since(before) >= worse + better, WAVE_TIMEOUT, "all that was mended")
    crowd.wait_until_calm()
    seen = crowd.since(before)
    report.rows["events of a wave of 90 failures"] = f"{seen.total()} seen"
    report.aim("a wave of 90 failures loses no event", seen == worse + better)
    assert seen == worse + better


def test_the_master_took_every_event_that_was_sent(crowd: Crowd, report: Report) -> None:
    status = crowd.stage.tell("status")
    report.rows["messages sent by the hosts"] = status["sent"]
    report.aim("the master took every message", status["not_taken"] == 0)
    assert status["not_taken"] == 0
