"""A host with slow disks is drained: at the automatic pace, and by `ceph osd out` under mClock.

A drain lasts from the command until the host's OSDs are out and all PGs are clean without them.
"""

from __future__ import annotations

import time
from contextlib import ExitStack
from dataclasses import dataclass, field
from typing import Any

from tests.fixtures.connected import bare_server, connected
from tests.fixtures.stack import Calamari

from .dashboard import newest_ceph
from .report import Report
from .slow_disks import SlowDisks, slow_disks
from .stack import scratch

HOST = "node1"
PROFILES = BALANCED, _ = "balanced", "high_client_ops"
WARM_UP, WITHOUT_DRAIN, LONGEST = 12, 60, 1800
"""Seconds."""


@dataclass
class Drain:
    """Times count from its start."""

    seconds: float = 0.0
    load_began: float = 0.0
    latencies: list[float] = field(default_factory=list)
    rows: list[tuple[float, dict[str, Any]]] = field(default_factory=list)
    """Of the movement."""
    busiest: list[tuple[float, int]] = field(default_factory=list)
    """The most backfills that one OSD sends and receives, as Ceph reports them."""

    def milliseconds(self, percentile: int) -> float:
        return round(1000 * sorted(self.latencies)[len(self.latencies) * percentile // 100], 1)

    def figures(self) -> dict[str, float]:
        found: dict[str, float] = {"seconds": round(self.seconds)}
        if self.latencies:
            found |= {f"p{n} ms": self.milliseconds(n) for n in (50, 90, 99)}
            found |= {
                "slowest ms": round(1000 * max(self.latencies)),
                "operations": len(self.latencies),
            }
        return found


def run() -> Report:
    report = Report("paced_drain", "the duration of a drain, and the latency of writes meanwhile")
    with (
        newest_ceph(),
        scratch() as (directory, port),
        slow_disks(directory / "c", port) as cluster,
        bare_server(directory) as bare,
        connected(bare, cluster.ceph, "manage") as site,
    ):
        cluster.fill()
        rate = cluster.half_load()
        report.rows["half load, writes a second"] = round(rate)
        _at_half_load(report, cluster, site, rate)
        idle = _without_client(report, cluster, site)
        _with_late_load(report, drain(cluster, site, rate, after=idle.seconds / 3))
    return report


def _without_client(report: Report, cluster: SlowDisks, site: Calamari) -> Drain:
    plain, paced = _compare(report, "no client", cluster, site, 0)
    report.aim("no client: at most 1.2 times as long", paced.seconds <= 1.2 * plain.seconds)
    return paced


def _at_half_load(report: Report, cluster: SlowDisks, site: Calamari, rate: float) -> None:
    usual = without_drain(cluster, rate)
    report.rows["half load, no drain"] = usual.figures()
    plain, paced = _compare(report, "half load", cluster, site, rate)
    most = max(1.5 * usual.milliseconds(99), plain.milliseconds(99) / 2)
    text = "half load: p99 at most 1.5 times the usual one, or half of that under ceph osd out"
    report.aim(text, paced.milliseconds(99) <= most)
    report.aim("half load: at most twice as long", paced.seconds <= 2 * plain.seconds)


def _compare(
    report: Report, load: str, cluster: SlowDisks, site: Calamari, rate: float
) -> tuple[Drain, Drain]:
    """Returns the plain drain and the paced one, both under mClock's default profile."""
    for profile in reversed(PROFILES):
        cluster.configure(osd_mclock_profile=profile)
        plain = drain(cluster, None, rate)
        report.rows[f"{load}, ceph osd out, {profile}"] = plain.figures()
    paced = drain(cluster, site, rate)
    report.rows[f"{load}, Calamari, {BALANCED}"] = paced.figures()
    # In the last fifth, a quarter of the time left is less than the age of Ceph's reports
    errors = [
        round(100 * (row["seconds_left"] or 0) / (paced.seconds - when) - 100)
        for when, row in paced.rows
        if 0.2 <= when / paced.seconds <= 0.8
    ]
    report.rows[f"{load}, error of the time left, %"] = [min(errors), max(errors)]
    report.aim(f"{load}: the time left is within 25 %", max(map(abs, errors)) <= 25)
    return plain, paced


def _with_late_load(report: Report, paced: Drain) -> None:
    report.rows["late load, Calamari"] = paced.figures()
    moments = {
        "limits are lowered": [
            when for when, row in paced.rows if (row["automatic"] or {}).get("osds_slowed")
        ],
        "no OSD has two backfills": [when for when, count in paced.busiest if count <= 1],
    }
    for name, times in moments.items():
        first = min((when for when in times if when > paced.load_began), default=paced.seconds)
        report.rows[f"late load, until {name}, s"] = seconds = round(first - paced.load_began)
        report.aim(f"late load: {name} within 30 s", seconds <= 30)


def without_drain(cluster: SlowDisks, rate: float) -> Drain:
    with cluster.client(rate) as operations:
        time.sleep(WITHOUT_DRAIN)
    return Drain(WITHOUT_DRAIN, latencies=[seconds for _, seconds in operations])


def drain(
    cluster: SlowDisks,
    site: Calamari | None,
    rate: float,
    after: float = 0.0,
    spare_clients: bool = False,
) -> Drain:
    """Measure a drain, and then fill the host again."""
    found = measure_drain(cluster, site, rate, after, spare_clients)
    refill(cluster, site)
    return found


def measure_drain(
    cluster: SlowDisks,
    site: Calamari | None,
    rate: float,
    after: float = 0.0,
    spare_clients: bool = False,
) -> Drain:
    """Drain the host. The client begins `after` seconds into that, or else before it."""
    osds, found = cluster.command("osd ls-tree", name=HOST), Drain()
    with ExitStack() as client:
        operations = [] if after else client.enter_context(cluster.client(rate))
        time.sleep(WARM_UP if rate else 0)
        began = time.monotonic()
        begin(cluster, site, spare_clients)
        while not _is_drained(cluster, osds):
            if found.seconds > LONGEST:
                raise RuntimeError(f"The drain does not end: {found.rows[-1:]}")
            time.sleep(1)
            found.seconds = time.monotonic() - began
            found.busiest.append((found.seconds, _busiest(cluster)))
            found.rows += [(found.seconds, movement_of(site))] if site else []
            if 0 < after < found.seconds and not found.load_began:
                operations = client.enter_context(cluster.client(rate))
                found.load_began = found.seconds
    found.latencies = [seconds for when, seconds in operations if when >= began]
    print(f"  {'Calamari' if site else 'ceph osd out'}: {found.figures()}", flush=True)
    return found


def refill(cluster: SlowDisks, site: Calamari | None) -> None:
    with cluster.at_full_speed():
        if site:
            site.wait_for(lambda: movement_of(site)["stage"] == "complete", 300, 1)
        cluster.command("osd in", ids=["all"])


def begin(cluster: SlowDisks, site: Calamari | None, spare_clients: bool) -> None:
    if site is None:
        osds = cluster.command("osd ls-tree", name=HOST)
        cluster.command("osd out", ids=[*map(str, osds)])
        return
    goal = {"kind": "change", "drain": [HOST], "mark_out": True, "spare_clients": spare_clients}
    made = site.admin.post(site.cluster_path("movement"), goal)
    assert made.status_code == 201, made


def movement_of(site: Calamari) -> dict[str, Any]:
    return dict(site.admin.get(site.cluster_path("movement")).json()[0])


def _is_drained(cluster: SlowDisks, osds: list[int]) -> bool:
    if any(pg["state"] != "active+clean" or {*osds} & {*pg["acting"]} for pg in cluster.pgs()):
        return False
    return not any(osd["in"] for osd in cluster.command("osd dump")["osds"] if osd["osd"] in osds)


def _busiest(cluster: SlowDisks) -> int:
    osds = [
        osd
        for pg in cluster.pgs()
        if "backfilling" in pg["state"]
        for osd in (pg["acting_primary"], *{*pg["up"]} - {*pg["acting"]})
    ]
    return max(map(osds.count, osds), default=0)
