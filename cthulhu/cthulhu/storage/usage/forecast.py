"""The usage history of one object, and the days until its quota is full."""

from __future__ import annotations

from collections.abc import Sequence
from statistics import linear_regression

from ...monitoring.alerts.measures import NEVER

Point = tuple[int, int, int]
"""Epoch seconds, bytes, objects."""

DAY = 86400
STEP = 3600
"""The minimum number of seconds between two stored points."""
KEPT = 7 * DAY
MOST_POINTS = 24
LEAST_SPAN = 6 * 3600
"""With less, the first copy into a new volume would look like its steady growth."""
LEAST_POINTS = 3


def extended(history: Sequence[Point], point: Point) -> list[Point]:
    """Points from the future, after a clock was set back, are dropped like the old ones."""
    points = [each for each in history if 0 <= point[0] - each[0] <= KEPT]
    if not points or point[0] - points[-1][0] >= STEP:
        points.append(point)
    if len(points) > MOST_POINTS:
        inner = range(1, len(points) - 1)
        del points[min(inner, key=lambda at: points[at + 1][0] - points[at - 1][0])]
    return points


def growth(history: Sequence[Point], latest: Point) -> tuple[float, float] | None:
    """Bytes and objects a day, by least squares. None: not enough history."""
    points = [*(each for each in history if each[0] < latest[0]), latest]
    if len(points) < LEAST_POINTS or latest[0] - points[0][0] < LEAST_SPAN:
        return None
    days = [(each[0] - latest[0]) / DAY for each in points]
    of_bytes, of_objects = (
        linear_regression(days, [each[at] - latest[at] for each in points]).slope for at in (1, 2)
    )
    return of_bytes, of_objects


def days_left(used: int, quota: int, per_day: float) -> float:
    """NEVER if it does not grow. Above 0 unless it is full."""
    if used >= quota:
        return 0.0
    return max(0.01, round(min(NEVER, (quota - used) / per_day), 2)) if per_day > 0 else NEVER
