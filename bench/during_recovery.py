"""An OSD of the big cluster fails in front of 100 overviews, and its PGs then recover.

The cost of an interface is the CPU time of the monitor and the manager while it has the recovery to
itself, less that while nobody looks. The OSDs would have other hosts. So they get the lowest priority, and
while the cost is measured they have cores of their own, where the viewers cannot slow the recovery.
"""

from __future__ import annotations

import asyncio
import os
import re
import statistics
import time
from collections import Counter, defaultdict
from contextlib import suppress
from pathlib import Path

import psutil
import rados

from calamari_demo import processes
from calamari_demo.big_cluster import POOLS, create_big_cluster
from calamari_demo.ceph_cluster import CephCluster

from . import overviews
from .dashboard import Dashboard, newest_ceph
from .overviews import Overview
from .report import Report
from .stack import DASHBOARD_OFFSET, Stack, calamari, scratch

MANY, FAILING_OSD = 100, 10_000
OBJECTS, IN_FLIGHT = 3 * 32_768, 64
ROUNDS = int(os.environ.get("BENCH_ROUNDS", "2"))
WINDOW, SETTLING, WATCHED = 60, 5, 60
"""Seconds: of one measurement of the cost, before it, and after the failure."""
MOST_SECONDS, MOST_SHARE = 3, 0.5
NOBODY, PEER = "nobody", "Dashboard, 1"
OWN_WORK = "cpu_tp", "pg_autoscaler", "rocksdb", "safe_timer"
"""These threads serve no query. They are left out, because they vary by more than all queries cost."""
FAILURE, REASON = "the failure", "its reason"
SIGNS = {
    FAILURE: re.compile(rb'"title": ?"[^"]*osd\.%d' % FAILING_OSD),
    REASON: re.compile(rb'"reason": ?"osd_(down|stays_in)"'),
}
SMALL_DISK = {f"osd.{FAILING_OSD}": {"osd_crush_initial_weight": "0.0004"}}
"""It has 0.4 of the others' weight. With a sixth of all PGs, two cores need many minutes to peer."""
OPTIONS = {
    # With the whole history in its log, a PG would be recovered, and never backfilled
    "osd_min_pg_log_entries": 1,
    "osd_max_pg_log_entries": 1,
    "osd_pg_log_trim_min": 1,
    # An OSD that is further behind than its cache decodes each map again for each PG
    "osd_map_cache_size": 240,
}
SLOW_DISKS = {"osd_mclock_max_capacity_iops_hdd": 20}
"""The objects are tiny, so only a low capacity lets the recovery outlast the measurements."""


def run() -> Report:
    report = Report("during_recovery", "what we cost the manager and the monitor during a recovery")
    with newest_ceph(), scratch() as (directory, port):
        cluster = create_big_cluster(
            directory / "ceph",
            port,
            replicas=2,
            more_conf=SMALL_DISK,
            timeout=400,
            with_metadata=True,
        )
        dashboard = Dashboard(cluster, port + DASHBOARD_OFFSET)
        prepare(cluster)
        theirs = asyncio.run(overviews.of_dashboard(dashboard))
        report.rows["peer"] = dashboard.name
        with calamari(cluster, directory, port) as stack:
            costs = asyncio.run(_of_calamari(report, stack))
        for name, number in [(NOBODY, 0), (PEER, 1)] * ROUNDS:
            costs.setdefault(name, []).append(asyncio.run(cost(report, cluster, theirs, number)))
    report.rows[f"CPU seconds in {WINDOW} s, by interface and viewers"] = dict(costs)
    usual = statistics.fmean(costs.pop(NOBODY))
    caused = {name: statistics.fmean(seconds) - usual for name, seconds in costs.items()}
    report.rows["caused, % of a core"] = {n: round(100 * caused[n] / WINDOW, 1) for n in caused}
    of_peer = caused.pop(PEER)
    for name, seconds in caused.items():
        report.rows[f"{name}: over that of the {PEER}"] = round(seconds / of_peer, 2)
        # Less than nothing means that the viewers have slowed the recovery, which proves nothing
        is_met = 0 <= seconds <= MOST_SHARE * of_peer
        report.aim(f"{name}: at most {MOST_SHARE} of the {PEER}", is_met)
    return report


