"""Reads many small RADOS objects at once. It never writes.

It calls librados' C interface, because Ceph's Python bindings cannot put an object's time,
attributes and omap into one operation: with them the same list costs twice the CPU.

`object_reader.py CONF KEYRING` serves it in a monitor's container by lines of JSON: first the
arguments of `ObjectReader`, then lists of reads. Images bring Python 3.6 or later.
"""

# ruff: noqa: UP006, UP035

import ctypes
import errno
import json
import sys
import time
from collections import Counter, deque
from ctypes import byref, c_size_t, c_void_p, string_at
from typing import Any, Dict, Iterable, List, NamedTuple, Optional

IN_FLIGHT = 128
MAX_TIMEOUTS = 64
"""After so many in one pool, its other reads count as timed out at once."""
PAGE = 1024


class NotConnected(OSError):
    """With librados' errno."""


class Read(NamedTuple):
    """`prefix`: read the omap keys that begin with it. `length`: read so many bytes of data, from
    `offset`. `stat`: read the size and the attributes, which erasure-coded pools have too."""

    pool: int
    namespace: str
    name: str
    prefix: Optional[str] = None
    length: int = 0
    offset: int = 0
    stat: bool = False


class Found(NamedTuple):
    """`code` is 0 or an errno. `mtime`, `xattrs` and `size` come with the omap or `stat`."""

    code: int
    mtime: int = 0
    xattrs: Dict[bytes, bytes] = {}
    omap: Dict[bytes, bytes] = {}
    data: bytes = b""
    size: int = 0


class _Operation:
    """One read in flight. librados writes into its members until it is complete."""

    def __init__(self, lib: Any, pool: c_void_p, number: int, read: Read, after: bytes) -> None:
        self.lib, self.number, self.read = lib, number, read
        self.handle, self.completion = c_void_p(lib.rados_create_read_op()), c_void_p()
        self.has_stat = read.stat or read.prefix is not None
        if self.has_stat:
            self.attributes, self.size, self.mtime = c_void_p(), ctypes.c_uint64(), ctypes.c_long()
            lib.rados_read_op_stat(self.handle, byref(self.size), byref(self.mtime), None)
            lib.rados_read_op_getxattrs(self.handle, byref(self.attributes), None)
        if read.prefix is not None:
            self.keys, self.more = c_void_p(), ctypes.c_ubyte()
            results = byref(self.keys), byref(self.more), None
            page = ctypes.c_uint64(PAGE)
            lib.rados_read_op_omap_get_vals2(
                self.handle, after, read.prefix.encode(), page, *results
            )
        if read.length:
            self.buffer, self.length = ctypes.create_string_buffer(read.length), c_size_t()
            extent = ctypes.c_uint64(read.offset), c_size_t(read.length)
            lib.rados_read_op_read(self.handle, *extent, self.buffer, byref(self.length), None)
        lib.rados_aio_create_completion(None, None, None, byref(self.completion))
        lib.rados_ioctx_set_namespace(pool, read.namespace.encode())
        lib.rados_aio_read_op_operate(self.handle, pool, self.completion, read.name.encode(), 0)

    def finish(self) -> Found:
        lib, mtime, stored, data = self.lib, 0, 0, b""
        xattrs, omap = {}, {}
        code = max(0, -lib.rados_aio_get_return_value(self.completion))
        key, value, size = ctypes.c_char_p(), c_void_p(), c_size_t()
        into = byref(key), byref(value), byref(size)
        if self.read.prefix is not None:
            while not code and not lib.rados_omap_get_next(self.keys, *into) and key:
                omap[key.value or b""] = string_at(value, size.value)
            lib.rados_omap_get_end(self.keys)
        if self.has_stat:
            while not code and not lib.rados_getxattrs_next(self.attributes, *into) and key:
                xattrs[key.value or b""] = string_at(value, size.value)
            lib.rados_getxattrs_end(self.attributes)
            mtime, stored = self.mtime.value, self.size.value
        if self.read.length and not code:
            data = string_at(self.buffer, self.length.value)
        lib.rados_aio_release(self.completion)
        lib.rados_release_read_op(self.handle)
        return Found(code, mtime, xattrs, omap, data, stored)


