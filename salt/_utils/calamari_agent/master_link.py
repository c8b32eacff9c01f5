"""Whether this host's minion still has its connection to the master.

Salt's own check, `master_alive_interval`, starts a process of 100 MB each time.
"""

from __future__ import annotations

import glob
import os
import re
import time
from collections.abc import Sequence
from pathlib import Path

POLL_INTERVAL = 5.0
"""Seconds between two checks."""
TABLES = (Path("/proc/net/tcp"), Path("/proc/net/tcp6"))


class MasterLink:
    """Looks for a connection to the port at which the master publishes its jobs."""

    def __init__(self, publish_port: int, tables: Sequence[Path] = TABLES) -> None:
        # remote address and port, then the state: 01 is established; last the inode
        self._established = re.compile(rb" [0-9A-F]+:%04X 01 (?:\S+ +){5}(\d+)" % publish_port)
        self._tables = tables
        self._was_there = False
        self._next = 0.0
        self._held: dict[str, str] = {}

    def is_lost(self) -> bool:
        """Whether a check is due and finds the connection gone. False if there never was one: the
        master may publish on another port than the minion's configuration has."""
        if time.monotonic() < self._next:
            return False
        self._next = time.monotonic() + POLL_INTERVAL
        # The tables hold each connection of each OSD. The minion closes a socket that has ended.
        if any(_target(path) == target for path, target in self._held.items()):
            return False
        there = {
            f"socket:[{int(inode)}]"
            for table in self._tables
            if table.exists()
            for inode in self._established.findall(table.read_bytes())
        }
        files = glob.glob(f"/proc/{os.getppid()}/fd/*")
        self._held = {path: target for path in files if (target := _target(path)) in there}
        self._was_there = self._was_there or bool(there)
        return self._was_there and not there


def _target(link: str) -> str:
    try:
        return os.readlink(link)
    except OSError:
        return ""
