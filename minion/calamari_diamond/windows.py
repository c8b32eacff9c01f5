"""When to collect: once per interval, at an offset that differs by host."""

from __future__ import annotations

import zlib

# Hosts spread over this part of an interval, so that they do not all send at the same moment
SPREAD = 0.3


class Windows:
    """Intervals of `length` seconds, counted from the epoch like whisper's."""

    def __init__(self, length: float, host: str) -> None:
        self.length = length
        self.offset = zlib.crc32(host.encode()) % 1000 / 1000 * SPREAD * length

    def next(self, now: float) -> tuple[int, float]:
        """The next interval's timestamp, and when to collect for it (epoch seconds)."""
        number = int((now - self.offset) // self.length) + 1
        return int(number * self.length), number * self.length + self.offset
