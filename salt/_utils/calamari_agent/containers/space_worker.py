"""Lists the objects of a pool with their sizes, or compares the snapshots of images. It only reads.

`space_worker.py CONF KEYRING` reads one JSON document with `cluster`, `client`, `options`, `action`
and the action's arguments. It writes `[errno, result]`. Containers bring Python 3.6 or later.
"""

# ruff: noqa: UP006, UP035

import ctypes
import errno
import json
import os
import signal
import sys
import time
from collections import defaultdict, deque
from ctypes import byref, c_int64, c_size_t, c_uint64, c_void_p, string_at
from typing import Any, Dict, Iterable, Iterator, List, Optional, Tuple

from ..protocol.space import prefix_of
from . import image_versions
from .image_worker import Connection
from .rados_pool import Pool, checked

ALL_NAMESPACES = "\x01"
PAGE = 1000
IN_FLIGHT = 16
"""Few enough that clients keep most of an OSD's time."""
MAX_GROUPS = 50_000
"""The objects with further prefixes count as one group."""

Given = Dict[str, Any]
Name = Tuple[bytes, bytes, bytes]
"""An object's namespace, name and locator."""


class _Item(ctypes.Structure):
    _fields_ = (
        ("name_length", c_size_t),
        ("name", c_void_p),
        ("namespace_length", c_size_t),
        ("namespace", c_void_p),
        ("locator_length", c_size_t),
        ("locator", c_void_p),
    )


def list_objects(connection: Connection, job: Given) -> Given:
    """List slices from `first` on, for `seconds`. Sizes are rounded up to a multiple of `unit`."""
    end = time.monotonic() + job["seconds"]
    groups: Dict[Tuple[str, str], List[int]] = defaultdict(lambda: [0, 0])
    listed = connection.open_pool(job["pool_id"], ALL_NAMESPACES)
    reading = connection.open_pool(job["pool_id"], "")
    number = job["first"]
    while number < job["slices"] and (number == job["first"] or time.monotonic() < end):
        names = _names(connection.rados, listed, number, job["slices"])
        for (namespace, name, _), size in _sizes(connection.rados, reading, names):
            key = namespace.decode(errors="replace"), prefix_of(name.decode(errors="replace"))
            group = groups[key if key in groups or len(groups) < MAX_GROUPS else ("", "")]
            group[0] += 1
            group[1] += -(-size // job["unit"]) * job["unit"]
        number += 1
    rows = [[*key, *sums] for key, sums in groups.items()]
    return {"slices": number - job["first"], "groups": rows}


def _names(rados: Any, pool: Pool, number: int, slices: int) -> Iterator[Name]:
    rados.rados_object_list_begin.restype = c_void_p
    rados.rados_object_list_end.restype = c_void_p
    whole_end = c_void_p(rados.rados_object_list_end(pool.handle))
    whole_start, cursor, end = (
        c_void_p(rados.rados_object_list_begin(pool.handle)) for _ in range(3)
    )
    part = c_size_t(number), c_size_t(slices), byref(cursor), byref(end)
    rados.rados_object_list_slice(pool.handle, whole_start, whole_end, *part)
    while rados.rados_object_list_cursor_cmp(pool.handle, cursor, end) < 0:
        items = (_Item * PAGE)()
        page = c_size_t(PAGE), None, c_size_t(0), items, byref(cursor)
        count = checked(rados.rados_object_list(pool.handle, cursor, end, *page))
        names = [
            (
                string_at(item.namespace, item.namespace_length),
                string_at(item.name, item.name_length),
                string_at(item.locator, item.locator_length),
            )
            for item in items[:count]
        ]
        rados.rados_object_list_free(c_size_t(count), items)
        yield from names


def _sizes(rados: Any, pool: Pool, names: Iterable[Name]) -> Iterator[Tuple[Name, int]]:
    """Leave out the objects that are gone, and those that only snapshots still have."""
    flying: Any = deque()

    def finish() -> Iterator[Tuple[Name, int]]:
        name, completion, size, _ = flying.popleft()
        rados.rados_aio_wait_for_complete(completion)
        result = rados.rados_aio_get_return_value(completion)
        rados.rados_aio_release(completion)
        if result != -errno.ENOENT:
            checked(result)
            yield name, size.value

    for name in names:
        if len(flying) >= IN_FLIGHT:
            yield from finish()
        completion, size, modified = c_void_p(), c_uint64(), c_int64()
        rados.rados_aio_create_completion(None, None, None, byref(completion))
        rados.rados_ioctx_set_namespace(pool.handle, name[0])
        rados.rados_ioctx_locator_set_key(pool.handle, name[2] or None)
        checked(
            rados.rados_aio_stat(pool.handle, name[1], completion, byref(size), byref(modified))
        )
        flying.append((name, completion, size, modified))
    while flying:
        yield from finish()


def compare_images(connection: Connection, job: Given) -> List[Optional[Given]]:
    """Return the `image_versions` of the first `images` that fit in `seconds`; None for an error."""
    end = time.monotonic() + job["seconds"]
    found: List[Optional[Given]] = []
    for given in job["images"]:
        try:
            found.append(image_versions.of(connection, given, job["samples"]))
        except OSError as error:
            if error.errno == errno.EPERM:
                raise
            found.append(None)
        if time.monotonic() > end:
            break
    return found


def main(conf: str, keyring: str) -> None:
    job = json.load(sys.stdin)
    signal.alarm(job["limit"])  # in a container, killing its parent may not reach it
    job["conf"] = conf
    job["options"]["keyring"] = keyring
    action = list_objects if job["action"] == "list_objects" else compare_images
    try:
        answer: List[Any] = [0, action(Connection(job), job)]
    except OSError as error:
        answer = [error.errno or errno.ELIBACC, error.strerror or str(error)]
    print(json.dumps(answer), flush=True)
    os._exit(0)  # librados would wait for the operations that are still in flight


if __name__ == "__main__":
    main(*sys.argv[1:])
