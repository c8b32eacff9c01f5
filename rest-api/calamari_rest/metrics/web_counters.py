"""Counts the HTTP requests of all worker processes in shared memory.

gunicorn's master calls `share` before it forks. Each worker counts in its own slot, and any of them
reports the sum. Without a master (tests, `runserver`) there is one slot. The master imports this
module, so it must not import Django.
"""

from __future__ import annotations

import mmap
from itertools import accumulate
from typing import Final

METHODS: Final = ("GET", "POST", "PATCH", "DELETE", "other")
CLASSES: Final = ("2xx", "3xx", "4xx", "5xx")
BUCKETS: Final = (0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0)
"""Upper bounds in seconds."""
SLOTS: Final = 64
_TABLE: Final = len(METHODS) * len(CLASSES)
_SUM: Final = _TABLE + len(BUCKETS) + 1
_WIDTH: Final = _SUM + 1
_BYTES: Final = 8


class WebCounters:
    """One row per slot: requests by method and status class, then the duration buckets (not
    cumulative; the last is the overflow), then the total seconds."""

    def __init__(self) -> None:
        self._cells = memoryview(bytearray(_WIDTH * _BYTES)).cast("d")
        self._slots = 1
        self._offset = 0

    def share(self) -> None:
        self._cells = memoryview(mmap.mmap(-1, SLOTS * _WIDTH * _BYTES)).cast("d")
        self._slots = SLOTS

    def take_slot(self, number: int) -> None:
        """`number` is the worker's: those of running workers are less than SLOTS apart."""
        self._offset = number % self._slots * _WIDTH

    def count(self, method: str | None, status: int, seconds: float) -> None:
        row = METHODS.index(method) if method in METHODS else len(METHODS) - 1
        column = min(max(status // 100, 2), 5) - 2
        self._cells[self._offset + row * len(CLASSES) + column] += 1
        place = next((i for i, bound in enumerate(BUCKETS) if seconds <= bound), len(BUCKETS))
        self._cells[self._offset + _TABLE + place] += 1
        self._cells[self._offset + _SUM] += seconds

    def requests(self) -> dict[tuple[str, str], float]:
        """By method and class of status, of all workers."""
        return {
            (method, status): self._total(row * len(CLASSES) + column)
            for row, method in enumerate(METHODS)
            for column, status in enumerate(CLASSES)
        }

    def durations(self) -> tuple[list[float], float]:
        """How many took at most each of BUCKETS, then all; and the sum of their seconds."""
        counts = accumulate(self._total(cell) for cell in range(_TABLE, _SUM))
        return list(counts), self._total(_SUM)

    def _total(self, cell: int) -> float:
        return sum(self._cells[slot * _WIDTH + cell] for slot in range(self._slots))


counters: Final = WebCounters()
