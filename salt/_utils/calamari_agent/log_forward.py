"""Filtering and rate limiting of the cluster log lines that are forwarded to the server."""

from __future__ import annotations

import threading
import time
from collections import deque
from typing import Any, NamedTuple

from .protocol.secret_rule import hidden_text

MAX_BUFFERED = 200
"""Lines kept for the next event; in a flood the first ones matter most."""
MAX_BUFFERED_WITH_CEPHADM = 400
"""Its lines say which daemon it restarts. A change of monitors also floods the log with health details."""
MAX_PER_SECOND = 50
LONGEST_MESSAGE = 2000
MAINTENANCE_COMMAND = '"orch host maintenance enter"'
"""Its audit line has the level debug. Nothing else tells why cephadm is stopping a host's daemons."""

LEVELS = {"DBG": "debug", "INF": "info", "SEC": "sec", "WRN": "warn", "ERR": "error"}


class LogLine(NamedTuple):
    """A line as librados hands it over. `level` is one of debug, info, sec, warn, error."""

    stamp: float
    who: str
    channel: str
    level: str
    message: str
    seq: int


def level_of(text: str) -> str:
    """`[WRN]`, as the log prints levels, to `warn`."""
    return LEVELS.get(text.strip("[]").upper(), text.strip("[]").lower())


class LogForwarder:
    """Buffers log lines until `payload` is called. `add` is thread-safe.

    Keeps level info and above and MAINTENANCE_COMMAND, except the audit lines of `client` (the agent
    itself). Lines beyond the rate limit are only counted, except for cephadm's.
    """

    def __init__(self, client: str) -> None:
        self._ours = f"entity='{client}'"
        self._lock = threading.Lock()
        self._lines: deque[LogLine] = deque()
        self._dropped = 0
        self._allowance = float(MAX_BUFFERED)
        self._refilled = time.monotonic()

    def add(self, line: LogLine) -> None:
        if line.level == "debug" and MAINTENANCE_COMMAND not in line.message:
            return
        if line.channel == "audit" and self._ours in line.message:
            return
        with self._lock:
            now = time.monotonic()
            grown = self._allowance + (now - self._refilled) * MAX_PER_SECOND
            self._allowance, self._refilled = min(float(MAX_BUFFERED), grown), now
            if self._allowance >= 1 and len(self._lines) < MAX_BUFFERED:
                self._allowance -= 1
                self._lines.append(line)
            elif line.channel == "cephadm" and len(self._lines) < MAX_BUFFERED_WITH_CEPHADM:
                self._lines.append(line)
            else:
                self._dropped += 1

    def clear(self) -> None:
        """Drop the buffer: another host forwards these lines."""
        with self._lock:
            self._lines.clear()
            self._dropped = 0

    def payload(self, fsid: str) -> dict[str, Any] | None:
        """The buffered lines as the event `ceph/log/<fsid>`; None if there are none."""
        with self._lock:
            if not self._lines and not self._dropped:
                return None
            lines, dropped = list(self._lines), self._dropped
            self._lines.clear()
            self._dropped = 0
        return {
            "fsid": fsid,
            "lines": [
                {**line._asdict(), "message": hidden_text(line.message)[:LONGEST_MESSAGE]}
                for line in lines
            ],
            "dropped": dropped,
            "sent_at": time.time(),
        }
