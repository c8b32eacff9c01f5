"""Lets the processes of a host send their big queries to a manager one at a time.

A manager answers nothing else while it lists all PGs or OSDs, and it still makes a list whose reader
has timed out. So after a slow dump, the next waits until a cheap query has been answered.
"""

from __future__ import annotations

import errno
import fcntl
import os
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

Reply = tuple[int, bytes, str]
SLOW = 2.0
"""Seconds."""
PROBE = {"prefix": "pg stat", "format": "json"}
BUSY: Reply = -errno.ETIMEDOUT, b"", "the manager has not answered an earlier query"
_SMALL_CONTENTS = frozenset({"sum", "summary", "pools"})
_POLL = 0.02


def is_dump(request: Mapping[str, Any]) -> bool:
    if request.get("prefix") == "pg dump":
        return not _SMALL_CONTENTS.issuperset(request.get("dumpcontents") or ["all"])
    return request.get("prefix") in ("pg ls", "osd df")


def in_turn(
    request: Mapping[str, Any],
    send: Callable[[Mapping[str, Any]], Reply],
    lock: Path,
    timeout: float,
) -> Reply:
    """Send a dump when no other is unanswered. The lock file is not empty while one may be."""
    try:
        descriptor = os.open(lock, os.O_RDWR | os.O_CREAT, 0o600)
    except OSError:  # another user, such as Diamond's, has no access to the agent's directory
        return send(request)
    try:
        if not _lock(descriptor, timeout):
            return BUSY
        if os.fstat(descriptor).st_size and send(PROBE)[0] == -errno.ETIMEDOUT:
            return BUSY
        # Unlike a write, this also works on a full disk
        os.ftruncate(descriptor, 1)
        began = time.monotonic()
        reply = send(request)
        if reply[0] != -errno.ETIMEDOUT and time.monotonic() - began < SLOW:
            os.ftruncate(descriptor, 0)
        return reply
    finally:
        os.close(descriptor)


def _lock(descriptor: int, timeout: float) -> bool:
    deadline = time.monotonic() + timeout
    while True:
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return True
        except BlockingIOError:
            if time.monotonic() > deadline:
                return False
            time.sleep(_POLL)
