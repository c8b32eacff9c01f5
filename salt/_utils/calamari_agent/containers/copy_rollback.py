"""Prepares a copy, so that Ceph's forced promotion restores its last complete state.

It is part of `image_worker`. Ceph rolls back to the last complete mirror snapshot, if the newest one is
incomplete. One atomic change of the header gives the right snapshot that place, and puts an
incomplete orphan after it, at which rbd-mirror stops. The image stays read-only until Ceph's
promotion has ended, so it can be interrupted and repeated at any step.
"""

# ruff: noqa: UP006, UP035

import errno
import struct
import time
import uuid
from typing import List, Tuple

from ..protocol.rbd_copy_content import (
    DRILL_SNAPSHOT,
    IN_INTERRUPTED,
    INCOMPLETE,
    KEPT,
    NOT_KNOWN,
    NOWHERE,
    kept_name,
)
from .copy_content import Content, History
from .image_header import COPY, DEMOTED, Header, Mirror, Snapshot, header_object, text
from .rados_pool import HEAD, Pool

_INCOMPLETE_ORPHAN = Mirror(COPY, False, b"", HEAD)
_OWN_PREFIXES = DRILL_SNAPSHOT.encode(), KEPT.encode(), INCOMPLETE.encode()
"""Calamari removes a drill's snapshots, and names the others after their content."""


def is_needed(history: History) -> bool:
    """Return whether Ceph's promotion would give anything but the last complete copy."""
    if history.interrupted or _misleading_snapshots(history) or _small_snapshots(history):
        return True
    if len(history.finished_orphans) < len(history.later):
        # After a promotion that was killed, Ceph would skip the rollback
        return bool(history.finished_orphans or history.user_snapshots)
    return history.complete is not None and history.complete.size != history.header.size


def prepare(history: History, pool: Pool, data: Pool) -> None:
    """Take the next step, while `is_needed`. rbd-mirror must not have the image open.

    Raises OSError, with ECANCELED if the header has changed since it was read.
    """
    header, complete = history.header, history.complete
    for snapshot in [*history.later, *history.user_snapshots]:  # these may be rewritten
        snapshot.require_known_version()
    found = Content(history, pool, data, float("inf")).find_last_complete()
    if complete is None or found == NOWHERE:
        raise OSError(errno.EINVAL, "It has no complete copy")
    misleading = _misleading_snapshots(history)
    is_settled = not (history.interrupted or misleading)
    if is_settled and _small_snapshots(history):
        _enlarge_snapshots(history, complete.size, pool)
        return
    is_at_rest = len(history.finished_orphans) == len(history.later)
    if is_settled and history.user_snapshots and not is_at_rest:
        _roll_back_ourselves(history, complete, pool, data)
        return
    changed = [_renamed(header, it) for it in misleading]
    calls = []
    if is_at_rest:
        # rbd-mirror has set the size of its next copy, and has not begun that
        calls.append(("set_size", struct.pack("<Q", complete.size)))
    else:
        changed += [it._replace(mirror=_INCOMPLETE_ORPHAN) for it in history.finished_orphans]
        restored = history.interrupted if found == IN_INTERRUPTED else complete
        assert restored
        if _must_roll_back_all(history, restored):
            # Without this map Ceph skips no object, and marks the image's own map as invalid
            pool.remove(header.object_map(restored.id))
    if history.interrupted:
        changed.append(_settled(header, history.interrupted, complete, found))
        name = text(f".mirror.non_primary.calamari.{uuid.uuid4()}".encode())
        orphan = name + struct.pack("<Q", data.new_snapshot_id()) + _INCOMPLETE_ORPHAN.encoded()
        calls.append(("snapshot_add", orphan))
    _change_header(history, pool, changed, calls)
    if history.interrupted and found != IN_INTERRUPTED:
        index = 0
        while pool.remove(header.state_object(history.interrupted.id, index)):
            index += 1


