"""Capacity forecast: a linear fit of past usage."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from statistics import StatisticsError, correlation, linear_regression
from typing import Any, Final

from django.conf import settings

from cthulhu.metrics.measures import MEASURE, Scope
from cthulhu.metrics.names import component
from cthulhu.metrics.readings import Point, check_store, read_points

from .computed import computed
from .latest import readings
from .objects import Objects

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
class _History:
    points: list[Point]
    line: Line | None
    total: float | None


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


def forecast(objects: Objects) -> dict[str, Any]:
    """Raises StoreUnavailable."""
    root = Path(settings.CALAMARI_WHISPER_PATH)
    check_store(root)
    interval: int = settings.CALAMARI_METRICS_INTERVAL
    key = (str(root), objects.fsid, "forecast")
    past = computed.get(key, interval, lambda: _history(root, objects.fsid)).value
    nearfull, full = objects.ratios()
    found: dict[str, Any] = {
        "state": "no_data",
        "message": "There is no capacity data for this cluster yet.",
        "used_bytes": None,
        "total_bytes": None if past.total is None else int(past.total),
        "age": None,
        "bytes_per_day": None,
        "fit": None,
        "history_seconds": 0,
        "nearfull_ratio": nearfull,
        "full_ratio": full,
        "days_to_nearfull": None,
        "days_to_full": None,
        "fullest_osd": None,
        "days_to_first_nearfull_osd": None,
    }
    if not past.points:
        return found
    history = _reach(past.points)
    found["used_bytes"] = int(past.points[-1][1])
    found["age"] = max(0.0, round(time.time() - past.points[-1][0], 1))
    found["history_seconds"] = history
    line = past.line
    fullest = _fullest(objects)
    if fullest is not None:
        found["fullest_osd"] = {"id": int(fullest[0]), "fill": fullest[1]}
    if line is None or history < MIN_HISTORY or not past.total or not nearfull:
        found["state"] = "too_little_history"
        found["message"] = "A forecast needs at least an hour of capacity data."
        return found
    found["state"] = "ok"
    found["bytes_per_day"] = round(line.slope * DAY, 1)
    found["fit"] = round(line.fit, 3)
    found["days_to_nearfull"] = days_until(nearfull * past.total, line)
    found["days_to_full"] = days_until(full * past.total, line)
    fill = past.points[-1][1] / past.total
    if fullest is not None and fill > 0:
        # Assumes that its ratio to the average utilization stays constant.
        target = nearfull * past.total * min(1.0, fill / fullest[1]) if fullest[1] else None
        found["days_to_first_nearfull_osd"] = None if target is None else days_until(target, line)
    found["message"] = _summary(found["days_to_nearfull"], line)
    return found


def _history(root: Path, fsid: str) -> _History:
    """The usage history, as far back as there are points, and the latest total."""
    prefix = f"ceph.cluster.{component(fsid)}.df"
    now = int(time.time())
    best: list[Point] = []
    for span in SPANS:
        points = read_points(root, f"{prefix}.total_used_raw_bytes", span, now)
        # Prefer the finest archive with a similar reach: the last point of a coarse one averages an
        # unfinished interval, which skews a short fit.
        if not best or (len(points) >= 3 and _reach(points) >= SAME_REACH * _reach(best)):
            best = points
    totals = read_points(root, f"{prefix}.total_bytes", DAY, now)
    return _History(best, fitted(best), totals[-1][1] if totals else None)


def _reach(points: Sequence[Point]) -> int:
    return points[-1][0] - points[0][0] if points else 0


def _fullest(objects: Objects) -> tuple[str, float] | None:
    ids = objects.ids(Scope.OSD)
    found = readings(objects.fsid, MEASURE[Scope.OSD, "fill"], ids, 0)
    there = set(ids)
    fullest = next((each for each in found.ranked if each in there), None)
    return None if fullest is None else (fullest, found.values[fullest])


def _summary(days: float | None, line: Line) -> str:
    if days == 0:
        return "The cluster is nearfull."
    if days is None:
        return "At the current growth rate, the cluster will not be nearfull in the next ten years."
    return f"At the current growth rate, the cluster will be nearfull in {days:g} days."
