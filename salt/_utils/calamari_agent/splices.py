"""Byte-level deltas between map versions: a map of 10,000 OSDs changes in only a few places."""

from __future__ import annotations

import zlib
from typing import Any

from .protocol.maps import SyncObject

Splice = tuple[int, int, bytes]
"""Where in the old text how many bytes are replaced, and by what."""

BLOCK = 1 << 16
FIRST_SKIP = 256
ANCHOR = 2048
"""Bytes that must match before the texts count as realigned: several OSD rows with their ids, since
a single row may look like another."""
COMPRESSION = 16
"""The rows of a map compress about this well, so splices may hold this many times the limit."""


class DeltaEncoder:
    """Remembers the last version of a map."""

    def __init__(self) -> None:
        self._last: SyncObject | None = None

    def encode(self, new: SyncObject, limit: int) -> dict[str, Any] | None:
        """The delta from the previous version to `new`, as sent in events (docs/dev/agent.md);
        None if there is no previous version or the delta exceeds `limit` compressed bytes."""
        last, self._last = self._last, new
        found = splices(last.raw, new.raw, COMPRESSION * limit) if last else None
        if last is None or found is None:
            return None
        data = zlib.compress(b"".join(text for _, _, text in found), 1)
        if len(data) > limit:
            return None
        return {
            "since": last.version,
            "version": new.version,
            "splices": [(start, length, len(text)) for start, length, text in found],
            "data": data,
            "crc": zlib.crc32(new.raw),
        }


def splices(old: bytes, new: bytes, limit: int) -> list[Splice] | None:
    """The splices in their order, or None when they hold more than `limit` bytes."""
    found: list[Splice] = []
    here = there = held = 0
    while True:
        same = _same(old, here, new, there)
        here, there = here + same, there + same
        if here == len(old) and there == len(new):
            return found
        next_here, next_there = _meet(old, here, new, there, limit)
        held += next_there - there
        if held > limit:
            return None
        found.append((here, next_here - here, new[there:next_there]))
        here, there = next_here, next_there


def _same(old: bytes, here: int, new: bytes, there: int) -> int:
    """How many bytes are the same from these two places on."""
    longest = min(len(old) - here, len(new) - there)
    same, block = 0, BLOCK
    while same < longest and block:
        size = min(block, longest - same)
        start, other = here + same, there + same
        if old[start : start + size] == new[other : other + size]:
            same += size
        else:
            block = size // 2
    return same


def _meet(old: bytes, here: int, new: bytes, there: int, limit: int) -> tuple[int, int]:
    """The next places from which on both are the same for a while; their ends, if there is none."""
    skip = FIRST_SKIP
    while skip <= limit and here + skip + ANCHOR <= len(old):
        anchor = old[here + skip : here + skip + ANCHOR]
        place = new.find(anchor, there, there + 2 * skip + ANCHOR)
        if place >= 0:
            return here + skip, place
        skip *= 2
    return len(old), len(new)
