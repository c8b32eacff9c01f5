"""Month: a calendar month in UTC."""

from __future__ import annotations

import calendar
import re
import time
from collections.abc import Iterator
from typing import NamedTuple

from ..errors import Invalid

KEPT_MONTHS = 24
"""Beside the current one."""


class Month(NamedTuple):
    """Its times are epoch seconds."""

    year: int
    number: int

    @classmethod
    def of(cls, moment: float) -> Month:
        return cls(*time.gmtime(moment)[:2])

    @classmethod
    def current(cls) -> Month:
        return cls.of(time.time())

    @classmethod
    def parse(cls, text: str) -> Month:
        """Read `2027-01` or `last`. Raises Invalid."""
        if text == "last":
            return cls.current().plus(-1)
        if found := re.fullmatch("([0-9]{4})-(0[1-9]|1[0-2])", text):
            return cls(int(found[1]), int(found[2]))
        raise Invalid("Must be a month such as 2027-01, or last", field="month")

    def __str__(self) -> str:
        return f"{self.year:04}-{self.number:02}"

    def plus(self, months: int) -> Month:
        years, index = divmod(self.number - 1 + months, 12)
        return Month(self.year + years, index + 1)

    @property
    def start(self) -> int:
        return calendar.timegm((self.year, self.number, 1, 0, 0, 0))

    @property
    def end(self) -> int:
        return self.plus(1).start


def split(since: float, until: float) -> Iterator[tuple[Month, float, float]]:
    """Yield the part of a period that lies in each month."""
    while since < until:
        month = Month.of(since)
        end = min(until, month.end)
        yield month, since, end
        since = end
