"""Does one thing with many RBD images at once, through librbd's C interface.

`rbd` takes one image a call, by its name, and needs more time to start than to demote it. This
program opens images by their ids, and shares one connection among them.

`image_worker.py CONF KEYRING` reads one JSON document with `cluster`, `client`, `options`, `action`
and `images`. It writes `[errno, result]` for each image. Containers bring Python 3.6 or later.
"""

# ruff: noqa: UP006, UP035

import contextlib
import ctypes
import errno
import hashlib
import json
import struct
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from ctypes import byref, c_bool, c_char_p, c_int, c_int64, c_size_t, c_uint32, c_uint64, c_void_p
from typing import Any, Callable, Dict, Iterable, Iterator, List

from . import copy_rollback
from .copy_content import Content, History
from .image_header import INVALID_OBJECT_MAP, NON_PRIMARY, Header, header_object
from .rados_pool import Pool, checked

AT_ONCE = 32
"""Most of the time, an image waits for a monitor or for rbd-mirror."""
READERS_AT_ONCE = 4
SNAPSHOT_MODE = 1
STUCK_SECONDS = 12.0
"""A working rbd-mirror closes an image within one of the promotion's waits of five seconds."""
BLOCKLIST_SECONDS = 3600
COMPARISONS = "checksums", "zeros", "checksums_with_zeros"
READ_ONLY = ("clients", "last_complete", "content_at_rest", *COMPARISONS)
SECTOR = 512
_EMPTY_SECTOR = bytes(SECTOR)
_STARTED = time.monotonic()
_IGNORE_PROGRESS = ctypes.CFUNCTYPE(c_int, c_uint64, c_uint64, c_void_p)(lambda *_: 0)

Given = Dict[str, Any]


class _Watcher(ctypes.Structure):
    _fields_ = (("address", c_char_p), ("instance", c_int64), ("cookie", c_uint64))


class _MirrorInfo(ctypes.Structure):
    _fields_ = (("global_id", c_char_p), ("state", c_int), ("primary", c_bool))


