"""Intervals and retention in words, and in the letters of each release of Ceph.

Ceph has swapped two letters without converting stored schedules: `M` was minutes and `m` months.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from calamari_agent.protocol.cephfs import letter_of_months
from calamari_api.resources.fs_schedule import DAY, UNIT_SECONDS

_KEPT = {
    "keep_last": "n",
    "keep_hourly": "h",
    "keep_daily": "d",
    "keep_weekly": "w",
    "keep_yearly": "y",
}
KEEP_FIELDS = (*_KEPT, "keep_monthly")


def spec_of(every: int, unit: str) -> str:
    """Ceph's notation, with a letter that means the same in all releases."""
    if unit in ("months", "years"):
        return f"{every * UNIT_SECONDS[unit] // DAY}d"
    return f"{every}{unit[0]}"


@dataclass(frozen=True)
class Letters:
    minutes: str
    months: str

    @classmethod
    def of(cls, version: str) -> Letters:
        """For the active manager's version, such as `18.2.7`."""
        months = letter_of_months(version)
        return cls(months.swapcase(), months)

    def interval(self, spec: str) -> tuple[int, str]:
        every, letter = int(spec[:-1]), spec[-1]
        for unit in ("years", "months"):
            if letter == "d" and not every * DAY % UNIT_SECONDS[unit]:
                return every * DAY // UNIT_SECONDS[unit], unit
        units = {unit[0]: unit for unit in UNIT_SECONDS} | {self.minutes: "minutes"}
        return every, "months" if letter == self.months else units[letter]

    def seconds(self, spec: str) -> int:
        every, unit = self.interval(spec)
        return every * UNIT_SECONDS[unit]

    def kept(self, retention: Mapping[str, int]) -> dict[str, int]:
        monthly, minutely = retention.get(self.months, 0), retention.get(self.minutes, 0)
        return {field: retention.get(letter, 0) for field, letter in _KEPT.items()} | {
            "keep_monthly": monthly,
            "keep_minutely": 0 if minutely == monthly else minutely,
        }

    def changed(self, retention: Mapping[str, int], kept: Mapping[str, int]) -> dict[str, int]:
        """Before the swap, months get both letters. That keeps some extra recent snapshots, but
        an upgrade of Ceph then does not delete the monthly ones."""
        found = {**retention, **{_KEPT[field]: kept[field] for field in kept if field in _KEPT}}
        before = self.kept(retention)
        if (monthly := kept.get("keep_monthly")) not in (None, before["keep_monthly"]):
            found[self.months] = monthly or 0
            if not before["keep_minutely"]:
                found[self.minutes] = (monthly or 0) if self.minutes == "M" else 0
        return {letter: count for letter, count in found.items() if count}
