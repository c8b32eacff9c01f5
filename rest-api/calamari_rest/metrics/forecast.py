"""Capacity forecast: a linear fit of past usage."""

from __future__ import annotations

import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from django.conf import settings

from cthulhu.metrics.growth import (
    DAY,
    MIN_HISTORY,
    Line,
    days_until,
    days_until_osd,
    fitted,
    reach,
    usage_history,
)
from cthulhu.metrics.measures import MEASURE, Scope
from cthulhu.metrics.names import component
from cthulhu.metrics.readings import Point, check_store, read_points

from .computed import computed
from .latest import readings
from .objects import Objects


@dataclass(frozen=True)
class _History:
    points: list[Point]
    line: Line | None
    total: float | None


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
    history = reach(past.points)
    found["used_bytes"] = int(past.points[-1][1])
    found["age"] = max(0.0, round(time.time() - past.points[-1][0], 1))
    found["history_seconds"] = history
    if found["age"] > DAY:
        found["message"] = "There has been no capacity data for over a day."
        return found
    line = past.line
    # The store also has the last values of OSDs that are down or out, so it is only the substitute
    left = objects.space_left()
    known = left.fullest_osd if left else None
    fullest = (str(known.id), known.fill) if known else _fullest(objects)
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
    if left and left.bytes_per_day is not None:
        found["days_to_first_nearfull_osd"] = left.days_to_nearfull
    elif fullest is not None:
        days = days_until_osd(nearfull, fullest[1], past.points[-1][1], line)
        found["days_to_first_nearfull_osd"] = days
    if fullest is None:
        found["message"] = _summary("the cluster", found["days_to_nearfull"])
    else:
        found["message"] = _summary("an OSD", found["days_to_first_nearfull_osd"])
    return found


def _history(root: Path, fsid: str) -> _History:
    """The usage history, as far back as there are points, and the latest total."""
    points, name = usage_history(root, fsid), f"ceph.cluster.{component(fsid)}.df.total_bytes"
    totals = read_points(root, name, DAY, int(time.time()))
    return _History(points, fitted(points), totals[-1][1] if totals else None)


def _fullest(objects: Objects) -> tuple[str, float] | None:
    ids = objects.ids(Scope.OSD)
    found = readings(objects.fsid, MEASURE[Scope.OSD, "fill"], ids, 0)
    there = set(ids)
    fullest = next((each for each in found.ranked if each in there), None)
    return None if fullest is None else (fullest, found.values[fullest])


def _summary(subject: str, days: float | None) -> str:
    if days == 0:
        return f"{subject[0].upper()}{subject[1:]} is nearfull."
    if days is None:
        return f"At the current growth rate, {subject} will not be nearfull in the next ten years."
    return f"At the current growth rate, {subject} will be nearfull in {days:g} days."
