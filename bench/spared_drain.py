"""A host of `paced_drain`'s cluster is drained by a movement that spares the clients, and by `ceph osd out`.

A drain takes disks away, so the latency is compared with that on the remaining disks without a backfill.
"""

from __future__ import annotations

import os
import signal
import statistics
import time
from collections import defaultdict
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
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


Result = tuple[dict[str, object], dict[str, float]]
"""The figures of one run, and their ratios to those that they are compared with."""


def run() -> Report:
    """Two clusters share the work. Their disks limit them, and together they need about one core."""
    report = Report("spared_drain", "what a drain costs the clients if it spares them")
    report.rows |= {"scheduler": SCHEDULER, "objects": OBJECTS}
    with newest_ceph(), ProcessPoolExecutor(2) as pool:
        parts = list(pool.map(_runs, (_at_half_load, _without_client)))
    ratios = defaultdict[str, list[float]](list)
    for runs in parts:
        for number, (figures, of_run) in enumerate(runs, 1):
            report.rows |= {f"run {number}, {name}": value for name, value in figures.items()}
            for name, ratio in of_run.items():
                ratios[name].append(round(ratio, 2))
    for name, values in ratios.items():
        report.rows[f"ratio, {name}"] = values
        median = statistics.median(values)
        if name == RECOVERY:
            report.aim(f"{name}: a median of at least {LEAST_RECOVERY}", median >= LEAST_RECOVERY)
        else:
            report.aim(f"{name}: a median of at most {MOST[name]}", median <= MOST[name])
    return report


def _runs(measure: Callable[[SlowDisks, Calamari, float], Result]) -> list[Result]:
    results = []
    with (
        scratch() as (directory, port),
        slow_disks(directory / "c", port, SCHEDULER, OBJECTS) as cluster,
        bare_server(directory) as bare,
        connected(bare, cluster.ceph, "manage") as site,
    ):
        cluster.fill()
        rate = cluster.half_load()
        for _ in range(RUNS):
            results.append(measure(cluster, site, rate))
            print(f"  {results[-1]}", flush=True)
    return results


def _at_half_load(cluster: SlowDisks, site: Calamari, rate: float) -> Result:
    spared = drain(cluster, site, rate, spare_clients=True)
    plain = measure_drain(cluster, None, rate)
    with cluster.at_full_speed():  # the deletion of the PGs that have left must not count
        pass
    usual = without_drain(cluster, rate)
    refill(cluster, None)
    figures: dict[str, object] = {
        "half load, writes a second": round(rate),
        "the remaining disks without a backfill": usual.figures(),
        "half load, ceph osd out": plain.figures(),
        "half load, Calamari": spared.figures(),
    }
    ratios = {f"p{n}": spared.milliseconds(n) / usual.milliseconds(n) for n in (50, 90, 99)}
    return figures, ratios | {"duration, half load": spared.seconds / plain.seconds}


def _without_client(cluster: SlowDisks, site: Calamari, rate: float) -> Result:
    spared = drain(cluster, site, 0, spare_clients=True)
    plain = drain(cluster, None, 0)
    limited, free = (_speed_of_recovery(cluster, site, rate, it) for it in (True, False))
    figures: dict[str, object] = {
        "no client, ceph osd out": plain.figures(),
        "no client, Calamari": spared.figures(),
        f"{RECOVERY}, with the limit and without": [round(limited, 1), round(free, 1)],
    }
    return figures, {
        "duration, no client": spared.seconds / plain.seconds,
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
        path = site.cluster_path(f"movement/{movement_of(site)['id']}/cancel")
        site.admin.post(path, {"accept_risks": ["unpaced"]})
        site.wait_for(lambda: movement_of(site)["ended_at"], 300, 1)
        for upmap in cluster.command("osd dump")["pg_upmap_items"]:
            cluster.command("osd rm-pg-upmap-items", pgid=upmap["pgid"])
        cluster.command("osd in", ids=["all"])
