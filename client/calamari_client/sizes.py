"""How sizes are written in commands, cluster specs and plans. Every unit is a power of 1024.

The web UI has the same rules in format/bytes.ts; tests/client/sizes.json tests both.
"""

from __future__ import annotations

import re
from fractions import Fraction

UNITS = ("B", "KiB", "MiB", "GiB", "TiB", "PiB")
_SIZE = re.compile(r"(\d{1,999}(?:\.\d{1,999})?)\s*(?:([KMGTP])I?B?|(B))?")
_FAULTS = {
    "comma": ("must have no comma", "Write 1000 GiB or 1.5 TiB"),
    "unit": (f"needs one of the units {', '.join(UNITS)}", "Add a unit, and use no comma: 1.5 TiB"),
    "size": ("is not a size", "Write a number and a unit, such as 10 GiB"),
}


class NotASize(ValueError):
    """`cause` continues a sentence that begins with the input."""

    def __init__(self, fault: str) -> None:
        self.cause, self.remedy = _FAULTS[fault]
        super().__init__(f"{self.cause}. {self.remedy}")


def parse(text: str, bare_from: int | None = None) -> int:
    """Bytes, rounded down. Raises NotASize.

    Only 0 needs no unit, and numbers of at least `bare_from`: `rbd` takes a bare number as MiB,
    and `ceph` as bytes.
    """
    found = _SIZE.fullmatch(text.strip().upper())
    if not found:
        raise NotASize("comma" if "," in text else "size")
    number, unit = Fraction(found[1]), found[2] or found[3]
    if number and not unit and (bare_from is None or number < bare_from):
        raise NotASize("unit")
    size = int(number * 1024 ** "BKMGTP".index(unit or "B"))
    if number and not size:  # 0 would remove a quota
        raise NotASize("size")
    return size


def exact(size: int) -> str:
    """`1.5 TiB`: in the largest unit in which two decimals parse to the same size."""
    for power in range(_power_of(size), 0, -1):
        hundredths = -(-size * 100 // 1024**power)
        if hundredths * 1024**power // 100 == size:
            number = f"{hundredths // 100}.{hundredths % 100:02}".rstrip("0").rstrip(".")
            return f"{number} {UNITS[power]}"
    return f"{size} B"


def rounded(size: int) -> str:
    """`1.5TiB`: one word, because scripts split the columns of a table at spaces."""
    power = _power_of(size)
    return f"{round(size / 1024**power, 1):g}{UNITS[power]}"


def _power_of(size: int) -> int:
    return min(max(size.bit_length() - 1, 0) // 10, len(UNITS) - 1)
