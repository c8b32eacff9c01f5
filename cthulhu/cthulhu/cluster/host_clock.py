"""The clock offset of a host, estimated from the timestamps of its messages."""

from __future__ import annotations


class HostClock:
    """Delays make a clock look slow, so the largest offset of the last `memory` seconds counts."""

    def __init__(self, memory: float) -> None:
        self.ahead: float | None = None
        """Lower bound of the seconds by which it is ahead of ours; None if unknown."""
        self._memory = memory
        self._at = 0.0

    def observe(self, sent_at: float, now: float, at: float) -> None:
        """`sent_at` (its clock) and `now` (ours) are epoch seconds, `at` is monotonic."""
        ahead = sent_at - now
        if self.ahead is None or ahead >= self.ahead or at - self._at >= self._memory:
            self.ahead, self._at = ahead, at
