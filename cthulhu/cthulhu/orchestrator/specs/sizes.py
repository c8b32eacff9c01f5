"""Sizes of disks, as people write them.

Units count in 1024, as in what `ceph-volume inventory` prints and Ceph compares with: a disk that is
sold as 4 TB has 3.64 TB.
"""

from __future__ import annotations

import re
from typing import NamedTuple

from .errors import SpecInvalid

_SIZE = re.compile(r"\s*(\d+(?:\.\d+)?)\s*(?:([KMGTP])I?B?|B|)\s*", re.IGNORECASE)
_UNITS = ("", "K", "M", "G", "T", "P")


class Size(NamedTuple):
    """`unit` is in bytes."""

    number: float
    unit: int

    @property
    def bytes(self) -> int:
        return int(self.number * self.unit)

    def of(self, size: float) -> float:
        """So many bytes in the unit of this one, rounded as `ceph-volume inventory` does."""
        return round(size / self.unit, 2)


class SizeRange(NamedTuple):
    """Both ends belong to it; None is an open end."""

    low: Size | None
    high: Size | None

    def fits(self, size: float) -> bool:
        """Whether a disk with so many bytes is in it."""
        return (self.low is None or self.low.of(size) >= self.low.number) and (
            self.high is None or self.high.of(size) <= self.high.number
        )


def parse_size(text: str | int) -> Size:
    """`10G`, `10 GB`, `1.5 TiB`, or bytes. Raises SpecInvalid."""
    match = _SIZE.fullmatch(str(text))
    if not match:
        raise SpecInvalid(f"`{text}` is not a size", "Write a number and a unit, such as 10GB")
    return Size(float(match[1]), 1024 ** _UNITS.index((match[2] or "").upper()))


def parse_range(text: str) -> SizeRange:
    """`10G` (just that), `10G:40G`, `10G:` (at least), `:40G` (at most). Raises SpecInvalid."""
    first, colon, last = text.partition(":")
    if not colon:
        return SizeRange(parse_size(text), parse_size(text))
    low = parse_size(first) if first.strip() else None
    high = parse_size(last) if last.strip() else None
    if low is None and high is None:
        raise SpecInvalid(f"`{text}` has no lower or upper limit", "Write 10G:40G, 10G: or :40G")
    if low and high and (low.unit == 1) != (high.unit == 1):
        raise SpecInvalid(f"One end of `{text}` has no unit", "Write 10G:40G")
    if low and high and low.bytes > high.bytes:
        raise SpecInvalid(f"The limits of `{text}` are reversed", f"Write {last}:{first}")
    return SizeRange(low, high)


def readable(size: float) -> str:
    """`3.64 TB`, as `ceph-volume inventory` prints it."""
    power = 0
    while size >= 1024 and power < len(_UNITS) - 1:
        size, power = size / 1024, power + 1
    return f"{size:.2f} {_UNITS[power]}B"
