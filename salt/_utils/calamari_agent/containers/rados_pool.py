"""The objects of one pool and namespace, through librados' C interface. It is part of `image_worker`."""

# ruff: noqa: UP006, UP035

import ctypes
import errno
from ctypes import byref, c_char_p, c_int, c_int64, c_size_t, c_ubyte, c_uint64, c_void_p
from typing import Any, Dict, Iterable, NamedTuple, Optional, Sequence, Tuple

HEAD = (1 << 64) - 2
"""The id that Ceph uses for "no snapshot"."""
_EQUAL = 1
_OMAP_PAGE = 512
_NOTIFY_MILLISECONDS = 5000

Omap = Dict[bytes, bytes]


class Stat(NamedTuple):
    size: int
    modified: Tuple[int, int]
    """Seconds and nanoseconds by the writer's clock. librados 16 gives only the seconds."""
    version: int


def checked(result: int) -> int:
    if result < 0:
        raise OSError(-result, "")
    return result


class Pool:
    """One thread may use it at a time. Its methods raise OSError."""

    def __init__(self, rados: Any, cluster: c_void_p, pool_id: int, namespace: str) -> None:
        self._rados = rados
        self.handle = c_void_p()
        checked(rados.rados_ioctx_create2(cluster, c_int64(pool_id), byref(self.handle)))
        rados.rados_ioctx_set_namespace(self.handle, namespace.encode())
        rados.rados_get_last_version.restype = c_uint64
        rados.rados_create_read_op.restype = c_void_p
        rados.rados_create_write_op.restype = c_void_p

    def close(self) -> None:
        self._rados.rados_ioctx_destroy(self.handle)

    def stat(self, name: str, snapshot: int = HEAD) -> Optional[Stat]:
        """Return what the object was at a snapshot; None if it did not exist."""
        rados = self._rados
        size = c_uint64()
        modified = (c_int64 * 2)()
        stat = getattr(rados, "rados_stat2", rados.rados_stat)
        rados.rados_ioctx_snap_set_read(self.handle, c_uint64(snapshot))
        result = stat(self.handle, name.encode(), byref(size), modified)
        rados.rados_ioctx_snap_set_read(self.handle, c_uint64(HEAD))
        if result == -errno.ENOENT:
            return None
        checked(result)
        version = rados.rados_get_last_version(self.handle)
        return Stat(size.value, (modified[0], modified[1]), version)

    def read(self, name: str) -> Optional[bytes]:
        """Return the whole object; None if it does not exist."""
        found = self.stat(name)
        if found is None:
            return None
        buffer = ctypes.create_string_buffer(found.size)
        arguments = name.encode(), buffer, c_size_t(found.size), c_uint64(0)
        return buffer.raw[: checked(self._rados.rados_read(self.handle, *arguments))]

    def remove(self, name: str) -> bool:
        """Remove the object, and return whether it existed."""
        result: int = self._rados.rados_remove(self.handle, name.encode())
        return result != -errno.ENOENT and checked(result) == 0

    def omap(self, name: str) -> Omap:
        found: Omap = {}
        while self._read_page(name, found):
            pass
        return found

    def _read_page(self, name: str, found: Omap) -> bool:
        """Add the next entries to `found`, and return whether there are more."""
        rados = self._rados
        operation = c_void_p(rados.rados_create_read_op())
        entries = c_void_p()
        has_more = c_ubyte()
        result = c_int()
        outputs = byref(entries), byref(has_more), byref(result)
        after = max(found, default=b"")
        rados.rados_read_op_omap_get_vals2(operation, after, b"", c_uint64(_OMAP_PAGE), *outputs)
        try:
            checked(rados.rados_read_op_operate(operation, self.handle, name.encode(), 0))
            checked(result.value)
            key, value, length = c_char_p(), c_void_p(), c_size_t()
            while True:
                checked(rados.rados_omap_get_next(entries, byref(key), byref(value), byref(length)))
                if key.value is None:
                    return bool(has_more.value)
                found[key.value] = ctypes.string_at(value, length.value)
        finally:
            rados.rados_omap_get_end(entries)
            rados.rados_release_read_op(operation)

    def change(
        self, name: str, expected: Omap, entries: Omap, calls: Sequence[Tuple[str, bytes]]
    ) -> None:
        """Set omap `entries` and call methods of the class `rbd`, all at once or not at all.

        It fails with ECANCELED unless the object still has the `expected` entries.
        """
        rados = self._rados
        operation = c_void_p(rados.rados_create_write_op())
        try:
            rados.rados_write_op_assert_exists(operation)
            for key, value in expected.items():
                length = c_size_t(len(value))
                rados.rados_write_op_omap_cmp(operation, key, _EQUAL, value, length, None)
            for key, value in entries.items():
                one = byref(c_char_p(key)), byref(c_char_p(value)), byref(c_size_t(len(value)))
                rados.rados_write_op_omap_set(operation, *one, c_size_t(1))
            for method, given in calls:
                length = c_size_t(len(given))
                rados.rados_write_op_exec(operation, b"rbd", method.encode(), given, length, None)
            checked(rados.rados_write_op_operate(operation, self.handle, name.encode(), None, 0))
        finally:
            rados.rados_release_write_op(operation)

    def notify(self, name: str) -> None:
        """Send an empty message to the object's watchers. One that is dead does not answer."""
        timeout = c_uint64(_NOTIFY_MILLISECONDS)
        result = self._rados.rados_notify2(self.handle, name.encode(), b"", 0, timeout, None, None)
        checked(0 if result == -errno.ETIMEDOUT else result)

    def roll_back(self, names: Iterable[str], snapshot: int, all_snapshots: Sequence[int]) -> None:
        """Give the objects their content of a snapshot. The other snapshots keep theirs."""
        rados = self._rados
        newest_first = (c_uint64 * len(all_snapshots))(*sorted(all_snapshots, reverse=True))
        context = c_uint64(newest_first[0]), newest_first, len(all_snapshots)
        checked(rados.rados_ioctx_selfmanaged_snap_set_write_ctx(self.handle, *context))
        for name in names:
            arguments = name.encode(), c_uint64(snapshot)
            result = rados.rados_ioctx_selfmanaged_snap_rollback(self.handle, *arguments)
            checked(0 if result == -errno.ENOENT else result)

    def new_snapshot_id(self) -> int:
        number = c_uint64()
        checked(self._rados.rados_ioctx_selfmanaged_snap_create(self.handle, byref(number)))
        return number.value
