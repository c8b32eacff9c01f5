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
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from ctypes import byref, c_bool, c_char_p, c_int64, c_size_t, c_uint32, c_uint64, c_void_p
from typing import Any, Callable, Dict, List

AT_ONCE = 32
"""Most of the time, an image waits for a monitor or for rbd-mirror."""
READERS_AT_ONCE = 4
SNAPSHOT_MODE = 1
STUCK_SECONDS = 12.0
"""A working rbd-mirror closes an image within one of the promotion's waits of five seconds."""
BLOCKLIST_SECONDS = 3600
READ_ONLY = "clients", "checksums"

Given = Dict[str, Any]


class _Watcher(ctypes.Structure):
    _fields_ = (("address", c_char_p), ("instance", c_int64), ("cookie", c_uint64))


class _MirrorInfo(ctypes.Structure):
    _fields_ = (("global_id", c_char_p), ("state", ctypes.c_int), ("primary", c_bool))


def _checked(result: int) -> int:
    if result < 0:
        raise OSError(-result, "")
    return result


class Actions:
    """Each public method is an action on one open image, and may be repeated."""

    def __init__(
        self, rbd: Any, image: c_void_p, own_instance: int, blocklist: Callable[[bytes], None]
    ) -> None:
        self._rbd = rbd
        self._image = image
        self._own_instance = own_instance
        self._blocklist = blocklist

    def clients(self, given: Given) -> List[str]:
        """Return the addresses of those that have it open, except for the `daemons`."""
        ignored = {self._own_instance, *given["daemons"]}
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
        _checked(self._rbd.rbd_mirror_image_demote(self._image))

    def promote(self, given: Given) -> None:
        if self._is_primary():
            return
        has_ended = threading.Event()
        watchdog = threading.Thread(target=self._release, args=(given["daemons"], has_ended))
        watchdog.start()
        try:
            _checked(self._rbd.rbd_mirror_image_promote(self._image, c_bool(given["force"])))
        finally:
            has_ended.set()
            watchdog.join()

    def _release(self, daemons: List[int], has_ended: threading.Event) -> None:
        """Blocklist each of the `daemons` that keeps the image open, until the promotion has ended.

        A forced promotion waits until rbd-mirror has closed the image. If the other cluster was lost
        in the middle of a copy, rbd-mirror waits for it without a limit, and so never does.
        """
        while not has_ended.wait(STUCK_SECONDS):
            with contextlib.suppress(OSError):  # the next round tries again
                for watcher in self._watchers():
                    if watcher.instance in daemons:
                        self._blocklist(watcher.address)

    def enable(self, given: Given) -> None:
        """Set the `metadata`, and mirror it by snapshots."""
        for key, value in given["metadata"].items():
            _checked(self._rbd.rbd_metadata_set(self._image, key.encode(), value.encode()))
        _checked(self._rbd.rbd_mirror_image_enable2(self._image, SNAPSHOT_MODE))

    def snapshot(self, given: Given) -> None:
        """Remove the snapshots in `remove`, create those in `create`, and have that mirrored."""
        for name in given["remove"]:
            result = self._rbd.rbd_snap_remove(self._image, name.encode())
            _checked(0 if result == -errno.ENOENT else result)
        for name in given["create"]:
            result = self._rbd.rbd_snap_create(self._image, name.encode())
            _checked(0 if result == -errno.EEXIST else result)
        if given["by_snapshots"]:
            _checked(self._rbd.rbd_mirror_image_create_snapshot(self._image, byref(c_uint64())))

    def checksums(self, given: Given) -> List[str]:
        """Return a checksum for each `block` from `start` to `end`, of the opened snapshot."""
        buffer = ctypes.create_string_buffer(given["block"])
        found = []
        for offset in range(given["start"], given["end"], given["block"]):
            length = c_size_t(min(given["block"], given["end"] - offset))
            count = _checked(self._rbd.rbd_read(self._image, c_uint64(offset), length, buffer))
            found.append(hashlib.sha256(memoryview(buffer)[:count]).hexdigest()[:16])
        return found

    def _watchers(self) -> List[_Watcher]:
        count = c_size_t(16)
        while True:
            found = (_Watcher * count.value)()
            result = self._rbd.rbd_watchers_list(self._image, found, byref(count))
            if result != -errno.ERANGE:
                break
        _checked(result)
        return list(found[: count.value])

    def _is_primary(self) -> bool:
        info = _MirrorInfo()
        size = c_size_t(ctypes.sizeof(info))
        _checked(self._rbd.rbd_mirror_image_get_info(self._image, byref(info), size))
        return bool(info.primary)


def _without_type(address: str) -> str:
    kind, _, rest = address.partition(":")
    return rest if kind in ("v1", "v2", "any") else address


class Connection:
    def __init__(self, job: Given) -> None:
        self._rados = rados = ctypes.CDLL("librados.so.2")
        self._rbd = ctypes.CDLL("librbd.so.1")
        self._rbd.rbd_read.restype = ctypes.c_ssize_t
        rados.rados_get_instance_id.restype = c_uint64
        self._action = job["action"]
        self._handle = handle = c_void_p()
        names = job["cluster"].encode(), job["client"].encode()
        _checked(rados.rados_create2(byref(handle), *names, c_uint64(0)))
        _checked(rados.rados_conf_read_file(handle, job["conf"].encode()))
        for name, value in job["options"].items():
            _checked(rados.rados_conf_set(handle, name.encode(), value.encode()))
        _checked(rados.rados_connect(handle))

    def run(self, given: Given) -> List[Any]:
        try:
            return [0, self._with_image(given)]
        except OSError as error:
            return [error.errno, error.strerror]

    def _with_image(self, given: Given) -> Any:
        rados, rbd = self._rados, self._rbd
        pool = c_void_p()
        image = c_void_p()
        _checked(rados.rados_ioctx_create2(self._handle, c_int64(given["pool_id"]), byref(pool)))
        try:
            rados.rados_ioctx_set_namespace(pool, given["namespace"].encode())
            is_read_only = self._action in READ_ONLY
            open_image = rbd.rbd_open_by_id_read_only if is_read_only else rbd.rbd_open_by_id
            snapshot = given["snapshot"].encode() if "snapshot" in given else None
            _checked(open_image(pool, given["id"].encode(), byref(image), snapshot))
            try:
                own_instance = rados.rados_get_instance_id(self._handle)
                actions = Actions(rbd, image, own_instance, self._blocklist)
                return getattr(actions, self._action)(given)
            finally:
                rbd.rbd_close(image)
        finally:
            rados.rados_ioctx_destroy(pool)

    def _blocklist(self, address: bytes) -> None:
        seconds = c_uint32(BLOCKLIST_SECONDS)
        _checked(self._rados.rados_blocklist_add(self._handle, address, seconds))

    def close(self) -> None:
        self._rados.rados_shutdown(self._handle)


def main(conf: str, keyring: str) -> None:
    job = json.load(sys.stdin)
    job["conf"] = conf
    job["options"]["keyring"] = keyring
    try:
        connection = Connection(job)
    except OSError as error:
        sys.exit(error.errno or errno.ELIBACC)
    with ThreadPoolExecutor(READERS_AT_ONCE if job["action"] == "checksums" else AT_ONCE) as pool:
        results = list(pool.map(connection.run, job["images"]))
    print(json.dumps(results), flush=True)
    connection.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
