"""Evaluates the catalogue's expressions in this process, from whisper files and carbon-cache.

It implements the five Graphite functions that the catalogue uses, with the same results as
graphite-web (tests/metrics/test_metrics_both_ways.py).
"""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache
from glob import glob
from pathlib import Path
from typing import Final

import gevent

from cthulhu.metrics.carbon_cache import CarbonLink, Points, merged
from cthulhu.metrics.consolidation import Values, consolidated, thinned
from cthulhu.metrics.whisper_fetch import try_fetch

MAX_POINTS: Final = 500_000
"""More would block a web process for too long and need too much memory."""
MOMENT: Final = 30
"""Seconds that may pass between computing a range and reading its files."""
_SERIES: Final = re.compile(r"[a-z][\w*-]*(?:\.[\w*-]+)+", re.ASCII)


@dataclass(frozen=True)
class Line:
    """`values` are `step` seconds apart from `start` on; None where there is no point."""

    name: str
    """The series name, or its aliasByNode alias."""
    path: str
    start: int
    step: int
    values: Values

    @property
    def end(self) -> int:
        return self.start + self.step * len(self.values)

    def each(self, change: Callable[[float], float]) -> Line:
        return replace(self, values=[None if v is None else change(v) for v in self.values])


class _Misaligned(Exception):
    """The operands of a division differ in step or range."""


_FUNCTIONS: Final[Mapping[str, Callable[[Line, float], Line]]] = {
    "aliasByNode": lambda line, node: replace(line, name=line.path.split(".")[int(node)]),
    "offset": lambda line, by: line.each(lambda value: value + by),
    "scale": lambda line, by: line.each(lambda value: value * by),
    "scaleToSeconds": lambda line, seconds: line.each(
        lambda value: round(value * (seconds / line.step), 6)
    ),
}


def lines(
    root: Path,
    carbon_query: tuple[str, ...],
    expressions: Sequence[str],
    start: int,
    end: int,
    most: int,
) -> list[tuple[int, Line]] | None:
    """The lines of each expression with its index, at most `most` values each.

    None if graphite-web should do it: too many points, or misaligned series.
    """
    # File reads and long series are slow: use a thread, so that other greenlets run.
    threads = gevent.get_hub().threadpool
    patterns = {name for each in expressions for name in _SERIES.findall(each)}
    names: dict[str, list[str]] = {name: [name] for name in patterns if "*" not in name}
    if len(names) < len(patterns):
        names |= threads.apply(_matching, (root, patterns - names.keys()))
    # The cache first: points that it flushes meanwhile are then in the file.
    fresh = _carbon_link(carbon_query).query({each for found in names.values() for each in found})
    found: list[tuple[int, Line]] | None = threads.apply(
        _computed, (root, names, fresh, expressions, start, end, most)
    )
    return found


@cache
def _carbon_link(hosts: tuple[str, ...]) -> CarbonLink:
    return CarbonLink(hosts)


def _matching(root: Path, patterns: Iterable[str]) -> dict[str, list[str]]:
    return {
        pattern: sorted(
            path.removesuffix(".wsp").replace("/", ".")
            for path in glob(f"{pattern.replace('.', '/')}.wsp", root_dir=root)
        )
        for pattern in patterns
    }


def _computed(
    root: Path,
    names: Mapping[str, Sequence[str]],
    fresh: Mapping[str, Points],
    expressions: Sequence[str],
    start: int,
    end: int,
    most: int,
) -> list[tuple[int, Line]] | None:
    """In a thread."""
    now = int(time.time())
    if now - end < MOMENT:
        # Otherwise "the last day", computed a moment ago, would start before a one-day archive.
        now = min(now, end - 1)
    known: dict[str, list[Line]] = {}
    points = 0
    for pattern, matching in names.items():
        known[pattern] = []
        for name in matching:
            fetched = try_fetch(f"{root}/{name.replace('.', '/')}.wsp", start, end, now)
            if fetched is None:
                continue
            points += len(fetched.values)
            if points > MAX_POINTS:
                return None
            values = merged(fetched, fresh.get(name))
            known[pattern].append(Line(name, name, fetched.start, fetched.step, values))
    try:
        found = [
            (place, line) for place, each in enumerate(expressions) for line in _value(each, known)
        ]
    except _Misaligned:
        return None
    if not found:
        return []
    seconds = max(line.end for _, line in found) - min(line.start for _, line in found)
    return [(place, _bounded(line, seconds, most)) for place, line in found]


def _value(expression: str, known: Mapping[str, list[Line]]) -> list[Line]:
    """The last argument of each function is a number, or the name of one series."""
    function, bracket, inside = expression.partition("(")
    if not bracket:
        return known[expression]
    first, _, last = inside.removesuffix(")").rpartition(",")
    if function == "divideSeries":
        return [_divided(line, known[last]) for line in _value(first, known)]
    return [_FUNCTIONS[function](line, float(last)) for line in _value(first, known)]


def _divided(line: Line, by: Sequence[Line]) -> Line:
    if not by:
        return replace(line, values=[None] * len(line.values))
    if (line.start, line.step, line.end) != (by[0].start, by[0].step, by[0].end):
        raise _Misaligned
    pairs = zip(line.values, by[0].values, strict=True)
    return replace(line, values=[None if a is None or not b else a / b for a, b in pairs])


def _bounded(line: Line, seconds: int, most: int) -> Line:
    values = list(line.values)
    shape = thinned(line.start, line.step, values, seconds, most)
    if shape is None:
        return line
    start, per_point = shape
    values = consolidated(values, per_point, "average", 0)
    return replace(line, start=start, step=line.step * per_point, values=values)
