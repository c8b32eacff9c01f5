"""Symptoms: what is wrong in one round, without saying why."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator
from enum import StrEnum, auto
from typing import NamedTuple

from ..cluster.client_io import Service, service_of
from ..work.objects import Objects
from ..work.planned import PlannedWork, work_behind
from . import counters, heartbeats, operations
from .case import LEAD, Case
from .evidence import Round
from .operations import LEAST_OPS

STALLED = 5.0
SLOW_COMMIT, OWN_FACTOR = 0.05, 8
SLOW_QUEUE, SLOW_READ = 0.1, 0.2
BESIDE_THE_WORST = 20
"""An OSD that is so many times faster than the slowest one is not what the clients wait for."""
FLAPPING = 900.0
"""Seconds in which an earlier outage of the same OSD counts."""
_STOPPED = re.compile(r"^osd\.(\d+) marked itself down")
_STILL_RUNNING = re.compile(r"marked osd\.(\d+) down, but it is still running")


class Kind(StrEnum):
    SLOW = auto()
    """Operations take longer than usual, wherever they wait."""
    COMMITS = auto()
    QUEUE = auto()
    AWAITED = auto()
    HEARTBEATS = auto()
    SILENT = auto()
    DOWN = auto()
    STOPPED = auto()
    ERRORS = auto()
    """These eight are about an OSD."""
    PACKETS = auto()
    """Of a host."""
    INACTIVE = auto()
    """Of a pool."""
    BLOCKED = auto()
    """With one of the other causes of blocked I/O."""
    SERVICE = auto()
    """Of a monitor, a manager or an MDS."""
    REQUESTS = auto()
    """Those of CephFS are slow."""


class Symptom(NamedTuple):
    kind: Kind
    of: int | str = ""


SLOW = Symptom(Kind.SLOW)
OF_AN_OSD = Kind.COMMITS, Kind.QUEUE, Kind.AWAITED, Kind.HEARTBEATS, Kind.SILENT, Kind.DOWN
SPREADING = Kind.SLOW, Kind.QUEUE, Kind.AWAITED, Kind.REQUESTS
"""Trouble in one place brings these about in any other, because operations wait for each other."""


class Outages(NamedTuple):
    failures: dict[int, int]
    """How often each OSD has failed."""
    stopped: set[int]
    """The OSDs that were stopped in an orderly way, or that went down with a host under work."""
    unplanned: set[int]
    """Those of them that no work explains."""
    planned: list[PlannedWork]
    """The work that explains the others."""


class Symptoms:
    def __init__(self, case: Case) -> None:
        now, before = case.now, case.before
        self.failures, self.stopped, self.unplanned, self.planned = _outages(case)
        commits = _slow_commits(case)
        self.reads = {osd: it for osd, it in _slow_reads(case).items() if it > commits.get(osd, 0)}
        self.commits = _worst(commits | self.reads, BESIDE_THE_WORST)
        self.queues = _worst(_queues(case), 3)
        """These three are seconds by OSD. Slow reads count as slow commits: both wait for a device."""
        self.waits = operations.waits_for_replicas(case)
        self.heartbeats = heartbeats.slow_ones(case)
        self.running = {int(it[1]) for _, it in case.logged(_STILL_RUNNING)} - {*now.processes}
        self.running |= now.osds.keys()
        """The OSDs that are known to run and answer, whatever the map says."""
        stayed_down = {*now.down} & {*before.down} & before.osds.keys() if before else set()
        self.not_joining = stayed_down & now.osds.keys()
        """The OSDs that have answered in two rounds, and are still down."""
        silent = set(now.silent) & set(before.silent if before else ()) - set(now.down)
        inactive = _inactive(now) & _inactive(before) if before else set()
        blocked = {*now.blocked.get("inactive", ()), *now.blocked.get("unfound", ())}
        pools = case.layout.osd_map.pools
        found: dict[Kind, Iterable[int | str]] = {
            Kind.COMMITS: self.commits,
            Kind.QUEUE: self.queues,
            Kind.AWAITED: _awaited(self.waits),
            Kind.HEARTBEATS: [osd for it in self.heartbeats for osd in it.osds],
            Kind.SILENT: silent,
            Kind.DOWN: self.failures,
            Kind.STOPPED: self.stopped & {*now.down},
            Kind.INACTIVE: [it.name for it in pools if it.id in inactive or it.name in blocked],
        }
        self.present = {Symptom(kind, it) for kind, each in found.items() for it in each}
        if now.oldest or self.commits or self.queues or "SLOW_OPS" in now.checks:
            self.present.add(SLOW)
        if now.checks.keys() & {"MDS_SLOW_REQUEST", "MDS_SLOW_METADATA_IO"}:
            self.present.add(Symptom(Kind.REQUESTS))

    def of(self, *kinds: Kind, on: Collection[int | str] | None = None) -> set[Symptom]:
        return {it for it in self.present if it.kind in kinds and (on is None or it.of in on)}

    def osds(self, *kinds: Kind) -> set[int]:
        return {it.of for it in self.of(*kinds) if isinstance(it.of, int)}


def _worst(seconds: dict[int, float], factor: float) -> dict[int, float]:
    least = min(1.0, max(seconds.values(), default=0) / factor)
    return {osd: it for osd, it in seconds.items() if it >= least}


def _slow_commits(case: Case) -> dict[int, float]:
    """They count even if all OSDs are slow, so that none stands out among its peers."""
    found = {
        osd: it.recent
        for osd, it in case.now.latency.items()
        if it.is_slow or (it.usual and it.recent >= max(SLOW_COMMIT, OWN_FACTOR * it.usual))
        if osd not in case.now.down
        # The manager's figure is some samples old
        if not 0 < counters.mean(case, osd, "commit") < it.recent / 10
    }
    for osd, op in operations.recent(case):
        if op.in_flight and op.waits_for == "disk" and op.seconds >= STALLED:
            found[osd] = max(op.seconds, found.get(osd, 0))
    return {osd: it for osd, it in found.items() if osd in case.layout.places}


def _slow_reads(case: Case) -> dict[int, float]:
    reading = (osd for osd in case.now.osds if counters.grown(case, osd, "read")[0] >= LEAST_OPS)
    means = {osd: counters.mean(case, osd, "read") for osd in reading if osd in case.layout.places}
    return {osd: seconds for osd, seconds in means.items() if seconds >= SLOW_READ}


def _queues(case: Case) -> dict[int, float]:
    """Peering, or a pause of the host, gives one burst of waits, which does not count."""
    waits = defaultdict[int, list[tuple[float, float]]](list)
    for osd, op in operations.recent(case):
        if op.waits_for == "queue":
            waits[osd].append((op.age, op.seconds))
    found = {}
    for osd, ops in waits.items():
        span = max(age for age, _ in ops) - min(age - seconds for age, seconds in ops)
        if len(ops) >= LEAST_OPS and span >= 10:
            found[osd] = sorted(seconds for _, seconds in ops)[len(ops) // 2]
    for osd in case.now.osds:
        if counters.grown(case, osd, "dequeued")[0] >= LEAST_OPS:
            found[osd] = max(found.get(osd, 0), counters.mean(case, osd, "dequeued"))
    return {osd: it for osd, it in found.items() if it >= SLOW_QUEUE and osd in case.layout.places}


def _awaited(waits: list[operations.Wait]) -> Iterator[int]:
    """Waits within one PG do not tell which of its replicas is slow."""
    counts = Counter(osd for it in waits for osd in it.replicas).most_common(2)
    (osd, count), (_, second), *_ = *counts, (-1, 0), (-1, 0)
    if count >= max(LEAST_OPS, 0.9 * len(waits)) and second <= 0.7 * count:
        yield osd


def _inactive(found: Round) -> set[int]:
    waiting = Service.INACTIVE, Service.CHANGING
    return {
        pool
        for pool, states in found.pgs.items()
        if any(service_of(it) in waiting for it in states)
    }


def _outages(case: Case) -> Outages:
    """An OSD that is up again counts for LEAD more seconds, because it may be flapping."""
    stops = [(int(it[1]), when) for when, it in case.logged(_STOPPED, FLAPPING)]
    counts, failed, stopped = Counter[int](), set[int](), set[int]()
    unplanned, planned = set[int](), list[PlannedWork]()
    downs = [it for it in case.changes if (it.kind, it.field, it.after) == ("osd", "up", "false")]
    last_down = {change.name: change.when for change in downs}
    for it in downs:
        osd = int(it.name.removeprefix("osd."))
        is_recent = it.when >= case.opened_at - LEAD / 2 and osd in case.layout.places
        is_orderly = any(osd == each and abs(it.when - when) < LEAD / 2 for each, when in stops)
        is_still_down = osd in case.now.down and it.when == last_down[it.name]
        still_down_at = case.now.when if is_still_down else None
        objects = Objects.of(daemons=[it.name])
        work = work_behind(
            case.work, objects, it.when, is_orderly=is_orderly, still_at=still_down_at
        )
        if work and is_recent:
            stopped.add(osd)
            planned.append(work)
        elif is_orderly and is_recent:
            stopped.add(osd)
            unplanned.add(osd)
        elif work or is_orderly:
            continue
        elif it.when >= case.opened_at - FLAPPING:
            counts[osd] += 1
            if is_recent and (osd in case.now.down or case.now.when - it.when <= LEAD):
                failed.add(osd)
    failed |= stopped & case.logged_failures.keys()  # these do not start again
    failures = {osd: max(1, counts[osd]) for osd in failed}
    return Outages(failures, stopped - failed, unplanned - failed, planned)
