"""Counts the objects that only an image's snapshots hold. It is part of `space_worker`.

librados' C interface does not tell the holes of an object. So a few objects are read, and their
blocks of zeros are taken for holes. Nothing of their content leaves this process.
"""

# ruff: noqa: UP006, UP035

import contextlib
import ctypes
import random
from ctypes import byref, c_int, c_size_t, c_uint8, c_uint64, c_void_p
from typing import Any, Dict, List, Optional, Tuple

from .image_worker import Connection
from .rados_pool import checked

BLOCK = 4096
_ZEROS = bytes(BLOCK)
_OnExtent = ctypes.CFUNCTYPE(c_int, c_uint64, c_size_t, c_int, c_void_p)

Version = Tuple[Optional[bytes], int]
"""The name of a snapshot, or None for the image itself; and the number of an object."""


class _Sample:
    """Counts versions, and keeps a few of them, each with the same chance."""

    def __init__(self, most: int) -> None:
        self.count = 0
        self.kept: List[Version] = []
        self._most = most

    def add(self, version: Version) -> None:
        self.count += 1
        if len(self.kept) < self._most:
            self.kept.append(version)
        elif random.randrange(self.count) < self._most:
            self.kept[random.randrange(self._most)] = version


class _Image:
    def __init__(self, rbd: Any, handle: c_void_p, object_size: int, samples: int) -> None:
        self._rbd = rbd
        self._handle = handle
        self._object_size = object_size
        self.exists = bytearray()
        """For each object, at the snapshot that was compared last."""
        self.held = _Sample(samples)

    def _select(self, snapshot: Optional[bytes]) -> int:
        """Return the image's size at that snapshot."""
        size = c_uint64()
        checked(self._rbd.rbd_snap_set(self._handle, snapshot))
        checked(self._rbd.rbd_get_size(self._handle, byref(size)))
        return size.value

    def compare(self, since: Optional[bytes], until: Optional[bytes]) -> None:
        """An object that exists at `since`, and changes before `until`, is held by a snapshot."""
        size = self._select(until)
        objects = -(-size // self._object_size)
        for number in range(objects, len(self.exists)):  # the image was made smaller
            if self.exists[number]:
                self.held.add((since, number))
        self.exists = self.exists[:objects].ljust(objects, b"\0")
        last = -1

        def on_extent(offset: int, length: int, exists: int, _: Any) -> int:
            """Extents come in order, and an object may have several."""
            nonlocal last
            first = offset // self._object_size
            for number in range(first, min(-(-(offset + length) // self._object_size), objects)):
                if number != last and self.exists[number]:
                    self.held.add((since, number))
                self.exists[number] = bool(exists) or (number == last and self.exists[number])
                last = number
            return 0

        whole_objects_without_parent = c_uint8(0), c_uint8(1), _OnExtent(on_extent), None
        span = since, c_uint64(0), c_uint64(size)
        checked(self._rbd.rbd_diff_iterate2(self._handle, *span, *whole_objects_without_parent))

    def written(self, sample: _Sample) -> Optional[int]:
        """Return an estimate of the bytes of all its versions; None if none was kept."""
        if not sample.kept:
            return None
        return sum(map(self._written, sample.kept)) * sample.count // len(sample.kept)

    def _written(self, version: Version) -> int:
        snapshot, number = version
        offset = number * self._object_size
        length = min(self._object_size, self._select(snapshot) - offset)
        buffer = ctypes.create_string_buffer(length)
        checked(self._rbd.rbd_read(self._handle, c_uint64(offset), c_size_t(length), buffer))
        data = buffer.raw
        blocks = (data[at : at + BLOCK] for at in range(0, length, BLOCK))
        return sum(len(block) for block in blocks if block != _ZEROS[: len(block)])


def of(connection: Connection, given: Dict[str, Any], samples: int) -> Dict[str, Any]:
    """Return how many objects only the `snapshots` hold. With `samples`, also estimate their bytes,
    and those of the image itself if it is `in_trash`. Raises OSError."""
    rbd, handle = connection.rbd, c_void_p()
    with contextlib.closing(connection.open_pool(given["pool_id"], given["namespace"])) as pool:
        image_id = given["id"].encode()
        checked(rbd.rbd_open_by_id_read_only(pool.handle, image_id, byref(handle), None))
        try:
            image = _Image(rbd, handle, given["object_size"], samples)
            since = None
            for until in [*(name.encode() for name in given["snapshots"]), None]:
                image.compare(since, until)
                since = until
            own = _Sample(samples)
            for number, exists in enumerate(image.exists if given["in_trash"] else b""):
                if exists:
                    own.add((None, number))
            return {
                "objects": image.held.count,
                "bytes": image.written(image.held),
                "own_bytes": image.written(own),
            }
        finally:
            rbd.rbd_close(handle)
