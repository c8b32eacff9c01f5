"""The rules by which the number of backfills, and their share of an OSD, follow a latency."""

from __future__ import annotations

import math

import msgspec

RAISE_AFTER = 20.0
"""A limit rises after it has been in use for this many seconds without a high latency."""
LONGEST_RAISE_AFTER = 320.0
LEAST_PERCENT, MOST_PERCENT, UNLIMITED = 13, 60, 100
"""At the least share, a drain takes up to four times as long as without a limit. mClock's own profiles
set limits from 70 % on."""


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
            self.limit = _raised(self.limit)
        else:
            return
        self.changed_at = now


class ShareController(msgspec.Struct, array_like=True):
    """A movement that spares the clients has one for each OSD. Each fall delays the next rises, so
    that a share which has been found is seldom written again."""

    percent: int = LEAST_PERCENT
    calm_since: float = 0.0
    fell_at: float = -math.inf
    raise_after: float = RAISE_AFTER

    def follow(self, is_high: bool, is_used: bool, now: float) -> None:
        """Adjust the share to the mean latency. `is_used` says that a backfill runs at this share."""
        if is_high:
            self.calm_since = now
            # The mean takes about that long to show the effect of the last fall
            if self.percent > LEAST_PERCENT and now - self.fell_at >= RAISE_AFTER:
                self.percent = max(LEAST_PERCENT, self.percent // 2)
                self.fell_at = now
                self.raise_after = min(LONGEST_RAISE_AFTER, 2 * self.raise_after)
        elif is_used and now - self.calm_since >= self.raise_after:
            raised = _raised(self.percent)
            self.percent = raised if raised <= MOST_PERCENT else UNLIMITED
            self.calm_since = now


def _raised(limit: int) -> int:
    return limit + 1 + limit // 4