def prepare(cluster: CephCluster) -> None:
    # Maps of its own would make the rounds differ
    cluster.ceph("balancer", "off")
    cluster.ceph("osd", "pool", "set", "noautoscale")
    for flag in ("noscrub", "nodeep-scrub"):
        cluster.ceph("osd", "set", flag)
    _configure(cluster, OPTIONS)
    with rados.Rados(conffile=str(cluster.conf)) as client:
        for name in POOLS:
            with client.open_ioctx(name) as pool:
                for first in range(0, OBJECTS // len(POOLS), IN_FLIGHT):
                    names = map(str, range(first, first + IN_FLIGHT))
                    for write in [pool.aio_write_full(it, b"x") for it in names]:
                        write.wait_for_complete()
    for number in cluster.osd_ids():
        # Each daemon has its own session, and the kernel shares the cores among those
        Path(f"/proc/{cluster.pids()[f'osd.{number}']}/autogroup").write_text("19")


def _configure(cluster: CephCluster, options: dict[str, object]) -> None:
    for name, value in options.items():
        cluster.ceph("config", "set", "osd", name, str(value))


async def _of_calamari(report: Report, stack: Stack) -> dict[str, list[float]]:
    costs = defaultdict[str, list[float]](list)
    async with overviews.of_calamari(stack, MANY) as ours:
        await failure(report, stack.cluster, ours)
        await asyncio.to_thread(begin_recovery, stack.cluster)
        for number in [MANY, 1] * ROUNDS:
            costs[f"Calamari, {number}"].append(await cost(report, stack.cluster, ours, number))
    return dict(costs)


async def failure(report: Report, cluster: CephCluster, overview: Overview) -> None:
    """Kill an OSD, and note when Ceph and each viewer show it."""
    async with overview.viewed_by(MANY, SIGNS) as viewers:
        await asyncio.sleep(WATCHED / 2)  # the server has only just started
        watching = asyncio.sleep(WATCHED)
        _, (committed, degraded) = await asyncio.gather(watching, asyncio.to_thread(_kill, cluster))
    report.rows["`ceph status` has degraded PGs, s"] = round(degraded - committed, 2)
    for name in SIGNS:
        delays = sorted(it.shown_at[name] - committed for it in viewers if name in it.shown_at)
        figures = {"median": statistics.median(delays), "slowest": delays[-1]} if delays else {}
        shown = {"viewers": len(delays)} | {key: round(it, 2) for key, it in figures.items()}
        report.rows[f"overviews show {name}, s"] = shown
        print(f"  {name}: {shown}", flush=True)
        is_met = len(delays) == len(viewers) and delays[-1] <= MOST_SECONDS
        report.aim(f"all overviews show {name} within {MOST_SECONDS} s", is_met)
    report.rows["replies meanwhile"] = dict(sum((it.statuses for it in viewers), Counter[str]()))


def _kill(cluster: CephCluster) -> tuple[float, float]:
    """Return when the monitor has marked the OSD down, and when it has first known of degraded PGs."""
    with cluster.commands() as command:
        cluster.kill_daemon(f"osd.{FAILING_OSD}")
        command("osd down", ids=[str(FAILING_OSD)], definitely_dead=True)
        committed_at = time.time()
        processes.wait_until(lambda: _degraded_pgs(command("status")), WATCHED, 0.2)
        return committed_at, time.time()


def begin_recovery(cluster: CephCluster) -> None:
    """Mark the OSD out, and wait until only backfills are left, each of which changes the OSD map."""

    def only_backfills_are_left() -> bool:
        states = {it["state_name"] for it in cluster.command("status")["pgmap"]["pgs_by_state"]}
        unclean = states - {"active+clean"}
        return bool(unclean) and all("backfill" in state for state in unclean)

    # Each OSD takes all its PGs through each map, and falls behind if peering makes many
    cluster.ceph("tell", "mon.a", "config", "set", "paxos_propose_interval", "10")
    cluster.ceph("osd", "set", "nobackfill")
    cluster.ceph("osd", "out", str(FAILING_OSD))
    if not processes.wait_until(only_backfills_are_left, 900, 2):
        raise RuntimeError(cluster.ceph("status"))
    _configure(cluster, SLOW_DISKS)
    _divide_cores(cluster)
    cluster.ceph("osd", "unset", "nobackfill")
    cluster.ceph("tell", "mon.a", "config", "set", "paxos_propose_interval", "1")  # Ceph's default


def _divide_cores(cluster: CephCluster) -> None:
    """Give half of the cores to the OSDs, and the others to all other processes of this run."""
    cores = sorted(os.sched_getaffinity(0))
    half = len(cores) // 2
    osds = {cluster.pids().get(f"osd.{number}") for number in cluster.osd_ids()}
    pids = {os.getpid(), *(it.pid for it in processes.find(cluster.directory.parent))}
    for pid in pids:
        own = cores[:half] if pid in osds else cores[half:]
        with suppress(psutil.Error, ProcessLookupError):
            for thread in psutil.Process(pid).threads():
                os.sched_setaffinity(thread.id, own)


def _degraded_pgs(status: dict) -> int:
    return sum(
        it["count"] for it in status["pgmap"]["pgs_by_state"] if "degraded" in it["state_name"]
    )


async def cost(report: Report, cluster: CephCluster, overview: Overview, number: int) -> float:
    """Return the CPU seconds of the monitor and the manager with this number of viewers."""

    async with overview.viewed_by(number, {}):
        await asyncio.sleep(SETTLING)
        first, before = await asyncio.to_thread(cluster.command, "status"), _cpu_seconds(cluster)
        await asyncio.sleep(WINDOW)
        seconds = _cpu_seconds(cluster) - before
        last = await asyncio.to_thread(cluster.command, "status")
    report.rows.setdefault("degraded PGs after each window", []).append(_degraded_pgs(last))
    maps = last["osdmap"]["epoch"] - first["osdmap"]["epoch"]
    report.rows.setdefault("OSD maps in each window", []).append(maps)
    print(f"  viewers: {number}, {seconds:.2f} s, {maps} maps", flush=True)
    return round(seconds, 2)


def _cpu_seconds(cluster: CephCluster) -> float:
    """Return the CPU time of the monitor and the manager, with that of threads that have ended."""
    seconds = 0.0
    for daemon in ("mon.a", "mgr.x"):
        process = psutil.Process(cluster.pids()[daemon])
        seconds += sum(process.cpu_times()[:2])
        for thread in process.threads():
            with suppress(OSError):
                if Path(f"/proc/{thread.id}/comm").read_text().startswith(OWN_WORK):
                    seconds -= thread.user_time + thread.system_time
    return seconds
