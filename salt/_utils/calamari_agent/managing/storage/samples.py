"""The places of a device that tell whether it is blank.

Plain dm-crypt, a database on a raw device and the disk of a virtual machine have no signature. Reading
a whole disk would take hours, so samples stand for it. A wipe zeroes the same places: a disk that
Calamari has wiped is then blank on any host, and stops being so when somebody fills it again.
"""

from __future__ import annotations

import errno
import os

EDGE = 1024**2
"""Bytes at each end of a device: most signatures are there."""
LENGTH = 64 * 1024
EVENLY_SPACED = 64
BLANK = (b"\x00", b"\xff")
"""What an unwritten disk reads as. Some flash memory gives the latter."""


def places(size: int) -> list[tuple[int, int]]:
    """Return the offset and length of each. They are denser at the start, where data begins."""
    offsets = {EDGE << power for power in range(size.bit_length())}
    offsets |= {size * number // EVENLY_SPACED // EDGE * EDGE for number in range(EVENLY_SPACED)}
    inner = [(offset, LENGTH) for offset in sorted(offsets) if EDGE <= offset <= size - LENGTH]
    return [*edges(size), *inner]


def edges(size: int) -> list[tuple[int, int]]:
    """Return the offset and length of both ends."""
    return [(offset, min(EDGE, size)) for offset in (0, max(0, size - EDGE))]


def read(descriptor: int, offset: int, length: int) -> bytes:
    """Return exactly these bytes. Raises OSError."""
    found = os.pread(descriptor, length, offset)
    if len(found) < max(1, length):
        raise OSError(errno.EIO, os.strerror(errno.EIO))
    return found


def first_data(path: str) -> int | None:
    """Return the offset of a sample that is not blank; None if all are. Raises OSError."""
    with open(path, "rb", buffering=0) as device:
        for offset, length in places(device.seek(0, os.SEEK_END)):
            sample = read(device.fileno(), offset, length)
            if all(sample.count(byte) < length for byte in BLANK):
                return offset
    return None
