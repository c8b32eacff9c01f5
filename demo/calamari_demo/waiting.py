"""Timeouts that restart on progress, so that a busy machine is not mistaken for a stuck one."""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from pathlib import Path

from calamari_demo import processes


class StallDetector:
    """Progress is a new status, or CPU use: `cpu_seconds` is that of the awaited processes."""

    def __init__(
        self,
        cpu_seconds: Callable[[], float] = lambda: 0.0,
        monotonic: Callable[[], float] = time.monotonic,
    ) -> None:
        self._cpu_seconds = cpu_seconds
        self._monotonic = monotonic
        self._known: set[str] = set()
        self._since = monotonic()
        self._used = cpu_seconds()

    def stalled(self, limit: float, seen: str) -> bool:
        """Whether there was no progress for `limit` seconds. A status `seen` before is none."""
        now = self._monotonic()
        if seen not in self._known:
            self._known.add(seen)
            self._since, self._used = now, self._cpu_seconds()
        elif now - self._since >= limit:
            used = self._cpu_seconds()
            if used - self._used < processes.ALIVE * (now - self._since):
                return True
            self._since, self._used = now, used
        return False


def wait_while_progressing(
    missing: Callable[[], str | None],
    limit: float,
    interval: float = 0.1,
    cpu_seconds: Callable[[], float] = lambda: 0.0,
) -> str | None:
    """Poll until `missing` returns None; after `limit` s without progress, return its text."""
    detector = StallDetector(cpu_seconds)
    while (words := missing()) is not None:
        if detector.stalled(limit, words):
            return words
        time.sleep(interval)
    return None


def cpu_meter(directory: Path, names: Sequence[str]) -> Callable[[], float]:
    """A function that returns the busy seconds of these processes and their children."""

    def seconds() -> float:
        return sum(
            processes.busy_seconds(process.pid)
            for process in processes.find(directory)
            if process.name in names
        )

    return seconds
