"""Disks of simulated hosts: loop devices over sparse files.

A holder process keeps each device open. The kernel detaches it when its last user exits, so a kill
leaves nothing behind.
"""

from __future__ import annotations

import errno
import fcntl
import os
import struct
import uuid
from pathlib import Path

from calamari_demo import processes
from calamari_demo.errors import DemoError

SIZE = 6 << 30
"""Bytes; below 5 GB Ceph refuses a disk."""
LOOP_CONTROL = Path("/dev/loop-control")
# linux/loop.h
LOOP_MAJOR = 7
CONFIGURE, SET_CAPACITY, GET_FREE = 0x4C0A, 0x4C07, 0x4C82
AUTOCLEAR = 4


def plug_in(directory: Path, place: Path, size: int = SIZE) -> Path:
    """Create a disk; returns its backing file in `place`, named like the device. DemoError."""
    place.mkdir(parents=True, exist_ok=True)
    file = place / f"new-{uuid.uuid4().hex}"
    with file.open("wb") as content:
        content.truncate(size)
    device, number = _attach(file)
    try:
        named = file.rename(place / f"loop{number}")
        log = directory / "disks.log"
        processes.spawn(directory, named.name, ["sleep", "infinity"], log=log, stdin=device)
    finally:
        os.close(device)
    return named


def _attach(file: Path) -> tuple[int, int]:
    """An open loop device over `file`, and its number."""
    backing = os.open(file, os.O_RDWR | os.O_CLOEXEC)
    control = os.open(LOOP_CONTROL, os.O_RDWR | os.O_CLOEXEC)
    # struct loop_config: fd, block size, then loop_info64 with nothing but its flags
    configuration = struct.pack("=II52xI240x", backing, 0, AUTOCLEAR)
    try:
        while True:
            number = fcntl.ioctl(control, GET_FREE)
            device = os.open(f"/dev/loop{number}", os.O_RDWR | os.O_CLOEXEC)
            try:
                fcntl.ioctl(device, CONFIGURE, configuration)
            except OSError as error:
                os.close(device)
                if error.errno != errno.EBUSY:  # another process took it first
                    raise
            else:
                return device, number
    except OSError as error:
        raise DemoError(f"There is no loop device for {file}: {error}") from error
    finally:
        os.close(control)
        os.close(backing)


def pull_out(directory: Path, file: Path) -> None:
    """Remove a disk permanently; its remaining users get I/O errors."""
    os.truncate(file, 0)
    device = os.open(f"/dev/{file.name}", os.O_RDONLY | os.O_CLOEXEC)
    try:
        fcntl.ioctl(device, SET_CAPACITY)
    finally:
        os.close(device)
    processes.end(directory, [file.name])
    file.unlink()
