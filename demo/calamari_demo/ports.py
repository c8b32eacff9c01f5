"""Finding and reserving free TCP ports on the loopback interface."""

from __future__ import annotations

import fcntl
import os
import socket
import struct
import tempfile
from collections.abc import Mapping
from pathlib import Path

from calamari_demo.errors import DemoError, PortTaken

LOOPBACK = "127.0.0.1"


def is_free(port: int) -> bool:
    with socket.socket(socket.AF_INET, socket.SOCK_STREAM) as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind((LOOPBACK, port))
        except OSError:
            return False
    return True


def require_free(wanted: Mapping[int, str]) -> None:
    """Raise PortTaken for the first port in use; `wanted` maps each port to its CLI option."""
    for port, option in wanted.items():
        if not is_free(port):
            raise PortTaken(
                f"Port {port} on {LOOPBACK} is in use by another program;"
                f" choose another with {option}"
            )


class Band:
    """A range of ports, reserved among the callers of `claim_band` until `release` or exit.

    The reservation is a byte-range lock on one file, which the kernel drops even after a SIGKILL.
    """

    def __init__(self, start: int, size: int, lock: int) -> None:
        self.start = start
        self.size = size
        self._lock = lock

    def release(self) -> None:
        os.close(self._lock)


def claim_band(size: int, low: int = 21_000, high: int = 32_000) -> Band:
    """Reserve `size` consecutive free ports; DemoError when there are none.

    `high` stays below Linux's ephemeral ports (32768).
    """
    path = Path(tempfile.gettempdir()) / f"calamari-ports-{os.getuid()}.lock"
    lock = os.open(path, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC | os.O_NOFOLLOW, 0o600)
    for start in range(low, high - size + 1, size):
        if _lock_bytes(lock, start, size):
            if all(is_free(port) for port in range(start, start + size)):
                return Band(start, size, lock)
            _lock_bytes(lock, start, size, fcntl.F_UNLCK)
    os.close(lock)
    raise DemoError(f"No {size} consecutive free ports between {low} and {high}")


def _lock_bytes(file: int, start: int, size: int, kind: int = fcntl.F_WRLCK) -> bool:
    """Lock or unlock a byte range for this open file; False when another holds it."""
    # struct flock on 64-bit Linux: l_type, l_whence, l_start, l_len, l_pid
    request = struct.pack("hh4xqqi4x", kind, os.SEEK_SET, start, size, 0)
    try:
        fcntl.fcntl(file, fcntl.F_OFD_SETLK, request)
    except (BlockingIOError, PermissionError):
        return False
    return True
