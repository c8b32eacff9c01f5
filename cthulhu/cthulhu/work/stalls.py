"""Stalls: for how long work has made no progress, as the alert rules need it."""

from __future__ import annotations

import time
from typing import NamedTuple

from .register import Register

RESTORE = "restore"
"""The name in alerts of the pause after a restore."""


class Stall(NamedTuple):
    minutes: float
    why: str


class Stalls:
    """Its clocks begin again when cthulhu starts."""

    def __init__(self, register: Register) -> None:
        self._register = register
        self._seen_at: dict[str, dict[tuple[str, object], float]] = {}
        """By fsid, and then by the id and the progress of the work."""

    def of(self, fsid: str) -> dict[str, Stall]:
        now = time.time()
        pause = self._register.pauses.of(fsid)
        if pause and pause.after_restore:
            return {RESTORE: Stall((now - pause.created_at) / 60, str(pause))}
        before = self._seen_at.pop(fsid, {})
        seen_at: dict[tuple[str, object], float] = {}
        found = {}
        for work in self._register.of(fsid):
            if work.progress is not None:
                key = work.id, work.progress
                seen_at[key] = before.get(key, now)
                minutes = round(max(0.0, now - seen_at[key] - work.step_seconds) / 60, 2)
                found[work.id] = Stall(minutes, f"{work.headline}: {work.status}")
        if seen_at:
            self._seen_at[fsid] = seen_at
        return found
