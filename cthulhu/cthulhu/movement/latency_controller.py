"""LatencyController: the rule by which a limit on backfills follows a latency."""

from __future__ import annotations

import math

import msgspec

RAISE_AFTER = 20.0
"""A limit rises after it has been in use for this many seconds without a high latency."""


class LatencyController(msgspec.Struct, array_like=True):
    """The automatic pace has one for each OSD, and `max_latency_ms` has one for the cluster."""

    limit: int = 1
    changed_at: float = -math.inf

    def follow(self, is_high: bool, backfills: int, now: float) -> None:
        """Adjust the limit to one measurement, during which this many backfills ran."""
        if is_high:
            self.limit = max(1, min(self.limit, backfills) // 2)
        elif backfills < self.limit:
            # The latency says nothing about the part of a limit that is not used
            self.limit = backfills + 1
        elif now - self.changed_at >= RAISE_AFTER:
            self.limit += 1 + self.limit // 4
        else:
            return
        self.changed_at = now
