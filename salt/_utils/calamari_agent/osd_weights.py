"""The override weights ("reweight"; 0: out) in an encoded OSD map.

`osdmaptool` changes everything else that we want changed in a copy of the map, but of these it can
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


class UnknownLayout(ValueError):
    """The bytes are not an OSD map that this code can read."""


def with_weights(encoded: bytes, weights: Mapping[int, int]) -> bytes:
    """The map with the override weights of these OSDs, of ONE at most. Raises UnknownLayout."""
    try:
        start, count = _place(encoded)
    except struct.error as error:
        raise UnknownLayout(f"the OSD map ends too early: {error}") from error
    content = bytearray(encoded[:-4])
    checksum: int = struct.unpack("<I", encoded[-4:])[0]
    for osd_id, weight in weights.items():
        if not 0 <= osd_id < count:
            raise UnknownLayout(f"the OSD map has no osd.{osd_id}")
        at = start + 4 * osd_id
        before: int = struct.unpack_from("<I", content, at)[0]
        struct.pack_into("<I", content, at, weight)
        checksum ^= _shifted(before ^ weight, len(content) - at)
    return bytes(content) + struct.pack("<I", checksum)


def _place(encoded: bytes) -> tuple[int, int]:
    """Where the weights begin, and how many there are."""

    def number(at: int) -> int:
        found: int = struct.unpack_from("<I", encoded, at)[0]
        return found

    at = _HEADER
    if len(encoded) < 2 * _HEADER or encoded[at] < _OLDEST:
        raise UnknownLayout("the OSD map is of a release before Luminous")
    at += _HEADER + _FIXED
    pools, at = number(at), at + 4
    for _ in range(pools):
        at += 8  # its id
        at += _HEADER + number(at + 2)
    names, at = number(at), at + 4
    for _ in range(names):
        at += 8
        at += 4 + number(at)
    at += 4 + 4  # the highest pool id, the flags
    osds = number(at)
    if number(at + 4) != osds or number(at + 8 + 4 * osds) != osds:
        raise UnknownLayout("the OSD map has no list of weights where it should be")
    return at + 8 + 4 * osds + 4, osds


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
