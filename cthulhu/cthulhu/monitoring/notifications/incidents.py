"""Which queued events to send, and when: one message covers a whole incident. Events with the same
`matter` (an OSD that goes down and up, a flapping health check) cancel out if the state did not
last long enough."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Final

from ...persistence.notifications import RECOVERY, WARNING, Mark, Target

QUIET: Final = 5.0
"""Seconds without an event that end a burst."""
MAX_DELAY: Final = 30.0
"""Seconds after which a message is sent although the burst continues; `lasting` adds to it."""
PEERING: Final = 20.0
"""Minimum duration of a health check: any pool or OSD change raises some while PGs peer."""


def remaining(marks: Sequence[Mark], target: Target) -> list[Mark]:
    """The events that were not cancelled out, in order."""
    found: dict[int, Mark] = {}
    by_matter: dict[tuple[str | None, str], list[Mark]] = {}
    for mark in marks:
        found[mark.id] = mark
        if mark.matter is None:
            continue
        key = (mark.fsid, mark.matter)
        cancelled = [
            each
            for each in _opposite(mark, by_matter)
            if _seconds(each.when, mark.when) < lasting(each, target)
        ]
        for each in cancelled:
            del found[each.id]
            by_matter[each.fsid, each.matter or ""].remove(each)
        # If only an escalation cancels out, keep the recovery: the original problem was sent.
        if any(each.matter == mark.matter or target.severity < WARNING for each in cancelled):
            del found[mark.id]
        else:
            by_matter.setdefault(key, []).append(mark)
    return list(found.values())


def delay(marks: Sequence[Mark], target: Target, moment: datetime) -> float:
    """Seconds until sending: when every event has lasted, or the first one long enough."""
    left = [max(QUIET, lasting(mark, target)) - _seconds(mark.when, moment) for mark in marks]
    return min(max(left), min(left) + MAX_DELAY - QUIET)


def lasting(mark: Mark, target: Target) -> float:
    """Seconds that the state must last to be sent."""
    is_health = mark.matter is not None and mark.matter.startswith("health")
    return max(target.lasting, PEERING if is_health else 0.0)


def _opposite(mark: Mark, known: dict[tuple[str | None, str], list[Mark]]) -> list[Mark]:
    """The events that `mark` could cancel. The end of `health.X` also ends `health.X.worse`."""
    if mark.severity != RECOVERY:
        before = known.get((mark.fsid, mark.matter or ""), [])[-1:]
        return [
            each
            for each in before
            if each.severity == RECOVERY and mark.severity >= (each.ends or WARNING)
        ]
    begun = [
        each for each in known.get((mark.fsid, mark.matter or ""), []) if each.severity != RECOVERY
    ]
    return begun + known.get((mark.fsid, f"{mark.matter}.worse"), [])


def _seconds(begin: datetime, end: datetime) -> float:
    # Events lie in the future if the clock was set back.
    return abs((end - begin).total_seconds())
