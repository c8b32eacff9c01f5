"""Edits of an encoded OSD map: its override weights ("reweight"; 0: out), and its pools' version.

`osdmaptool` changes everything else that we want changed in a copy of the map, but of the weights it can
only mark one OSD out. The layout is that of Ceph's `OSDMap::encode` since Luminous; the map's own
checksum verifies that it was parsed correctly.
"""

from __future__ import annotations

import struct
from collections.abc import Mapping

ONE = 0x10000
"""The weight of an OSD that takes its full share."""
_HEADER = 6
"""Bytes of the version, the oldest reader's version and the length before each structure."""
_FIXED = 16 + 4 + 8 + 8
"""fsid, epoch, when it was created and modified."""
_OLDEST = 5
"""The version of the map's part for clients from which on the state of an OSD has 4 bytes."""
_PLAIN_POOL, _CHANGED_POOL = 29, 31
"""Versions of a pool's encoding: that of Ceph 14, and that of Ceph 19. Later ones append to it."""


class UnknownLayout(ValueError):
    """The bytes are not an OSD map that this code can read."""


def with_weights(encoded: bytes, weights: Mapping[int, int]) -> bytes:
    """The map with the override weights of these OSDs, of ONE at most. Raises UnknownLayout."""
    _, start, count = _places(encoded)
    for osd_id in weights:
        if not 0 <= osd_id < count:
            raise UnknownLayout(f"the OSD map has no osd.{osd_id}")
    return _patched(encoded, {start + 4 * osd_id: weight for osd_id, weight in weights.items()})


def for_older_tools(encoded: bytes) -> bytes:
    """Version 31 of a pool has changed the fields of version 30 in place, so earlier releases fail
    on it. Neither has anything that CRUSH uses, and a reader skips what follows the fields of the
    version that is stated. Raises UnknownLayout."""
    words = {
        at: int.from_bytes(bytes([_PLAIN_POOL]) + encoded[at + 1 : at + 4], "little")
        for at in _places(encoded)[0]
        if encoded[at] >= _CHANGED_POOL
    }
    return _patched(encoded, words)


def end_of_weights(encoded: bytes) -> int:
    """Return the offset of what follows the override weights. Raises UnknownLayout."""
    _, start, count = _places(encoded)
    return start + 4 * count


def _patched(encoded: bytes, words: Mapping[int, int]) -> bytes:
    """With these 32-bit values at their offsets, and its new checksum."""
    content = bytearray(encoded[:-4])
    checksum: int = struct.unpack("<I", encoded[-4:])[0]
    for at, value in words.items():
        before: int = struct.unpack_from("<I", content, at)[0]
        struct.pack_into("<I", content, at, value)
        checksum ^= _shifted(before ^ value, len(content) - at)
    return bytes(content) + struct.pack("<I", checksum)


def _places(encoded: bytes) -> tuple[list[int], int, int]:
    """Where each pool begins, where the weights begin, and how many of those there are."""

    def number(at: int) -> int:
        if at + 4 > len(encoded):
            raise UnknownLayout("the OSD map ends too early")
        found: int = struct.unpack_from("<I", encoded, at)[0]
        return found

    at = _HEADER
    if len(encoded) < 2 * _HEADER or encoded[at] < _OLDEST:
        raise UnknownLayout("the OSD map is of a release before Luminous")
    at += _HEADER + _FIXED
    pools, at = number(at), at + 4
    starts = []
    for _ in range(pools):
        at += 8  # its id
        starts.append(at)
        at += _HEADER + number(at + 2)
    names, at = number(at), at + 4
    for _ in range(names):
        at += 8
        at += 4 + number(at)
    at += 4 + 4  # the highest pool id, the flags
    osds = number(at)
    if number(at + 4) != osds or number(at + 8 + 4 * osds) != osds:
        raise UnknownLayout("the OSD map has no list of weights where it should be")
    weights = at + 8 + 4 * osds + 4
    if weights + 4 * osds + 4 > len(encoded):  # the checksum follows them
        raise UnknownLayout("the OSD map ends within its list of weights")
    return starts, weights, osds


def _shifted(remainder: int, length: int) -> int:
    """What a difference does to the CRC-32C of `length` bytes that begin with it.

    Going through megabytes would take Python a second; multiplying takes none.
    """
    power = 1 << 23  # x^8: one byte. The highest bit is x^0
    while length:
        if length & 1:
            remainder = _product(power, remainder)
        power = _product(power, power)
        length >>= 1
    return remainder


def _product(first: int, second: int) -> int:
    """Of two polynomials over GF(2), modulo that of CRC-32C."""
    product = 0
    for bit in range(31, -1, -1):
        if first >> bit & 1:
            product ^= second
        second = (second >> 1) ^ (0x82F63B78 if second & 1 else 0)
    return product
