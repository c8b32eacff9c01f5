"""Finds out which snapshot of a copy holds which data. It is part of `image_worker`, and only reads.

rbd-mirror creates a mirror snapshot, copies the data, and marks the snapshot complete. Some builds
write that data after the snapshot and not into it. Then the *incomplete* snapshot holds the last
complete copy, and the complete one holds the copy before. The objects show which is the case.
"""

# ruff: noqa: UP006, UP035

import errno
import time
from typing import Iterable, Iterator, List, Optional

from ..protocol.rbd_copy_content import (
    EARLIER_DATA,
    IN_COMPLETE,
    IN_INTERRUPTED,
    KEPT,
    NOT_KNOWN,
    NOWHERE,
    OWN_DATA,
)
from .image_header import COPY, DEMOTED, INVALID_OBJECT_MAP, OBJECT_MAP, Header, Snapshot
from .rados_pool import HEAD, Pool

_MAP_HEADER = 18


class History:
    """The mirror snapshots of an image, from the last complete one on."""

    def __init__(self, header: Header) -> None:
        self.header = header
        self.complete: Optional[Snapshot] = None
        self.later: List[Snapshot] = []
        for snapshot in header.snapshots:
            mirror = snapshot.mirror
            if mirror and (mirror.state < COPY or (mirror.is_complete and not mirror.is_orphan)):
                self.complete = snapshot
                self.later = []
            elif mirror:
                self.later.append(snapshot)
        copies = [it for it in self.later if it.mirror and not it.mirror.is_orphan]
        self.interrupted = copies[0] if copies else None
        self.finished_orphans = [it for it in self.later if it.mirror and it.mirror.is_complete]
        """Ceph's forced promotion begins with such a snapshot."""

    @property
    def user_snapshots(self) -> List[Snapshot]:
        """Return those that were created after the last complete copy."""
        after = self.complete.id if self.complete else 0
        return [it for it in self.header.snapshots if it.id > after and not it.mirror]


class Content:
    """Raises OSError, with ETIMEDOUT when the monotonic time `until` has passed."""

    def __init__(self, history: History, pool: Pool, data: Pool, until: float) -> None:
        self._history = history
        self._header = history.header
        self._pool = pool
        self._data = data
        self._until = until

    def find_last_complete(self) -> str:
        """Return which snapshot holds the last complete copy."""
        history = self._history
        complete, interrupted = history.complete, history.interrupted
        if complete is None or complete.mirror is None:
            return NOWHERE
        if interrupted is None:
            is_kept = any(it.name.startswith(KEPT.encode()) for it in history.user_snapshots)
            return NOT_KNOWN if is_kept else IN_COMPLETE
        if complete.mirror.state == DEMOTED:  # clients wrote that data, and not rbd-mirror
            return IN_COMPLETE
        found = self._compare(complete, interrupted)
        if found == NOT_KNOWN and not self._has_data(complete) and self._has_data(interrupted):
            return NOWHERE
        return found

    def _compare(self, complete: Snapshot, interrupted: Snapshot) -> str:
        begun = self._pool.stat(self._header.state_object(interrupted.id))
        if begun is None and self._pool.stat(self._header.state_object(complete.id)):
            return IN_INTERRUPTED  # nothing has been written since it was created
        # The data of a user's snapshot overwrites the last complete copy in place
        if begun is None or self._history.user_snapshots:
            return NOT_KNOWN
        may_be_rolled_back = bool(self._history.finished_orphans)
        found = IN_INTERRUPTED  # unless an object differs, both snapshots hold the same
        for name in self._changed_objects(complete, interrupted):
            before = self._data.stat(name, complete.id)
            held = self._data.stat(name, interrupted.id)
            if not may_be_rolled_back and self._data.stat(name) != held:
                return IN_INTERRUPTED  # the interrupted copy was written after its snapshot
            if held == before:
                continue
            if held and held.modified < begun.modified:
                return IN_INTERRUPTED  # the complete snapshot lacks what was copied for it
            if held and held.modified > begun.modified:
                return IN_COMPLETE  # the interrupted copy was written into its snapshot
            found = NOT_KNOWN
        return found

    def find_at_rest(self) -> str:
        """Return what the complete snapshot holds while nothing is being copied."""
        complete = self._history.complete
        if self._history.later or not (complete and complete.mirror):
            return NOT_KNOWN
        begun = self._pool.stat(self._header.state_object(complete.id))
        if begun is None or complete.mirror.state < COPY:
            return NOT_KNOWN
        for name in self._changed_objects(complete, complete):
            held = self._data.stat(name, complete.id)
            if self._data.stat(name) != held:
                return EARLIER_DATA
            if held and held.modified > begun.modified and not complete.mirror.has_user_snapshots:
                return OWN_DATA
        return NOT_KNOWN

    def _has_data(self, snapshot: Snapshot) -> bool:
        numbers = range(self._header.count_objects(snapshot.size))
        return any(self._data.stat(name, snapshot.id) for name in self._named(numbers))

    def _changed_objects(self, first: Snapshot, second: Snapshot) -> Iterator[str]:
        """Yield the objects of `first` that may have changed since. Without object maps, that is all."""
        count = self._header.count_objects(first.size)
        old = self._object_map(first.id, first.flags, count)
        middle = self._object_map(second.id, second.flags, count)
        new = self._object_map(HEAD, self._header.flags, count)
        if old is None or middle is None or new is None:
            return self._named(range(count))
        return self._named(
            number
            for at in range(len(old))
            if _may_differ(old[at], middle[at]) or _may_differ(middle[at], new[at])
            for number in range(4 * at, min(count, 4 * at + 4))
        )

    def _object_map(self, snapshot_id: int, flags: int, count: int) -> Optional[bytes]:
        """Return two bits for each of `count` objects; None without a valid map of that many."""
        if not self._header.features & OBJECT_MAP or flags & INVALID_OBJECT_MAP:
            return None
        raw = self._pool.read(self._header.object_map(snapshot_id)) or b""
        mapped = int.from_bytes(raw[_MAP_HEADER - 8 : _MAP_HEADER], "little")
        length = (count + 3) // 4
        states = raw[_MAP_HEADER : _MAP_HEADER + length]
        return states if mapped >= count and len(states) == length else None

    def _named(self, numbers: Iterable[int]) -> Iterator[str]:
        for number in numbers:
            if time.monotonic() > self._until:
                raise OSError(errno.ETIMEDOUT, "There was no time to compare its snapshots")
            yield self._header.data_object(number)


def _may_differ(earlier: int, later: int) -> bool:
    """Return whether one of four objects has changed. The state 0 is "absent", and 3 "unchanged"."""
    exists_earlier = (earlier | earlier >> 1) & 0x55
    return later != exists_earlier * 3