def _small_snapshots(history: History) -> List[Snapshot]:
    """Return the users' snapshots that have the size of a shrink whose objects are still there."""
    size = history.complete.size if history.complete else 0
    return [it for it in history.user_snapshots if it.is_of_user and it.size < size]


def _enlarge_snapshots(history: History, size: int, pool: Pool) -> None:
    """Give the small snapshots this size.

    A deep copy, as in a resync, drops the data beyond a snapshot's size, and then copies only what
    has changed since. The image's copy would have zeros there.
    """
    flags = history.header.invalid_map_flags
    changed = [it._replace(size=size, flags=it.flags | flags) for it in _small_snapshots(history)]
    _change_header(history, pool, changed, [])


def _roll_back_ourselves(history: History, complete: Snapshot, pool: Pool, data: Pool) -> None:
    """Roll back past users' snapshots, because the promotion of librbd 16 crashes on one."""
    header = history.header
    count = header.count_objects(max(header.size, complete.size))
    all_snapshots = [snapshot.id for snapshot in header.snapshots]
    data.roll_back(map(header.data_object, range(count)), complete.id, all_snapshots)
    flags = header.invalid_map_flags
    calls = [
        ("set_size", struct.pack("<Q", complete.size)),
        ("set_flags", struct.pack("<QQQ", flags, flags, HEAD)),
    ]
    # Ceph does not roll back if the orphans are complete
    finished = _INCOMPLETE_ORPHAN._replace(is_complete=True)
    _change_header(history, pool, [it._replace(mirror=finished) for it in history.later], calls)


def _change_header(
    history: History, pool: Pool, changed: List[Snapshot], calls: List[Tuple[str, bytes]]
) -> None:
    header = history.header
    keys = [b"snap_seq", b"size", *(snapshot.key for snapshot in [*history.later, *changed])]
    expected = {key: header.omap[key] for key in keys}
    entries = {snapshot.key: snapshot.encoded() for snapshot in changed}
    pool.change(header_object(header.id), expected, entries, calls)


def _misleading_snapshots(history: History) -> List[Snapshot]:
    """Return the users' snapshots that rbd-mirror has created, and may not have filled."""
    if history.complete is None:
        return []
    return [
        it
        for it in history.user_snapshots
        if it.is_of_user and not it.name.startswith(_OWN_PREFIXES)
    ]


def _renamed(header: Header, snapshot: Snapshot) -> Snapshot:
    name = INCOMPLETE.encode() + snapshot.name
    if any(other.name == name for other in header.snapshots):  # an earlier failover has left it
        name += b"-%d" % snapshot.id
    return snapshot._replace(name=name)


def _settled(header: Header, interrupted: Snapshot, complete: Snapshot, found: str) -> Snapshot:
    """Return what the incomplete snapshot becomes."""
    assert interrupted.mirror
    assert complete.mirror
    if found == IN_INTERRUPTED:
        # It has the data of the last complete copy, and was created with the size of the next
        mirror = Mirror(COPY, True, complete.mirror.origin, complete.mirror.source)
        return interrupted._replace(mirror=mirror, size=complete.size)
    if found == NOT_KNOWN:
        # Ceph removes old mirror snapshots after a promotion, but not those of users
        name = kept_name(time.time()).encode()
        flags = interrupted.flags | header.invalid_map_flags
        return interrupted._replace(mirror=None, name=name, flags=flags)
    return interrupted._replace(mirror=_INCOMPLETE_ORPHAN)


def _must_roll_back_all(history: History, restored: Snapshot) -> bool:
    """Return whether the object maps may lack objects, which Ceph's rollback would then skip."""
    complete = history.complete
    assert complete
    assert complete.mirror
    if history.finished_orphans:
        return True  # a killed rollback may have replaced the image's map, and not yet its objects
    if restored is history.interrupted:
        return restored.size != complete.size
    # What rbd-mirror copies for a user's snapshot is missing in the map of the mirror snapshot
    return complete.mirror.state != DEMOTED
