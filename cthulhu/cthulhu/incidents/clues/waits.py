"""Follows slow writes from their primaries to the replica that they have in common."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from ..case import LEAD, Case, Clue, Note, Subject, names_of, osds_in
from ..latency import text_of

LEAST_OPS, NEARLY_ALL, FAR_FEWER = 5, 0.9, 0.7
RECENT = 30.0
"""Seconds since the end of an operation."""
SUSTAINED = 15.0
"""Seconds that the waits in a queue must span. Peering, or a pause of the host, gives one burst."""


class Wait(NamedTuple):
    primary: int
    replicas: frozenset[int]
    """Ceph does not record which of them answered late."""
    seconds: float


def _waits(case: Case) -> list[Wait]:
    return [
        Wait(osd, frozenset(op.replicas), op.seconds)
        for osd, evidence in case.now.osds.items()
        for op in evidence.ops
        if op.waits_for == "replicas" and op.replicas and op.age - op.seconds <= RECENT
        if op.in_flight or case.now.when - op.age >= case.opened_at - LEAD
    ]


def _reason(waits: list[Wait], osds: Iterable[int], what: str) -> str | None:
    members = set(osds)
    found = [it for it in waits if it.replicas & members]
    if len(found) < max(LEAST_OPS, NEARLY_ALL * len(waits)):
        return None
    primaries, longest = {it.primary for it in found}, max(it.seconds for it in found)
    return (
        f"{len(found)} of {len(waits)} slow writes that wait for a replica have one on {what}. "
        f"They come from {names_of(primaries)}, and take up to {text_of(longest)}"
    )


def support(case: Case, accused: Iterable[Subject]) -> Iterator[Clue]:
    waits = _waits(case)
    for subject in accused:
        if subject.osds and (reason := _reason(waits, subject.osds, names_of(subject.osds))):
            yield Clue(subject, 10, reason, accuses=False)


def clues(case: Case, explained: set[int]) -> Iterator[Clue | Note]:
    """For an OSD that holds up others, although neither its disk nor its link is known to be slow."""
    waits = [it for it in _waits(case) if it.seconds >= 1]
    (osd, count), (_, second) = [
        *Counter(osd for it in waits for osd in it.replicas).most_common(2),
        *[(-1, 0)] * 2,
    ][:2]
    reason = _reason(waits, [osd], f"osd.{osd}")
    is_busy = osd in case.now.working
    if reason and second <= FAR_FEWER * count and osd not in explained and not is_busy:
        yield Clue(case.osd(osd), 55, reason)
    queues = _queues(case)
    if is_widespread(case):
        yield Note("queues", "Operations wait in the queues of OSDs on many hosts.")
    else:
        for osd in queues.keys() - explained:
            text = f"Operations wait up to {text_of(queues[osd])} in the queue of osd.{osd}"
            yield Clue(case.osd(osd), 45, text)
    osds = osds_in(case.now.checks.get("SLOW_OPS", []))
    if len(osds) == 1 and osds[0] not in explained:
        yield Clue(case.osd(osds[0]), 20, f"Only osd.{osds[0]} reports slow operations")
    silent = set(case.now.silent) & set(case.before.silent if case.before else ())
    for osd in silent - explained - set(case.now.down) if len(silent) <= 3 else ():
        yield Clue(case.osd(osd), 25, f"osd.{osd} is up, but has twice not answered Calamari")


def _queues(case: Case) -> dict[int, float]:
    """The longest wait of each OSD that is slow to begin operations, without background work."""
    found = {}
    for osd, evidence in case.now.osds.items():
        ops = (it for it in evidence.ops if it.age - it.seconds <= RECENT)
        queued = [it for it in ops if it.waits_for == "queue" and it.seconds >= 1]
        if len(queued) < LEAST_OPS or osd in case.now.working:
            continue
        if max(it.age for it in queued) - min(it.age - it.seconds for it in queued) >= SUSTAINED:
            found[osd] = max(it.seconds for it in queued)
    return found


def is_widespread(case: Case) -> bool:
    return len({*map(case.layout.host_of, _queues(case))}) >= 3
