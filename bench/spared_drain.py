"""A host of `paced_drain`'s cluster is drained by a movement that spares the clients, and by `ceph osd out`.

A drain takes disks away, so the latency is compared with that on the remaining disks without a backfill.
"""

from __future__ import annotations

import os
import signal
import statistics
import time
from collections.abc import Iterator
from contextlib import contextmanager

from calamari_demo import processes
from tests.fixtures.connected import bare_server, connected
from tests.fixtures.stack import Calamari

from .dashboard import newest_ceph
from .paced_drain import WARM_UP, begin, drain, measure_drain, movement_of, refill, without_drain
from .report import Report
from .slow_disks import MCLOCK, PGS, SlowDisks, slow_disks
from .stack import scratch

RUNS = int(os.environ.get("BENCH_RUNS", "3"))
SCHEDULER = os.environ.get("BENCH_SCHEDULER", MCLOCK)
OBJECTS = PGS * int(os.environ.get("BENCH_OBJECTS_PER_PG", "80"))
FAILING_OSD = "1"
RECOVERY_SECONDS = 30
MOST = {"p50": 1.2, "p90": 1.2, "p99": 1.5, "duration, half load": 4, "duration, no client": 1.2}
RECOVERY, LEAST_RECOVERY = "degraded objects a second", 0.85


def run() -> Report:
    report = Report("spared_drain", "what a drain costs the clients if it spares them")
    with (
        newest_ceph(),
        scratch() as (directory, port),
        slow_disks(directory / "c", port, SCHEDULER, OBJECTS) as cluster,
        bare_server(directory) as bare,
        connected(bare, cluster.ceph, "manage") as site,
    ):
        cluster.fill()
        rate = cluster.half_load()
        report.rows["scheduler"] = SCHEDULER
        report.rows["objects"] = OBJECTS
        report.rows["half load, writes a second"] = round(rate)
        runs = [_one_run(report, f"run {n + 1}", cluster, site, rate) for n in range(RUNS)]
    for name in runs[0]:
        ratios = [round(each[name], 2) for each in runs]
        report.rows[f"ratio, {name}"] = ratios
        median = statistics.median(ratios)
        if name == RECOVERY:
            report.aim(f"{name}: a median of at least {LEAST_RECOVERY}", median >= LEAST_RECOVERY)
        else:
            report.aim(f"{name}: a median of at most {MOST[name]}", median <= MOST[name])
    return report


def _one_run(
    report: Report, name: str, cluster: SlowDisks, site: Calamari, rate: float
) -> dict[str, float]:
    """Return the ratios of the movement's figures to those that they are compared with."""
    spared = drain(cluster, site, rate, spare_clients=True)
    plain = measure_drain(cluster, None, rate)
    with cluster.at_full_speed():  # the deletion of the PGs that have left must not count
        pass
    usual = without_drain(cluster, rate)
    refill(cluster, None)
    spared_idle = drain(cluster, site, 0, spare_clients=True)
    plain_idle = drain(cluster, None, 0)
    limited, free = (_speed_of_recovery(cluster, site, rate, it) for it in (True, False))
    rows = {
        "the remaining disks without a backfill": usual.figures(),
        "half load, ceph osd out": plain.figures(),
        "half load, Calamari": spared.figures(),
        "no client, ceph osd out": plain_idle.figures(),
        "no client, Calamari": spared_idle.figures(),
        f"{RECOVERY}, with the limit and without": [round(limited, 1), round(free, 1)],
    }
    for row, value in rows.items():
        report.rows[f"{name}, {row}"] = value
        print(f"  {name}, {row}: {value}", flush=True)
    return {f"p{n}": spared.milliseconds(n) / usual.milliseconds(n) for n in (50, 90, 99)} | {
        "duration, half load": spared.seconds / plain.seconds,
        "duration, no client": spared_idle.seconds / plain_idle.seconds,
        RECOVERY: limited / free,
    }


def _speed_of_recovery(cluster: SlowDisks, site: Calamari, rate: float, is_limited: bool) -> float:
    """Fail an OSD during a movement that cannot react, and count the objects recovered in a second."""

    def degraded() -> int:
        return int(cluster.command("status")["pgmap"].get("degraded_objects", 0))

    with cluster.client(rate):
        time.sleep(WARM_UP)
        begin(cluster, site, spare_clients=is_limited)
        site.wait_for(lambda: movement_of(site)["pgs_moving"], 120, 1)
        time.sleep(WARM_UP)
    with _frozen(site):
        profiles = [it for it in cluster.command("config dump") if it["section"].startswith("osd.")]
        if is_limited and not profiles:
            raise RuntimeError("No OSD has a limit")
        cluster.command("osd set", key="noup")
        cluster.command("osd down", ids=[FAILING_OSD])
        cluster.command("osd out", ids=[FAILING_OSD])
        time.sleep(1.5 * WARM_UP)
        before = degraded()
        time.sleep(RECOVERY_SECONDS)
        recovered = before - degraded()
    cluster.command("osd unset", key="noup")
    _undo(cluster, site)
    return recovered / RECOVERY_SECONDS


@contextmanager
def _frozen(site: Calamari) -> Iterator[None]:
    pid = processes.pid_of(site.server.directory, "cthulhu")
    assert pid is not None
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


def _undo(cluster: SlowDisks, site: Calamari) -> None:
    with cluster.at_full_speed():
        site.admin.post(site.cluster_path(f"movement/{movement_of(site)['id']}/cancel"), {})
        site.wait_for(lambda: movement_of(site)["ended_at"], 300, 1)
        for upmap in cluster.command("osd dump")["pg_upmap_items"]:
            cluster.command("osd rm-pg-upmap-items", pgid=upmap["pgid"])
        cluster.command("osd in", ids=["all"])
