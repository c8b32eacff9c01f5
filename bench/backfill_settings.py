"""Can a setting of Ceph slow a single backfill so much that clients hardly notice a drain?

Each setting is made by hand, and Calamari then drains a host of `paced_drain`'s cluster at the
automatic pace. The limit and the sleep are about the strictest that the aim for the duration allows.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager

from tests.fixtures.connected import bare_server, connected

from .dashboard import newest_ceph
from .paced_drain import HOST, WARM_UP, measure_drain, refill, without_drain
from .report import Report
from .slow_disks import MCLOCK, WPQ, SlowDisks, slow_disks
from .stack import scratch

Options = dict[str, object]
BEST_EFFORT_LIMIT: Options = {
    "osd_mclock_profile": "custom",
    "osd_mclock_scheduler_background_best_effort_lim": 0.11,
}
ONE_AT_A_TIME: Options = {
    "osd_mclock_override_recovery_settings": "true",
    "osd_recovery_max_active": 1,
}
SLEEP: Options = {"osd_recovery_sleep": 0.9}
FAILING_OSD = "1"
RECOVERY_SECONDS = 40


def run() -> Report:
    report = Report("backfill_settings", "what Ceph's own limits on a backfill do for clients")
    with newest_ceph():
        _try(report, "mClock", MCLOCK, [BEST_EFFORT_LIMIT, ONE_AT_A_TIME])
        _try(report, "wpq", WPQ, [SLEEP])
        _try(report, "erasure-coded reads", MCLOCK, [BEST_EFFORT_LIMIT], erasure_coded=True)
    return report


def _try(
    report: Report, name: str, scheduler: str, settings: list[Options], erasure_coded: bool = False
) -> None:
    """Compare each of the settings with `ceph osd out` under Ceph's defaults, on a new cluster."""

    def note(row: str, value: object) -> None:
        report.rows[f"{name}, {row}"] = value
        print(f"  {name}, {row}: {value}", flush=True)

    with (
        scratch() as (directory, port),
        slow_disks(directory / "c", port, scheduler, erasure_coded) as cluster,
        bare_server(directory) as bare,
        connected(bare, cluster.ceph, "manage") as site,
    ):
        cluster.fill()
        rate = cluster.half_load()
        note("operations a second", round(rate))
        usual = without_drain(cluster, rate)
        note("before the drain", usual.figures())
        plain = measure_drain(cluster, None, rate)
        note("ceph osd out", plain.figures())
        note("after the drain", without_drain(cluster, rate).figures())
        refill(cluster, None)
        note("degraded objects a second", _speed_of_recovery(cluster))
        for options in settings:
            option, value = list(options.items())[-1]
            with _configured(cluster, options):
                slowed = measure_drain(cluster, site, rate)
            note(f"{option} {value}", slowed.figures())
            refill(cluster, site)
            note(f"{option}, degraded objects a second", _speed_of_recovery(cluster, options))
            is_gentle = all(slowed.milliseconds(n) <= 1.5 * usual.milliseconds(n) for n in (50, 90))
            report.aim(f"{name}, {option}: p50 and p90 at most 1.5 times the usual", is_gentle)
            is_in_time = slowed.seconds <= 4 * plain.seconds
            report.aim(f"{name}, {option}: at most 4 times as long", is_in_time)


@contextmanager
def _configured(cluster: SlowDisks, options: Options) -> Iterator[None]:
    """Set the options for the block. An OSD deletes one that its earlier options do not allow."""
    for name, value in options.items():
        cluster.configure(**{name: value})
        time.sleep(3)
    stored = {row["name"] for row in cluster.command("config dump")}
    if lost := options.keys() - stored:
        raise RuntimeError(f"The OSDs have deleted {lost}")
    yield
    for name in reversed(options):
        cluster.command("config rm", who="osd", name=name)


def _speed_of_recovery(cluster: SlowDisks, options: Options | None = None) -> float:
    """Fail an OSD during a drain without clients, and count the objects recovered in a second."""

    def degraded() -> int:
        return int(cluster.command("status")["pgmap"].get("degraded_objects", 0))

    with _configured(cluster, options or {}):
        cluster.command("osd out", ids=[*map(str, cluster.command("osd ls-tree", name=HOST))])
        time.sleep(WARM_UP)
        cluster.command("osd set", key="noup")
        cluster.command("osd down", ids=[FAILING_OSD])
        cluster.command("osd out", ids=[FAILING_OSD])
        time.sleep(2 * WARM_UP)
        before = degraded()
        time.sleep(RECOVERY_SECONDS)
        recovered = before - degraded()
    cluster.command("osd unset", key="noup")
    refill(cluster, None)
    return round(recovered / RECOVERY_SECONDS, 1)
