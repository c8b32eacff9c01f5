"""What a cluster's steps wait for: why, since when, and when each wait last made progress.

Each subject (`Wait.about`) has one clock, which runs while the subject waits or has a running step.
Progress is a step of the subject that succeeds, or a `Wait.left` that falls. A new reason is not
progress, since the error of a step that keeps failing may differ each time.
"""

from __future__ import annotations

import json
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from ..base.clock import from_epoch, iso
from ..work.stalls import Stall
from .steps.step import Wait

ANNOTATION = "waits"
"""Holds the clocks, so that a restart neither resets an age nor resolves an alert."""
STORED_AFTER = 60.0
"""Seconds: most waits are shorter, and cause no write."""
GAP = 120.0
"""Seconds for which a clock outlasts its wait, which a restart or a lost contact may hide."""
CLUSTER = "cluster"
"""The name in alerts of the empty subject."""


@dataclass
class _Clock:
    """Epoch seconds."""

    since: float
    progressed: float
    seen: float
    left: int | None = None
    is_excused: bool = False


class Waiting(NamedTuple):
    """The waits of some subjects. `since` is that of the oldest."""

    reasons: list[str]
    since: str | None

    @property
    def why(self) -> str:
        return "; ".join(self.reasons)


class Waits:
    def __init__(self, stored: str | None = None) -> None:
        self.current: list[Wait] = []
        self._running: Mapping[str, str] = {}
        self._clocks = {
            about: _Clock(since, progressed, time.time())
            for about, (since, progressed) in json.loads(stored or "{}").items()
        }

    def update(self, waits: Sequence[Wait], running: Mapping[str, str]) -> bool:
        """Take the outcome of a pass; `running` has the status of each subject's step. Returns
        whether the waits have changed."""
        now, before = time.time(), self.current
        self.current, self._running = list(waits), running
        self._clocks = {about: it for about, it in self._clocks.items() if now - it.seen < GAP}
        for about, own in self._by_subject().items():
            clock = self._clocks.setdefault(about, _Clock(now, now, now))
            left = max((wait.left for wait in own if wait.left is not None), default=None)
            was_excused = clock.is_excused
            clock.is_excused = about not in running and all(it.intended or it.queued for it in own)
            has_fallen = left is not None and clock.left is not None and left < clock.left
            if has_fallen or (was_excused and not clock.is_excused):
                clock.progressed = now
            clock.seen, clock.left = now, left
        return self.current != before

    def on_success(self, about: str) -> None:
        """A step of this subject has succeeded. Unless it also waits, its next wait is a new one."""
        if all(wait.about != about for wait in self.current):
            self._clocks.pop(about, None)
        elif about in self._clocks:
            self._clocks[about].progressed = time.time()

    def discard(self, about: str) -> None:
        """Drop this subject's waits until the next pass, because their reason has ended."""
        self.current = [wait for wait in self.current if wait.about != about]

    def of(self, *subjects: str, queued: bool = False) -> Waiting:
        """`queued`: also the steps that only wait for their turn on a host."""
        wanted = set(subjects)
        found = [it for it in self.current if it.about in wanted and (queued or not it.queued)]
        since = min((self._clocks[wait.about].since for wait in found), default=None)
        reasons = list(dict.fromkeys(wait.why for wait in found))
        return Waiting(reasons, None if since is None else iso(from_epoch(since)))

    def times(self, about: str) -> tuple[str, str]:
        """When the subject began to wait, and when it last made progress."""
        clock = self._clocks[about]
        return iso(from_epoch(clock.since)), iso(from_epoch(clock.progressed))

    def stalls(self) -> dict[str, Stall | None]:
        """For how long each subject has made no progress; None: it is not known if it waits."""
        now, subjects = time.time(), self._by_subject()
        found: dict[str, Stall | None] = {}
        for about, clock in self._clocks.items():
            minutes = 0.0 if clock.is_excused else round(max(0.0, now - clock.progressed) / 60, 2)
            reasons = [wait.why for wait in subjects.get(about, ()) if not wait.queued]
            why = reasons[0] if reasons else self._running.get(about, "")
            found[about or CLUSTER] = Stall(minutes, why) if about in subjects else None
        return found

    def stored(self) -> str | None:
        old = {
            about: [clock.since, clock.progressed]
            for about, clock in self._clocks.items()
            if clock.seen - clock.since >= STORED_AFTER
        }
        return json.dumps(old, sort_keys=True) if old else None

    def _by_subject(self) -> dict[str, list[Wait]]:
        found: dict[str, list[Wait]] = {about: [] for about in self._running}
        for wait in self.current:
            found.setdefault(wait.about, []).append(wait)
        return found
