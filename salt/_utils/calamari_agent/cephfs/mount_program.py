"""Reads directories, or sets the quotas of one, through libcephfs. It never opens a file.

A process of its own, because libcephfs waits for ever for an MDS that is down:
`mount_program.py CONF KEYRING` takes its task as JSON and prints JSON. It calls the C interface, so
it needs no bindings. Containers bring Python 3.6 or later.
"""

# ruff: noqa: UP006, UP035

import contextlib
import ctypes
import errno
import heapq
import json
import os
import signal
import sys
import time
import zlib
from ctypes import byref, c_size_t, c_void_p
from operator import itemgetter
from typing import Any, Dict, Iterator, List, Optional, Tuple

_IS_DIRECTORY = 4
_IS_FILE = 8
_STATX_INO = 0x100
_NUMBERS = {
    "used_bytes": "ceph.dir.rbytes",
    "files": "ceph.dir.rfiles",
    "subdirectories": "ceph.dir.subdirs",
    "quota_bytes": "ceph.quota.max_bytes",
    "quota_files": "ceph.quota.max_files",
}


class _Entry(ctypes.Structure):
    _fields_ = (
        ("inode", ctypes.c_uint64),
        ("offset", ctypes.c_int64),
        ("length", ctypes.c_ushort),
        ("type", ctypes.c_ubyte),
        ("name", ctypes.c_char * 256),
    )


class _SnapInfo(ctypes.Structure):
    _fields_ = (
        ("id", ctypes.c_uint64),
        ("count", c_size_t),
        ("metadata", ctypes.POINTER(ctypes.c_char_p * 2)),
    )


def _checked(result: int) -> int:
    if result < 0:
        raise OSError(-result, os.strerror(-result))
    return result


class Mount:
    """Its methods raise OSError."""

    def __init__(self, conf: str, user: str, options: Dict[str, str], filesystem: str) -> None:
        try:
            self._lib = lib = ctypes.CDLL("libcephfs.so.2")
        except OSError as error:
            raise OSError(errno.ELIBACC, str(error)) from error
        self._handle = handle = c_void_p()
        _checked(lib.ceph_create(byref(handle), user.encode()))
        _checked(lib.ceph_conf_read_file(handle, conf.encode()))
        for name, value in options.items():
            _checked(lib.ceph_conf_set(handle, name.encode(), value.encode()))
        _checked(lib.ceph_init(handle))
        _checked(lib.ceph_select_filesystem(handle, filesystem.encode()))
        _checked(lib.ceph_mount(handle, b"/"))

    def close(self) -> None:
        self._lib.ceph_unmount(self._handle)

    def entries(self, path: bytes) -> Iterator[Tuple[bytes, bool]]:
        """Names, and whether each is a directory."""
        return ((name, kind == _IS_DIRECTORY) for name, kind in self.typed_entries(path))

    def typed_entries(self, path: bytes) -> Iterator[Tuple[bytes, int]]:
        """Yield each name with its `d_type`."""
        directory, entry = c_void_p(), _Entry()
        _checked(self._lib.ceph_opendir(self._handle, path, byref(directory)))
        try:
            while _checked(self._lib.ceph_readdir_r(self._handle, directory, byref(entry))):
                if entry.name not in (b".", b".."):
                    yield entry.name, entry.type
        finally:
            self._lib.ceph_closedir(self._handle, directory)

    def attribute(self, path: bytes, name: str) -> Optional[str]:
        value = ctypes.create_string_buffer(256)
        size = self._lib.ceph_getxattr(self._handle, path, name.encode(), value, c_size_t(256))
        return None if size == -errno.ENODATA else value.raw[: _checked(size)].decode()

    def set_attribute(self, path: bytes, name: str, value: bytes) -> None:
        size = c_size_t(len(value))
        _checked(self._lib.ceph_setxattr(self._handle, path, name.encode(), value, size, 0))

    def snapshot_directory(self, path: bytes) -> bytes:
        name = ctypes.create_string_buffer(256)
        _checked(self._lib.ceph_conf_get(self._handle, b"client_snapdir", name, c_size_t(256)))
        return path + b"/" + name.value

    def snapshots(self, path: bytes) -> Iterator[str]:
        for found, _ in self.entries(self.snapshot_directory(path)):
            yield found.decode(errors="replace")

    def snapshot_facts(self, path: bytes) -> Dict[str, Any]:
        """Return its id and time, and the id of its original if cephfs-mirror has made it."""
        info = _SnapInfo()
        _checked(self._lib.ceph_get_snap_info(self._handle, path, byref(info)))
        metadata = {key: value for key, value in info.metadata[: info.count]}  # noqa: C416
        self._lib.ceph_free_snap_info_buffer(byref(info))
        source_id = metadata.get(b"primary_snap_id", b"")
        return {
            "id": info.id,
            "created": float(self.attribute(path, "ceph.snap.btime") or 0),
            "source_id": int(source_id) if source_id.isdigit() else None,
        }

    def inode(self, path: bytes) -> int:
        statx = (ctypes.c_uint64 * 32)()  # `struct ceph_statx` has it at byte 24
        _checked(self._lib.ceph_statx(self._handle, path, statx, _STATX_INO, 0))
        return int(statx[3])

    def facts(self, path: bytes) -> Dict[str, Any]:
        changed = self.attribute(path, "ceph.dir.rctime")
        if changed is None:
            raise OSError(errno.ENOTDIR, os.strerror(errno.ENOTDIR))
        facts = {key: int(self.attribute(path, name) or 0) for key, name in _NUMBERS.items()}
        facts["inode"] = self.inode(path)
        return dict(facts, path=path.decode(errors="replace"), changed=int(float(changed)))


