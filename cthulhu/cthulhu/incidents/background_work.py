"""BackgroundWork: which OSDs have lately recovered, backfilled, scrubbed or trimmed snapshots."""

from __future__ import annotations

import re
from collections.abc import Iterable
from math import inf

from ..cluster.maps import PgSummary

LATELY = 60.0
"""Seconds. Latencies and finished operations are still reported after the work has ended."""
_WORKING = re.compile(r"backfilling|recovering|scrubbing|snaptrim\b")
"""A PG that waits for its turn, or is stuck, causes no work."""


class BackgroundWork:
    def __init__(self) -> None:
        self._summary: PgSummary | None = None
        self._seen: dict[int, float] = {}
        self._backfilled = -inf

    def observe(self, when: float, summary: PgSummary) -> None:
        """A state has lasted until the summary that no longer has it."""
        if self._summary is not None and summary is not self._summary:
            self._note(when, self._summary)
        self._summary = summary

    def among(self, osds: Iterable[int], now: float) -> list[int]:
        """The summary counts a PG for its acting OSDs, so any OSD can be a target of backfill."""
        if self._summary is not None:
            self._note(now, self._summary)
        return sorted(
            osd for osd in osds if now - max(self._backfilled, self._seen.get(osd, -inf)) <= LATELY
        )

    def _note(self, when: float, summary: PgSummary) -> None:
        states = {it for it in summary.all if _WORKING.search(it)}
        if any("backfilling" in it for it in states):
            self._backfilled = when
        elif states:
            working = (osd for osd, its in summary.by_osd.items() if not states.isdisjoint(its))
            self._seen |= dict.fromkeys(map(int, working), when)
