"""Tracker: gives problems their duration, so that one which comes and goes stays one problem."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from msgspec.structs import replace

from ..base.timers import scaled
from ..events.event import Severity
from ..monitoring.notifications.problem import Problem

SETTLE_SECONDS = max(scaled(20.0), 8.0)
"""PGs peer after each change, and Ceph reports the daemons of a dead host one by one."""
HOLD_SECONDS = max(scaled(120.0), 15.0)
FLAPPING_HOLD_SECONDS = max(scaled(300.0), 30.0)
AFTERMATH_SECONDS = 1800.0
"""For this long after work, the recovery that it has caused still counts as planned."""
LONGEST_STEP_SECONDS = 10.0
"""A longer time between two looks was not observed."""


@dataclass
class _Tracked:
    problem: Problem
    seen_at: float
    seconds: float = 0.0
    """For how long it was seen, in all."""
    unplanned_seconds: float = 0.0
    returns: int = 0
    planned: str | None = None
    planned_at: float = 0.0

    @property
    def settle_seconds(self) -> float:
        own = self.problem.settle_seconds
        return SETTLE_SECONDS if own is None else own


class Tracker:
    """Each problem passes through these states. Times are monotonic seconds.

        pending     it is seen, but not for SETTLE_SECONDS in all; nobody is told
        present     it is open, and seen
        absent      it is open, and not seen. If it is seen again, it is present
        ended       it was absent for HOLD_SECONDS, or for longer if it has returned before

    While its cluster is out of contact, a problem stays as it is.
    """

    def __init__(self) -> None:
        self._tracked: list[_Tracked] = []
        self._looked_at: float | None = None

    def update(
        self,
        found: Sequence[Problem],
        is_known: Callable[[Problem], bool],
        now: float,
        epoch: float,
    ) -> None:
        """`epoch` is the present time on the clock of `Problem.since`."""
        step = 0.0 if self._looked_at is None else min(now - self._looked_at, LONGEST_STEP_SECONDS)
        self._looked_at = now
        former, self._tracked = self._tracked, []
        for problem, entry in _pairs(found, former):
            self._tracked.append(
                _seen(entry, problem, step, now) if entry else _new(problem, now, epoch)
            )
        for entry in former:
            if _stays(entry, is_known(entry.problem), now):
                self._tracked.append(entry)

    def open(self) -> list[Problem]:
        """Return those that have lasted, the worst first."""
        problems = [it.problem for it in self._tracked if it.seconds >= it.settle_seconds]
        return sorted(problems, key=lambda it: (bool(it.planned), it.severity, it.since, it.key))

    def with_history(self, fsid: str, found: Sequence[Problem]) -> list[Problem]:
        """Return what was `found` in a cluster just now, with the ids and beginnings of earlier looks.

        The open problems that are absent, or whose state is not known, follow.
        """
        former = [entry for entry in self._tracked if entry.problem.fsid == fsid]
        problems = []
        for problem, entry in _pairs(found, former):
            if entry is None:
                problems.append(problem)
                continue
            known = entry.problem
            planned = problem.planned or (known.planned if _is_aftermath(problem) else None)
            problems.append(replace(problem, name=known.name, since=known.since, planned=planned))
        lasted = [entry.problem for entry in former if entry.seconds >= entry.settle_seconds]
        return [*problems, *(it for it in lasted if not it.is_present or not it.is_known)]

    def may_continue(self, former: Problem) -> bool:
        return any(entry.problem.continues(former) for entry in self._tracked)


def _pairs(
    found: Sequence[Problem], former: list[_Tracked]
) -> list[tuple[Problem, _Tracked | None]]:
    """Pair each problem with the entry that it continues, and remove those entries from `former`."""
    pairs = []
    taken: set[int] = set()
    # A problem keeps its own entry, even if another one could continue that too
    names = {problem.key for problem in found}
    for problem in found:
        earlier = [entry for entry in former if problem.continues(entry.problem)]
        own = [entry for entry in earlier if entry.problem.key == problem.key]
        free = [it for it in earlier if id(it) not in taken and it.problem.key not in names]
        entry = next(iter(own or sorted(free, key=lambda it: it.problem.since)), None)
        taken |= {id(it) for it in (*own, *free)}
        pairs.append((problem, entry))
    former[:] = [entry for entry in former if id(entry) not in taken]
    return pairs


def _is_aftermath(problem: Problem) -> bool:
    """Return whether it can be the recovery after planned work."""
    return problem.topic == "service" and problem.severity > Severity.ERROR


def _new(found: Problem, now: float, epoch: float) -> _Tracked:
    """What Ceph has shown since before a restart needs only one more look."""
    has_lasted = found.settle_seconds is None and epoch - found.since > SETTLE_SECONDS
    seconds = SETTLE_SECONDS - 0.1 if has_lasted else 0.0
    return _Tracked(found, now, seconds, planned=found.planned, planned_at=now)


def _seen(entry: _Tracked, found: Problem, step: float, now: float) -> _Tracked:
    former = entry.problem
    entry.returns += not former.is_present
    entry.seconds += step
    entry.seen_at = now
    planned = found.planned
    if planned:
        entry.planned, entry.planned_at, entry.unplanned_seconds = planned, now, 0.0
    elif _is_aftermath(found) and entry.planned and now - entry.planned_at < AFTERMATH_SECONDS:
        planned = entry.planned
    else:
        entry.unplanned_seconds += step
        # Ceph's health follows the end of work by some seconds
        is_settled = entry.unplanned_seconds >= entry.settle_seconds
        planned = entry.planned = None if is_settled else entry.planned
    is_open = entry.seconds > entry.settle_seconds and not planned and not former.planned
    is_open &= found.topic == former.topic
    entry.problem = replace(
        found,
        name=former.name,
        since=min(former.since, found.since),
        severity=min(former.severity, found.severity) if is_open else found.severity,
        effects=found.effects | former.effects,
        planned=planned,
    )
    if former.topic == "outage" and found.topic != "outage":  # the daemons may fail again
        entry.problem.effects |= former.subjects
    return entry


def _stays(entry: _Tracked, is_known: bool, now: float) -> bool:
    if not is_known:
        entry.seen_at = now
        entry.problem = replace(entry.problem, is_known=False)
        return True
    entry.problem = replace(entry.problem, is_known=True, is_present=False)
    return now - entry.seen_at < (FLAPPING_HOLD_SECONDS if entry.returns else HOLD_SECONDS)
