"""Whether deep scrubs can keep up."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from datetime import datetime

from calamari_api.scopes import Scope

from ...cluster.osd_map import OsdMap
from ...monitoring.health.scrub_advice import LATE_DEEP
from ..check import DOCS, WARNING, Found, Unknown, check
from ..facts import LateScrubs, Options, ScrubbedPg, Scrubs
from ..scrub_intervals import mismatches

DAY = 86400
SHORTEST = 10
"""Seconds. Ceph rounds a scrub's duration up to seconds, so a shorter one gives no speed."""
OVERDUE = 1.75
"""Intervals after which Ceph warns of a PG, by default."""
NAMES = (
    *("osd_deep_scrub_interval", "osd_max_scrubs", "osd_scrub_begin_hour", "osd_scrub_end_hour"),
    *("osd_scrub_begin_week_day", "osd_scrub_end_week_day"),
)
Interval = Callable[[ScrubbedPg], float]
MANY_LATE = 0.05
"""Of all PGs. A few are late after each recovery."""
SCRUBBING = f"{DOCS}rados/configuration/osd-config-ref/#scrubbing"
UNNOTICED = (
    "Damaged data stays unnoticed for longer than planned, perhaps until its other replicas fail."
)
MORE_SCRUBS = (
    "Allow more hours for scrubs, raise osd_max_scrubs, or raise osd_deep_scrub_interval for "
    "`global`. Look first whether a flag stops them."
)


@check(WARNING, "Deep scrubs cannot keep up", UNNOTICED, SCRUBBING, Scope.PG, guards=False)
def scrubs_too_slow(scrubs: Scrubs, options: Options, osd_map: OsdMap) -> Iterator[Found | Unknown]:
    speeds = _speeds([pg for pgs in scrubs.by_osd.values() for pg in pgs])
    for osd, pgs in scrubs.by_osd.items():
        values = [options.of_osd(osd_map, osd, name) for name in NAMES]
        if None in values:
            yield Unknown("The OSDs' settings for scrubs are not known")
            return
        default, slots, *hours, first_day, last_day = (float(it or 0) for it in values)
        allowed = _share(hours[0], hours[1], 24) * _share(first_day, last_day, 7)

        def interval(pg: ScrubbedPg, default: float = default) -> float:
            pool = osd_map.pool_by_id.get(_pool(pg))
            return float((pool and pool.options.get("deep_scrub_interval")) or default)

        filled = [pg for pg in pgs if pg.stat_sum.num_bytes and interval(pg)]
        evidence = _by_duration(filled, speeds, interval, allowed * max(slots, 1))
        if evidence := evidence or _by_progress(filled, interval, scrubs.when):
            node = osd_map.osd_node_by_id.get(osd)
            yield Found(
                f"On osd.{osd}, {evidence}",
                "",
                f"class-{node.device_class if node else ''}",
                remedy=MORE_SCRUBS,
            )


@check(WARNING, "Many PGs are late for a deep scrub", UNNOTICED, SCRUBBING, Scope.PG, guards=False)
def scrubs_overdue(late: LateScrubs, osd_map: OsdMap, options: Options | None) -> Iterator[Found]:
    total = sum(pool.pg_num for pool in osd_map.pools)
    if late.pgs <= MANY_LATE * total:
        return
    evidence = f"Ceph reports {late.pgs} of {total} PGs as not deep-scrubbed in time"
    mismatch = mismatches(options).get(LATE_DEEP) if options else None
    if mismatch and mismatch.explains(late.pools, osd_map):
        yield Found(evidence, mismatch.advice.text)
    else:
        yield Found(evidence, "", remedy=MORE_SCRUBS)


def _pool(pg: ScrubbedPg) -> int:
    return int(pg.pgid.partition(".")[0])


def _share(begin: float, end: float, whole: int) -> float:
    return ((end - begin) % whole or whole) / whole


def _speeds(pgs: Sequence[ScrubbedPg]) -> dict[int, float]:
    """Bytes a second by pool, from the PGs whose last scrub was deep."""
    timed: dict[int, list[ScrubbedPg]] = defaultdict(list)
    for pg in pgs:
        if pg.last_scrub_stamp == pg.last_deep_scrub_stamp and pg.last_scrub_duration >= SHORTEST:
            timed[_pool(pg)] += [pg] if pg.stat_sum.num_bytes else []
    return {
        pool: sum(it.stat_sum.num_bytes for it in found)
        / sum(it.last_scrub_duration for it in found)
        for pool, found in timed.items()
        if len(found) >= 3
    }


def _by_duration(
    pgs: Sequence[ScrubbedPg], speeds: dict[int, float], interval: Interval, capacity: float
) -> str | None:
    """This is a lower bound: it leaves out the time that a PG waits for its other OSDs."""
    timed = [(pg, pg.stat_sum.num_bytes / speeds[_pool(pg)]) for pg in pgs if _pool(pg) in speeds]
    if sum(seconds / interval(pg) for pg, seconds in timed) <= capacity:
        return None
    days = sum(seconds for _, seconds in timed) / capacity / DAY
    return (
        f"one deep scrub of its PGs takes at least {days:.1f} days at the measured speed, and the "
        f"interval is {min(interval(pg) for pg, _ in timed) / DAY:.1f} days"
    )


def _by_progress(pgs: Sequence[ScrubbedPg], interval: Interval, now: datetime) -> str | None:
    """A low rate alone means nothing, because Ceph scrubs only what is due."""
    ages = [
        (pg, (now - datetime.fromisoformat(pg.last_deep_scrub_stamp)).total_seconds()) for pg in pgs
    ]
    total = sum(pg.stat_sum.num_bytes for pg in pgs)
    overdue = sum(pg.stat_sum.num_bytes for pg, age in ages if age > OVERDUE * interval(pg))
    if overdue <= total / 10:
        return None
    recent = sum(pg.stat_sum.num_bytes for pg, age in ages if age <= interval(pg))
    return (
        f"only {recent / total:.0%} of the data had a deep scrub within the interval, and "
        f"{overdue / total:.0%} is long overdue"
    )
