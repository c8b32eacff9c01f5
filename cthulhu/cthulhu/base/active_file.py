"""The file that tells keepalived and the web process until when this server is the active one.

It holds seconds since boot, as /proc/uptime does, so it expires by itself when cthulhu hangs.
"""

from __future__ import annotations

import time
from pathlib import Path

PROC_UPTIME = Path("/proc/uptime")
READ_WITHIN = 10.0
"""Seconds; keepalived reads the file every second, and waits up to five for its script."""


def uptime() -> float:
    """Unlike the monotonic clock, it goes on while the machine is suspended."""
    return time.clock_gettime(time.CLOCK_BOOTTIME)


def _proc_uptime() -> float:
    """What keepalived's script reads. In LXC it is the container's age, not that of the host."""
    return float(PROC_UPTIME.read_text().split()[0])


class ActiveFile:
    def __init__(self, run_dir: Path) -> None:
        self.path = run_dir / "active-until"

    def write(self, until: float) -> None:
        new = self.path.with_suffix(".new")
        new.write_text(f"{int(_proc_uptime() + until - uptime())}\n")
        new.replace(self.path)

    def remove(self) -> None:
        self.path.unlink(missing_ok=True)

    def is_active(self) -> bool:
        try:
            return _proc_uptime() < int(self.path.read_text())
        except (OSError, ValueError):
            return False

    def is_read_by_keepalived(self) -> bool:
        """conf/keepalived/is-active.sh leaves this trace."""
        try:
            return abs(time.time() - self.path.with_suffix(".read").stat().st_mtime) < READ_WITHIN
        except OSError:
            return False