class Actions:
    """Each public method is an action on one open image, and may be repeated."""

    def __init__(self, connection: "Connection", pool: Pool, image: c_void_p) -> None:
        self._connection = connection
        self._rbd = connection.rbd
        self._pool = pool
        self._image = image

    def clients(self, given: Given) -> List[str]:
        """Return the addresses of those that have it open, except for the `daemons`."""
        ignored = {self._connection.instance, *given["daemons"]}
        watchers = [watcher for watcher in self._watchers() if watcher.instance not in ignored]
        return sorted({_without_type(watcher.address.decode()) for watcher in watchers})

    def demote(self, given: Given) -> None:
        """Demote it, unless a client has it open that is not among the `accepted_clients`."""
        if not self._is_primary():
            return
        if given["accepted_clients"] is not None:
            others = sorted(set(self.clients(given)) - set(given["accepted_clients"]))
            if others:
                raise OSError(errno.EBUSY, "It is in use by " + ", ".join(others))
        checked(self._rbd.rbd_mirror_image_demote(self._image))

    def promote(self, given: Given) -> None:
        """Promote it. With `force`, it gets the content of its last complete copy first."""
        if not self._is_primary():
            has_ended = threading.Event()
            watchdog = threading.Thread(target=self._release, args=(given["daemons"], has_ended))
            watchdog.start()
            try:
                if given["force"]:
                    self._prepare_rollback(given)
                checked(self._rbd.rbd_mirror_image_promote(self._image, c_bool(given["force"])))
            finally:
                has_ended.set()
                watchdog.join()
        header = self._header(given)
        if header.features & NON_PRIMARY:
            self._finish_killed_promotion(header)
        if given["force"] and header.flags & INVALID_OBJECT_MAP:
            # If this fails, the image is only slower
            self._rbd.rbd_rebuild_object_map(self._image, _IGNORE_PROGRESS, None)

    def _finish_killed_promotion(self, header: Header) -> None:
        call = "set_features", struct.pack("<QQ", 0, NON_PRIMARY)
        self._pool.change(header_object(header.id), {}, {}, [call])
        self._pool.notify(header_object(header.id))
        # Its snapshot may be incomplete, for which the peer would wait until a new one replaces it.
        # Ceph refuses a new one if there is no peer
        self._rbd.rbd_mirror_image_create_snapshot(self._image, byref(c_uint64()))

    def _prepare_rollback(self, given: Given) -> None:
        while True:
            is_open = any(watcher.instance in given["daemons"] for watcher in self._watchers())
            history = History(self._header(given))
            if not copy_rollback.is_needed(history):
                return
            if is_open:  # rbd-mirror finishes its copy, or is blocklisted
                time.sleep(0.5)
                continue
            try:
                with self._data_pool(history.header, given) as data:
                    copy_rollback.prepare(history, self._pool, data)
            except OSError as error:
                if error.errno != errno.ECANCELED:
                    raise

    def last_complete(self, given: Given) -> List[str]:
        """Return which snapshot holds its last complete copy, within `seconds` for all images."""
        return self._examine(given, Content.find_last_complete)

    def content_at_rest(self, given: Given) -> List[str]:
        """Return what its complete mirror snapshot holds, within `seconds` for all images."""
        return self._examine(given, Content.find_at_rest)

    def _examine(self, given: Given, find: Callable[[Content], str]) -> List[str]:
        history = History(self._header(given))
        with self._data_pool(history.header, given) as data:
            return [find(Content(history, self._pool, data, _STARTED + given["seconds"]))]

    def _header(self, given: Given) -> Header:
        return Header(given["id"], self._pool.omap(header_object(given["id"])))

    @contextlib.contextmanager
    def _data_pool(self, header: Header, given: Given) -> Iterator[Pool]:
        pool_id = given["pool_id"] if header.data_pool is None else header.data_pool
        with contextlib.closing(self._connection.open_pool(pool_id, given["namespace"])) as pool:
            yield pool

    def _release(self, daemons: List[int], has_ended: threading.Event) -> None:
        """Blocklist each of the `daemons` that keeps the image open, until the promotion has ended.

        A forced promotion waits until rbd-mirror has closed the image. If the other cluster was lost
        in the middle of a copy, rbd-mirror waits for it without a limit, and so never does.
        """
        while not has_ended.wait(STUCK_SECONDS):
            with contextlib.suppress(OSError):  # the next round tries again
                for watcher in self._watchers():
                    if watcher.instance in daemons:
                        self._connection.blocklist(watcher.address)

    def enable(self, given: Given) -> None:
        """Set the `metadata`, and mirror it by snapshots."""
        for key, value in given["metadata"].items():
            checked(self._rbd.rbd_metadata_set(self._image, key.encode(), value.encode()))
        checked(self._rbd.rbd_mirror_image_enable2(self._image, SNAPSHOT_MODE))

    def snapshot(self, given: Given) -> None:
        """Remove the snapshots in `remove`, create those in `create`, and have that mirrored."""
        for name in given["remove"]:
            result = self._rbd.rbd_snap_remove(self._image, name.encode())
            checked(0 if result == -errno.ENOENT else result)
        for name in given["create"]:
            result = self._rbd.rbd_snap_create(self._image, name.encode())
            checked(0 if result == -errno.EEXIST else result)
        if given["by_snapshots"]:
            checked(self._rbd.rbd_mirror_image_create_snapshot(self._image, byref(c_uint64())))

    def checksums(self, given: Given) -> List[str]:
        """Return a checksum for each `block` from `start` to `end`, of the opened snapshot."""
        offsets = range(given["start"], given["end"], given["block"])
        return [_checksum(data) for data in self._blocks(given, offsets)]

    def zeros(self, given: Given) -> List[str]:
        """Return for the block at each of the `offsets` which sectors are zeros, as hexadecimal bits.

        Neither librbd nor librados' C interface tells a hole inside an object from written zeros.
        """
        found = []
        for data in self._blocks(given, given["offsets"]):
            starts = range(0, len(data), SECTOR)
            empty = (at for at in starts if _EMPTY_SECTOR.startswith(data[at : at + SECTOR]))
            found.append(format(sum(1 << at // SECTOR for at in empty), "x"))
        return found

    def checksums_with_zeros(self, given: Given) -> List[str]:
        """Return a checksum for the block at each of the `offsets`, as if it had these `zeros`."""
        found = []
        for number, block in enumerate(self._blocks(given, given["offsets"])):
            data, zeros = bytearray(block), int(given["zeros"][number], 16)
            for at in range(0, len(data), SECTOR):
                if zeros >> at // SECTOR & 1:
                    data[at : at + SECTOR] = _EMPTY_SECTOR[: len(data) - at]
            found.append(_checksum(memoryview(data)))
        return found

    def _blocks(self, given: Given, offsets: Iterable[int]) -> Iterator[memoryview]:
        """Yield the data of each `block`, up to `end`. The next one overwrites it."""
        buffer = ctypes.create_string_buffer(given["block"])
        for offset in offsets:
            length = c_size_t(min(given["block"], given["end"] - offset))
            count = checked(self._rbd.rbd_read(self._image, c_uint64(offset), length, buffer))
            yield memoryview(buffer)[:count]

    def _watchers(self) -> List[_Watcher]:
        count = c_size_t(16)
        while True:
            found = (_Watcher * count.value)()
            result = self._rbd.rbd_watchers_list(self._image, found, byref(count))
            if result != -errno.ERANGE:
                break
        checked(result)
        return list(found[: count.value])

    def _is_primary(self) -> bool:
        info = _MirrorInfo()
        size = c_size_t(ctypes.sizeof(info))
        checked(self._rbd.rbd_mirror_image_get_info(self._image, byref(info), size))
        return bool(info.primary)


def _checksum(data: memoryview) -> str:
    return hashlib.sha256(data).hexdigest()[:16]


def _without_type(address: str) -> str:
    kind, _, rest = address.partition(":")
    return rest if kind in ("v1", "v2", "any") else address


class Connection:
    def __init__(self, job: Given) -> None:
        self.rados = rados = ctypes.CDLL("librados.so.2")
        self.rbd = ctypes.CDLL("librbd.so.1")
        self.rbd.rbd_read.restype = ctypes.c_ssize_t
        rados.rados_get_instance_id.restype = c_uint64
        self._action = job["action"]
        self._handle = handle = c_void_p()
        names = job["cluster"].encode(), job["client"].encode()
        checked(rados.rados_create2(byref(handle), *names, c_uint64(0)))
        checked(rados.rados_conf_read_file(handle, job["conf"].encode()))
        for name, value in job["options"].items():
            checked(rados.rados_conf_set(handle, name.encode(), value.encode()))
        checked(rados.rados_connect(handle))
        self.instance: int = rados.rados_get_instance_id(handle)

    def run(self, given: Given) -> List[Any]:
        try:
            return [0, self._with_image(given)]
        except OSError as error:
            return [error.errno, error.strerror]

    def _with_image(self, given: Given) -> Any:
        rbd = self.rbd
        image = c_void_p()
        with contextlib.closing(self.open_pool(given["pool_id"], given["namespace"])) as pool:
            is_read_only = self._action in READ_ONLY
            open_image = rbd.rbd_open_by_id_read_only if is_read_only else rbd.rbd_open_by_id
            snapshot = given["snapshot"].encode() if "snapshot" in given else None
            checked(open_image(pool.handle, given["id"].encode(), byref(image), snapshot))
            try:
                return getattr(Actions(self, pool, image), self._action)(given)
            finally:
                rbd.rbd_close(image)

    def open_pool(self, pool_id: int, namespace: str) -> Pool:
        return Pool(self.rados, self._handle, pool_id, namespace)

    def blocklist(self, address: bytes) -> None:
        seconds = c_uint32(BLOCKLIST_SECONDS)
        checked(self.rados.rados_blocklist_add(self._handle, address, seconds))

    def close(self) -> None:
        self.rados.rados_shutdown(self._handle)


def main(conf: str, keyring: str) -> None:
    job = json.load(sys.stdin)
    job["conf"] = conf
    job["options"]["keyring"] = keyring
    try:
        connection = Connection(job)
    except OSError as error:
        sys.exit(error.errno or errno.ELIBACC)
    with ThreadPoolExecutor(READERS_AT_ONCE if job["action"] in COMPARISONS else AT_ONCE) as pool:
        results = list(pool.map(connection.run, job["images"]))
    print(json.dumps(results), flush=True)
    connection.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
