"""Whether the machine has CPU to spare for another pytest process.

A cluster uses CPU even while its test waits, so on busy cores a further one makes the run longer.
"""

from __future__ import annotations

import time

import psutil

WINDOW_SECONDS = 20
BUSY_PERCENT = 80


class CpuWatch:
    def __init__(self) -> None:
        self.restart()

    def restart(self) -> None:
        """Forgets the load until now."""
        psutil.cpu_percent()
        self._since = time.monotonic()

    def has_spare_time(self) -> bool:
        """False until it has watched for a whole window."""
        if time.monotonic() - self._since < WINDOW_SECONDS:
            return False
        percent = psutil.cpu_percent()
        self.restart()
        return percent < BUSY_PERCENT