def browse(mount: Mount, path: bytes, task: Dict[str, Any]) -> Any:
    """At most `most` subdirectories, and those that are found within `seconds`."""
    own, children, end = mount.facts(path), [], time.monotonic() + task["seconds"]
    wanted = min(own["subdirectories"], task["most"])
    for name, is_directory in mount.entries(path) if wanted else ():
        try:
            if is_directory:
                children.append(mount.facts(path.rstrip(b"/") + b"/" + name))
        except (FileNotFoundError, NotADirectoryError):
            continue  # removed meanwhile
        if len(children) >= wanted or time.monotonic() > end:
            break
    return {"directory": own, "children": children}


def content(mount: Mount, path: bytes, task: Dict[str, Any]) -> Any:
    """The recursive statistics lag, so only reading the directory shows that it is empty."""
    facts, snapshots = mount.facts(path), len(list(mount.snapshots(path)))
    if not any(mount.entries(path)):
        return {"used_bytes": 0, "entries": snapshots}
    below = int(mount.attribute(path, "ceph.dir.rentries") or 0) - 1
    return {"used_bytes": facts["used_bytes"], "entries": max(below, 1) + snapshots}


def snapshots(mount: Mount, path: bytes, task: Dict[str, Any]) -> Any:
    mount.facts(path)
    return list(mount.snapshots(path))


def largest(mount: Mount, path: bytes, task: Dict[str, Any]) -> Any:
    """Return the size of all files, the `most` largest subvolumes and directories of the root, and
    the largest with snapshots. Each search takes at most `seconds`. `pool` is that of a layout."""
    end = time.monotonic() + task["seconds"]

    def below(directory: bytes) -> Iterator[Tuple[int, bytes]]:
        for name, is_directory in mount.entries(directory):
            if time.monotonic() > end:
                return
            child = directory.rstrip(b"/") + b"/" + name
            holds_subvolumes = child == b"/volumes" or directory == b"/volumes"
            try:
                if is_directory and holds_subvolumes and name != b"_deleting":
                    yield from below(child)
                elif is_directory:
                    yield int(mount.attribute(child, _NUMBERS["used_bytes"]) or 0), child
            except (FileNotFoundError, NotADirectoryError):
                continue  # removed meanwhile

    found = []
    for size, directory in heapq.nlargest(task["most"], below(path)):
        with contextlib.suppress(FileNotFoundError):
            pool = mount.attribute(directory, "ceph.dir.layout.pool")
            name = directory.decode(errors="replace")
            found.append({"path": name, "used_bytes": size, "pool": pool})
    return {
        "used_bytes": mount.facts(path)["used_bytes"],
        "pool": mount.attribute(path, "ceph.dir.layout.pool"),
        "directories": found,
        "with_snapshots": heapq.nlargest(
            task["most"], _with_snapshots(mount, path, task["seconds"]), itemgetter("used_bytes")
        ),
    }


