"""How fast a cluster fills: a linear fit of its past usage."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from statistics import StatisticsError, correlation, linear_regression
from typing import Final

from .names import component
from .readings import Point, StoreUnavailable, read_points

MAX_HISTORY: Final = 90 * 86400
MIN_HISTORY: Final = 3600
"""With less history a forecast would be noise."""
SPANS: Final = (MAX_HISTORY, 7 * 86400, 86400)
"""Whisper answers from one archive; a coarse one may be empty while a finer one has points."""
SAME_REACH: Final = 0.9
DAY: Final = 86400
MAX_DAYS: Final = 3650
"""Anything later is reported as never."""


@dataclass(frozen=True)
class Line:
    """`value = at_end` now and `slope` more each second; `fit` is R squared."""

    slope: float
    at_end: float
    fit: float


@dataclass(frozen=True)
class Trend:
    """A line that is good for a forecast, and the seconds of history behind it."""

    line: Line
    seconds: int


def fitted(points: Sequence[Point]) -> Line | None:
    """Least squares. None for fewer than three points, or when all are at one time."""
    if len(points) < 3:
        return None
    times = [at - points[-1][0] for at, _ in points]
    values = [value for _, value in points]
    try:
        slope, at_end = linear_regression(times, values)
    except StatisticsError:
        return None
    try:
        fit = correlation(times, values) ** 2
    except StatisticsError:
        fit = 1.0  # they never change
    return Line(slope, at_end, fit)


def days_until(target: float, line: Line) -> float | None:
    """Days until the line reaches `target`: 0 when it is there, None when it never will be."""
    if line.at_end >= target:
        return 0.0
    if line.slope <= 0:
        return None
    days = (target - line.at_end) / line.slope / DAY
    return round(days, 1) if days <= MAX_DAYS else None


def days_until_osd(ratio: float, fill: float, used: float, line: Line) -> float | None:
    """Days until an OSD with this fill reaches `ratio`, as for `days_until`.

    `line` is the raw usage of a set of OSDs that now use `used` bytes. The OSD keeps its share.
    """
    if fill >= ratio:
        return 0.0
    days = days_until(used * ratio / fill, Line(line.slope, used, line.fit)) if fill else None
    return None if days is None else max(days, 0.01)  # 0 would say that it is there


def trend(root: Path, fsid: str, device_class: str = "") -> Trend | None:
    """Return the growth of the raw usage. None without an hour of metrics from the last day on."""
    try:
        points = usage_history(root, fsid, device_class)
    except StoreUnavailable:
        return None
    if reach(points) < MIN_HISTORY or time.time() - points[-1][0] > DAY:
        return None
    line = fitted(points)
    return Trend(line, reach(points)) if line else None


def usage_history(root: Path, fsid: str, device_class: str = "") -> list[Point]:
    """Raw bytes used, as far back as there are points. Raises StoreUnavailable."""
    part = f"df.class.{component(device_class)}" if device_class else "df"
    name = f"ceph.cluster.{component(fsid)}.{part}.total_used_raw_bytes"
    best: list[Point] = []
    for span in SPANS:
        points = read_points(root, name, span, int(time.time()))
        # Prefer the finest archive with a similar reach: the last point of a coarse one averages an
        # unfinished interval, which skews a short fit.
        if not best or (len(points) >= 3 and reach(points) >= SAME_REACH * reach(best)):
            best = points
    return best


def reach(points: Sequence[Point]) -> int:
    return points[-1][0] - points[0][0] if points else 0