class ObjectReader:
    """A connection. Raises NotConnected. `options` must bound every wait."""

    def __init__(self, conf: str, cluster: str, client: str, options: Dict[str, str]) -> None:
        try:
            self._lib = lib = ctypes.CDLL("librados.so.2")
        except OSError as error:
            raise NotConnected(errno.ELIBACC, str(error)) from error
        lib.rados_create_read_op.restype = c_void_p
        self._handle = handle = c_void_p()
        self._pools: Dict[int, c_void_p] = {}
        _checked(lib.rados_create2(byref(handle), cluster.encode(), client.encode(), c_size_t(0)))
        try:
            _checked(lib.rados_conf_read_file(handle, conf.encode()))
            for name, value in options.items():
                _checked(lib.rados_conf_set(handle, name.encode(), value.encode()))
            _checked(lib.rados_connect(handle))
        except OSError:
            self.close()
            raise

    def close(self) -> None:
        for pool in filter(None, self._pools.values()):
            self._lib.rados_ioctx_destroy(pool)
        self._lib.rados_shutdown(self._handle)

    def read(self, reads: Iterable[Read]) -> List[Found]:
        """One result for each. Objects in inactive PGs do not hold up the others."""
        waiting = deque((number, read, b"") for number, read in enumerate(reads))
        results = [Found(errno.ETIMEDOUT)] * len(waiting)
        timeouts: Any = Counter()
        flying: Any = []
        while waiting or flying:
            while waiting and len(flying) < IN_FLIGHT:
                number, read, after = waiting.popleft()
                pool = self._pool(read.pool)
                if pool and timeouts[read.pool] < MAX_TIMEOUTS:
                    flying.append(_Operation(self._lib, pool, number, read, after))
                else:
                    results[number] = Found(errno.ETIMEDOUT if pool else errno.ENOENT)
            unfinished = []
            for operation in flying:
                if not self._lib.rados_aio_is_complete(operation.completion):
                    unfinished.append(operation)
                    continue
                found, number = operation.finish(), operation.number
                timeouts[operation.read.pool] += found.code == errno.ETIMEDOUT
                if found.omap and operation.more:
                    waiting.append((number, operation.read, max(found.omap)))
                if not found.code and not results[number].code:
                    results[number].omap.update(found.omap)
                else:
                    results[number] = found
            if len(unfinished) * 2 > len(flying):
                time.sleep(0.001)
            flying = unfinished
        return results

    def _pool(self, number: int) -> c_void_p:
        """Null if there is no such pool."""
        if number not in self._pools:
            self._pools[number] = pool = c_void_p()
            self._lib.rados_ioctx_create2(self._handle, ctypes.c_int64(number), byref(pool))
        return self._pools[number]


def _checked(result: int) -> None:
    if result < 0:
        raise NotConnected(-result, "")


def to_json(found: Found) -> Any:
    maps = [{key.hex(): value.hex() for key, value in each.items()} for each in found[2:4]]
    return [found.code, found.mtime, maps, found.data.hex(), found.size]


def from_json(value: Any) -> Found:
    code, mtime, maps, data, size = value
    xattrs, omap = ({bytes.fromhex(key): bytes.fromhex(it[key]) for key in it} for it in maps)
    return Found(int(code), int(mtime), xattrs, omap, bytes.fromhex(data), int(size))


def main(conf: str, keyring: str) -> None:
    cluster, client, options = json.loads(sys.stdin.readline())
    try:
        reader = ObjectReader(conf, cluster, client, {**options, "keyring": keyring})
    except OSError as error:
        sys.exit(error.errno or errno.EIO)
    for line in sys.stdin:
        results = reader.read(Read(*each) for each in json.loads(line))
        print(json.dumps([to_json(found) for found in results]), flush=True)
    reader.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
