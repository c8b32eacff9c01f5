"""The newest points of many series, read directly from their whisper files. For 10,000 OSDs that
takes a second, against 15 through graphite-web. Points that carbon has not written yet are not
seen, so readings carry their age. Runs in a thread, without Django or the network."""

from __future__ import annotations

import os
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from .measures import Measure
from .names import component
from .whisper_fetch import Corrupt, fetch

LOOK_BACK = 10
"""Intervals in which the newest point is looked for."""

Point = tuple[int, float]


class StoreUnavailable(Exception):
    """The metrics store cannot be read; the text says why."""


@dataclass(frozen=True)
class Readings:
    """Values of one measure. Objects without a point are not in `values`."""

    values: dict[str, float] = field(default_factory=dict)
    newest: int | None = None
    """Time of the newest point of all, in seconds since 1970."""
    ranked: list[str] = field(default_factory=list)
    """Those that have a value, the highest first."""


def check_store(root: Path) -> None:
    """Raises StoreUnavailable."""
    if not os.access(root, os.R_OK | os.X_OK):
        raise StoreUnavailable(f"There is no metrics store at {root}, or it cannot be read")


def read_measure(
    root: Path,
    measure: Measure,
    fsid: str,
    objects: Sequence[str],
    window: int,
    interval: int,
    now: int,
) -> Readings:
    """Mean of each series over the last `window` seconds, or (0) its newest point.

    Raises StoreUnavailable.
    """
    check_store(root)
    values: dict[str, float] = {}
    newest = 0
    span = window or LOOK_BACK * interval
    cluster = component(fsid)
    for identifier in objects:
        parts: list[float | None] = []
        for template in measure.series:
            name = template.format(fsid=cluster, object=component(identifier))
            means = []
            for each in _matching(root, name):
                points = read_points(root, each, span, now)
                if points:
                    newest = max(newest, points[-1][0])
                    numbers = [value for _, value in points]
                    means.append(sum(numbers) / len(numbers) if window else numbers[-1])
            parts.append(max(means, default=None))
        value = measure.combine(parts)
        if value is not None:
            values[identifier] = short(value)
    ranked = sorted(values, key=values.__getitem__, reverse=True)
    return Readings(values, newest or None, ranked)


def _matching(root: Path, name: str) -> list[str]:
    """Expands a `*` node in the name."""
    above, star, below = name.partition(".*")
    return [each + below for each in names_below(root, above)] if star else [name]


def read_points(root: Path, name: str, span: int, now: int) -> list[Point]:
    """The points of the last `span` seconds in order; none if the file is missing or corrupt.

    The archive is chosen by the caller's `now`: by a later clock, a span that is as long as an
    archive would be read from the next coarser one. Raises StoreUnavailable.
    """
    path = f"{root}/{name.replace('.', '/')}.wsp"
    try:
        found = fetch(path, now - span, now, now)
    except (FileNotFoundError, Corrupt):
        return []
    except OSError as error:
        raise StoreUnavailable(f"{path} cannot be read: {error.strerror}") from error
    if found is None:
        return []
    stamps = range(found.start, found.end, found.step)
    points = zip(stamps, found.values, strict=False)
    return [(at, value) for at, value in points if value is not None and value == value]


def newest_points(root: Path, names: Iterable[str], span: int, now: int) -> dict[str, Point]:
    """Each series' newest point in the last `span` seconds, if any. Raises StoreUnavailable."""
    check_store(root)
    found: dict[str, Point] = {}
    for name in names:
        points = read_points(root, name, span, now)
        if points:
            found[name] = points[-1]
    return found


def names_below(root: Path, prefix: str) -> list[str]:
    """The child nodes that have series below them, sorted."""
    directory = root / prefix.replace(".", "/")
    try:
        with os.scandir(directory) as entries:
            return sorted(f"{prefix}.{entry.name}" for entry in entries if entry.is_dir())
    except OSError:
        return []


def short(value: float) -> float:
    """Whole numbers as they are, others with six significant digits."""
    return int(value) if value.is_integer() else float(f"{value:.6g}")