def _with_snapshots(mount: Mount, path: bytes, seconds: float) -> List[Dict[str, Any]]:
    """Find the directories that have snapshots of their own.

    `ceph.dir.rsnaps` counts the snapshots at and below a directory, so most are never opened.
    """
    found, waiting, end = [], [path], time.monotonic() + seconds
    while waiting and time.monotonic() < end:
        directory = waiting.pop()
        try:
            below = int(mount.attribute(directory, "ceph.dir.rsnaps") or 0)
            own = [it for it in mount.snapshots(directory) if it[0] != "_"] if below else []
            if own:
                size = int(mount.attribute(directory, "ceph.dir.rbytes") or 0)
                name = directory.decode(errors="replace")
                found.append({"path": name, "used_bytes": size, "snapshots": own[:100]})
            for entry, is_directory in mount.entries(directory) if below > len(own) else ():
                if is_directory:
                    waiting.append(directory.rstrip(b"/") + b"/" + entry)
                if time.monotonic() > end:
                    break
        except (FileNotFoundError, NotADirectoryError):
            continue  # removed meanwhile
    return found


def count_snapshots(mount: Mount, path: bytes, task: Dict[str, Any]) -> Any:
    """Counts the snapshots of those `paths` that exist and are reached within `seconds`."""
    found, end = {}, time.monotonic() + task["seconds"]
    for each in task["paths"]:
        try:
            names = list(mount.snapshots(each.encode()))
        except (FileNotFoundError, NotADirectoryError):
            continue
        # A snapshot of a parent directory is listed as `_<name>_<inode>`
        own = sum(name.startswith(task["prefix"]) for name in names)
        above = sum(name.startswith("_" + task["prefix"]) for name in names)
        found[each] = {"own": own, "above": above, "other": len(names) - own - above}
        if time.monotonic() > end:
            break
    return found


def mirror_snapshots(mount: Mount, path: bytes, task: Dict[str, Any]) -> Any:
    """List the snapshots of those `paths` that are reached within `seconds`."""
    found: Dict[str, Any] = {}
    end = time.monotonic() + task["seconds"]
    for directory in task["paths"]:
        try:
            found[directory] = list(_snapshots_by_path(mount, directory.encode()).values())
        except (FileNotFoundError, NotADirectoryError):
            found[directory] = None
        if time.monotonic() > end:
            break
    return {"origin": mount.attribute(path, "ceph.mirror.info") or "", "directories": found}


def mirror_files(mount: Mount, path: bytes, task: Dict[str, Any]) -> Any:
    """Count the regular files in the snapshot with the id `snapshot`, for at most `seconds`."""
    roots = [
        root for root, it in _snapshots_by_path(mount, path).items() if it["id"] == task["snapshot"]
    ]
    if not roots:
        raise OSError(errno.ESTALE, "The snapshot has been removed")
    found = {"count": 0, "checksum": 0, "is_complete": False}
    waiting, end = [b""], time.monotonic() + task["seconds"]
    while waiting:
        directory = waiting.pop()
        for name, kind in mount.typed_entries(roots[0] + directory):
            if time.monotonic() > end:
                return found
            if kind == _IS_DIRECTORY:
                waiting.append(directory + b"/" + name)
            elif kind == _IS_FILE:
                found["count"] += 1
                found["checksum"] += zlib.crc32(directory + b"/" + name)
    return dict(found, is_complete=True)


def _snapshots_by_path(mount: Mount, path: bytes) -> Dict[bytes, Dict[str, Any]]:
    directory = mount.snapshot_directory(path)
    found = {}
    for name, _ in list(mount.entries(directory)):
        if name.startswith(b"_"):  # it belongs to a parent directory
            continue
        try:
            found[directory + b"/" + name] = mount.snapshot_facts(directory + b"/" + name)
        except FileNotFoundError:
            continue  # removed meanwhile
    return found


def set_quotas(mount: Mount, path: bytes, task: Dict[str, Any]) -> Any:
    if task["inode"] not in (None, mount.facts(path)["inode"]):
        raise OSError(errno.EBUSY, "The directory was replaced after this request was made")
    for key, value in task["quotas"].items():
        mount.set_attribute(path, _NUMBERS[key], str(value).encode())


_VERBS = {
    verb.__name__: verb
    for verb in (
        browse,
        content,
        largest,
        snapshots,
        count_snapshots,
        mirror_snapshots,
        mirror_files,
        set_quotas,
    )
}


def main(conf: str, keyring: str) -> None:
    task, mount = json.load(sys.stdin), None
    signal.alarm(task["limit"])  # in a container, killing its parent may not reach it
    try:
        options = dict(task["options"], keyring=keyring)
        mount = Mount(conf, task["user"], options, task["filesystem"])
        answer = {"result": _VERBS[task["verb"]](mount, task["path"].encode(), task)}
    except OSError as error:
        answer = {"errno": error.errno, "message": error.strerror, "mounted": bool(mount)}
    print(json.dumps(answer), flush=True)
    if mount:
        mount.close()
    os._exit(0)


if __name__ == "__main__":
    main(*sys.argv[1:])
