"""The header of an RBD image, as far as a forced promotion needs it. It is part of `image_worker`.

These formats are not a public interface. Whatever is not exactly as known raises OSError, so that
nothing is written on a guess.
"""

# ruff: noqa: UP006, UP035

import errno
import re
import struct
from typing import List, NamedTuple, Optional

from .rados_pool import HEAD, Omap

PRIMARY, DEMOTED, COPY, DEMOTED_COPY = 0, 1, 2, 3
"""States of a mirror snapshot."""
OBJECT_MAP, FAST_DIFF, NON_PRIMARY = 1 << 3, 1 << 4, 1 << 10
"""Features."""
INVALID_OBJECT_MAP, INVALID_FAST_DIFF = 1, 2
"""Flags."""
_USER, _MIRROR = 0, 3
_SNAPSHOT_VERSION = 8
_NAMESPACE_VERSION = 1
_ORDERS = range(12, 26)


class Mirror(NamedTuple):
    """The namespace of a mirror snapshot."""

    state: int
    is_complete: bool
    origin: bytes
    """The mirror uuid of the cluster that it is copied from."""
    source: int
    """The id of the snapshot there."""
    has_user_snapshots: bool = False

    @property
    def is_orphan(self) -> bool:
        return self.state >= COPY and not self.origin

    def encoded(self) -> bytes:
        kind = struct.pack("<IB?I", _MIRROR, self.state, self.is_complete, 0)
        # rbd-mirror removes an incomplete snapshot of which it has copied no object
        copied_objects = 1
        rest = struct.pack("<QQI", self.source, copied_objects, 0)
        return _versioned(_NAMESPACE_VERSION, kind + text(self.origin) + rest)


class Snapshot(NamedTuple):
    id: int
    name: bytes
    size: int
    protection: int
    flags: int
    mirror: Optional[Mirror]
    rest: bytes
    """Its time, and what follows that."""
    is_of_user: bool = False
    has_later_version: bool = False
    """It can be read, but may have fields that `encoded` would drop."""

    @property
    def key(self) -> bytes:
        return b"snapshot_%016x" % self.id

    def require_known_version(self) -> None:
        if self.has_later_version:
            raise _damaged("a snapshot has a later version")

    def encoded(self) -> bytes:
        """Return its entry in the header. Without `mirror`, it is a user's snapshot."""
        self.require_known_version()
        of_user = _versioned(_NAMESPACE_VERSION, struct.pack("<I", _USER))
        namespace = self.mirror.encoded() if self.mirror else of_user
        figures = struct.pack("<QBQ", self.size, self.protection, self.flags)
        members = struct.pack("<Q", self.id) + text(self.name) + figures + namespace + self.rest
        return _versioned(_SNAPSHOT_VERSION, members)


class Header:
    def __init__(self, image_id: str, omap: Omap) -> None:
        self.id = image_id
        self.omap = omap
        self.size = self._number(b"size")
        self.features = self._number(b"features")
        self.flags = self._number(b"flags") if b"flags" in omap else 0
        self._order = self._number(b"order", length=1)
        if self._order not in _ORDERS:
            raise _damaged(f"its objects have the order {self._order}")
        self._stripes = self._number(b"stripe_count") if b"stripe_count" in omap else 1
        self.data_pool = self._number(b"data_pool_id") if b"data_pool_id" in omap else None
        self._prefix = _object_prefix(omap.get(b"object_prefix", b""))
        self.snapshots: List[Snapshot] = [
            _snapshot(omap[key]) for key in sorted(omap) if key.startswith(b"snapshot_")
        ]

    def _number(self, key: bytes, length: int = 8) -> int:
        raw = self.omap.get(key, b"")
        if len(raw) != length:
            raise _damaged(f"it has no valid {key.decode()}")
        return int.from_bytes(raw, "little")

    @property
    def invalid_map_flags(self) -> int:
        """Return the flags with which librbd does not rely on an object map of this image."""
        by_feature = {OBJECT_MAP: INVALID_OBJECT_MAP, FAST_DIFF: INVALID_FAST_DIFF}
        return sum(flag for feature, flag in by_feature.items() if self.features & feature)

    def count_objects(self, size: int) -> int:
        """Return how many objects an image of this size can have."""
        stripes = self._stripes or 1
        period = stripes << self._order
        return -(-size // period) * stripes

    def data_object(self, number: int) -> str:
        return f"{self._prefix}.{number:016x}"

    def object_map(self, snapshot_id: int) -> str:
        suffix = "" if snapshot_id == HEAD else f".{snapshot_id:016x}"
        return f"rbd_object_map.{self.id}{suffix}"

    def state_object(self, snapshot_id: int, index: int = 0) -> str:
        """Name an object that rbd-mirror writes after it has created a snapshot, and before its data."""
        return f"rbd_mirror_snapshot.{self.id}.{snapshot_id}.{index}"


def header_object(image_id: str) -> str:
    return f"rbd_header.{image_id}"


def text(value: bytes) -> bytes:
    return struct.pack("<I", len(value)) + value


def _versioned(version: int, members: bytes) -> bytes:
    return bytes([version, version]) + text(members)


def _damaged(why: str) -> OSError:
    return OSError(errno.EBADMSG, f"Its header is damaged or of an unknown format: {why}")


def _object_prefix(raw: bytes) -> str:
    prefix = raw[4:]
    if raw != text(prefix) or not re.fullmatch(rb"[!-~]+", prefix):
        raise _damaged("it has no valid object_prefix")
    return prefix.decode()


class _Reader:
    def __init__(self, data: bytes) -> None:
        self.rest = data

    def take(self, length: int) -> bytes:
        if length > len(self.rest):
            raise _damaged("a snapshot is too short")
        taken = self.rest[:length]
        self.rest = self.rest[length:]
        return taken

    def number(self, length: int) -> int:
        return int.from_bytes(self.take(length), "little")

    def text(self) -> bytes:
        return self.take(self.number(4))

    def versioned(self, known: int) -> "_Reader":
        if self.take(2)[1] > known:
            raise _damaged("a snapshot has a later version")
        return _Reader(self.text())


def _snapshot(raw: bytes) -> Snapshot:
    data = _Reader(raw).versioned(_SNAPSHOT_VERSION)
    number = data.number(8)
    name = data.text()
    size = data.number(8)
    if raw[1] < _SNAPSHOT_VERSION:  # it is from before mirror snapshots
        return Snapshot(number, name, size, 0, 0, None, b"")
    protection = data.number(1)
    flags = data.number(8)
    is_later = raw[0] > _SNAPSHOT_VERSION or data.rest[:1] > bytes([_NAMESPACE_VERSION])
    namespace = data.versioned(_NAMESPACE_VERSION)
    kind = namespace.number(4)
    if kind > _MIRROR:
        raise _damaged(f"a snapshot has the type {kind}")
    mirror = _mirror(namespace) if kind == _MIRROR else None
    return Snapshot(
        number, name, size, protection, flags, mirror, data.rest, kind == _USER, is_later
    )


def _mirror(data: _Reader) -> Mirror:
    state = data.number(1)
    if state > DEMOTED_COPY:
        raise _damaged(f"a mirror snapshot has the state {state}")
    is_complete = data.number(1) != 0
    for _ in range(data.number(4)):  # the peers that have yet to copy it
        data.text()
    origin = data.text()
    source = data.number(8)
    data.take(8)
    mapped_snapshots = data.number(4)
    return Mirror(state, is_complete, origin, source, mapped_snapshots > 1)
