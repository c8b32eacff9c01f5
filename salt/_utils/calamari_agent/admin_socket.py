"""A client for Ceph's admin socket protocol, so that no `ceph` process is needed."""

from __future__ import annotations

import contextlib
import json
import os
import re
import socket
import stat
import struct
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .protocol import ceph_json
from .settings import DEFAULT_RUN_DIR, ROOKS_RUN_DIR

# `<cluster>-<type>.<id>.asok`, with cephadm and some packages in a directory `<fsid>/`. Names
# without the cluster (`mon.a.asok`) match too.
_NAME = re.compile(
    r"^(?:(?P<cluster>[^.]+?)-)?(?P<type>mon|osd|mgr|mds|client\.rgw|client\.radosgw|rgw)"
    r"\.(?P<id>.+?)(?:\.\d+\.\d+)?\.asok$"
)
_MAX_REPLY = 64 * 1024 * 1024


class AdminSocketError(Exception):
    """The daemon did not respond on its admin socket."""


@dataclass(frozen=True)
class AdminSocket:
    """A daemon's socket, with the parts of its file name."""

    path: Path
    cluster: str
    type: str
    id: str
    incarnation: tuple[int, int] = (0, 0)
    """Inode and creation time (epoch ns); changes when the daemon restarts."""

    @property
    def service(self) -> str:
        """The name used in `services`: `ceph-osd.0`."""
        return f"{self.cluster}-{self.type}.{self.id}"

    @property
    def started(self) -> float:
        """When the daemon started, in epoch seconds."""
        return self.incarnation[1] / 1e9


def find(*run_dirs: Path) -> list[AdminSocket]:
    """Every daemon's socket in these directories and one level below (the `<fsid>/` layout)."""
    return [found for place in places(*run_dirs) for found in _in(place)]


def places(*run_dirs: Path) -> Iterator[Path]:
    """The directories that `find` searches, whether they exist or not."""
    of_rook = [Path(ROOKS_RUN_DIR)] if Path(DEFAULT_RUN_DIR) in run_dirs else []
    for run_dir in dict.fromkeys([*run_dirs, *of_rook]):
        yield run_dir
        with contextlib.suppress(OSError):
            yield from sorted(Path(item.path) for item in os.scandir(run_dir) if item.is_dir())


def _in(place: Path) -> Iterator[AdminSocket]:
    try:
        names = sorted(os.listdir(place))
    except OSError:
        return
    for name in names:
        match = _NAME.match(name)
        incarnation = _incarnation(place / name) if match else None
        if match and incarnation:
            yield AdminSocket(
                path=place / name,
                cluster=match["cluster"] or "ceph",
                type="rgw" if match["type"].startswith("client.") else match["type"],
                id=match["id"],
                incarnation=incarnation,
            )


def of_daemon(run_dir: Path, fsid: str, kind: str, name: str) -> Path:
    """The socket of a local daemon of this cluster. Raises AdminSocketError if none responds."""
    reason = "there is no such daemon on this host"
    for found in find(run_dir):
        if (found.type, found.id) != (kind, name):
            continue
        try:
            if ask(found.path, "config get", var="fsid").get("fsid") == fsid:
                return found.path
        except AdminSocketError as error:
            reason = str(error)
    raise AdminSocketError(reason)


def ask(path: Path, prefix: str, timeout: float = 5.0, **arguments: Any) -> Any:
    """Send one command to the socket and return its decoded JSON reply, within `timeout` seconds.

    Raises AdminSocketError if the connection fails, on a timeout, or if the reply is not JSON.
    """
    return ask_with_pid(path, prefix, timeout, **arguments)[0]


def ask_with_pid(
    path: Path, prefix: str, timeout: float = 5.0, **arguments: Any
) -> tuple[Any, int | None]:
    """Like `ask`, but also return the daemon's pid (SO_PEERCRED)."""
    raw, pid = _exchange(path, prefix, arguments, timeout)
    try:
        return ceph_json.loads(raw), pid
    except ValueError as error:
        text = raw[:200].decode("utf-8", "replace").strip()
        raise AdminSocketError(f"{path}: '{prefix}' returned {text!r}") from error


def pid_of(path: Path) -> int | None:
    """The pid of the listener. Sends no command, since a monitor logs each one."""
    with contextlib.suppress(OSError):
        return listener_of(path)
    return None


def listener_of(path: Path) -> int | None:
    """Like `pid_of`, but raises OSError."""
    with socket.socket(socket.AF_UNIX) as wire:
        wire.settimeout(1)
        _connect(wire, path)
        return _peer(wire)


def _peer(wire: socket.socket) -> int | None:
    return (
        struct.unpack("3i", wire.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))[0] or None
    )


def _exchange(path: Path, prefix: str, arguments: Any, timeout: float) -> tuple[bytes, int | None]:
    request = json.dumps({"prefix": prefix, "format": "json", **arguments}).encode() + b"\0"
    deadline = time.monotonic() + timeout
    try:
        with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as wire:
            wire.settimeout(timeout)
            _connect(wire, path)
            wire.sendall(request)
            (length,) = struct.unpack(">I", _read(wire, 4, deadline))
            if length > _MAX_REPLY:
                raise AdminSocketError(f"{path}: reply of {length} bytes refused")
            return _read(wire, length, deadline), _peer(wire)
    except socket.timeout as error:
        raise AdminSocketError(f"{path}: no response to '{prefix}' within {timeout:g} s") from error
    except OSError as error:
        raise AdminSocketError(f"{path}: {error.strerror or error}") from error


def _connect(wire: socket.socket, path: Path) -> None:
    """Also works for paths beyond the kernel's limit of 107 bytes."""
    if len(os.fsencode(path)) <= 107:
        wire.connect(str(path))
        return
    directory = os.open(path.parent, os.O_PATH)
    try:
        wire.connect(f"/proc/self/fd/{directory}/{path.name}")
    finally:
        os.close(directory)


def _read(wire: socket.socket, length: int, deadline: float) -> bytes:
    """Read exactly `length` bytes before the deadline, however slowly they arrive."""
    chunks: list[bytes] = []
    while length:
        left = deadline - time.monotonic()
        if left <= 0:
            raise socket.timeout
        wire.settimeout(left)
        chunk = wire.recv(min(length, 1 << 20))
        if not chunk:
            raise AdminSocketError("the daemon closed its admin socket without responding")
        chunks.append(chunk)
        length -= len(chunk)
    return b"".join(chunks)


def _incarnation(path: Path) -> tuple[int, int] | None:
    """See `AdminSocket.incarnation`; None if it is not a socket."""
    try:
        facts = path.stat()
    except OSError:
        return None
    return (facts.st_ino, facts.st_mtime_ns) if stat.S_ISSOCK(facts.st_mode) else None
