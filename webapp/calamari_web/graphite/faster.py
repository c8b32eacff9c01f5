"""Faster equivalents of the slowest parts of graphite-web's rendering."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from graphite.render import datalib, glyph

from cthulhu.metrics.consolidation import consolidated

Pick = Callable[[list[Any]], Any]


def install() -> None:
    """In an engine, once graphite has been imported."""
    # Rendering iterates over each series seven times, consolidating it each time.
    datalib.TimeSeries.__iter__ = _values
    glyph.safeMin = _quick(min, glyph.safeMin)
    glyph.safeMax = _quick(max, glyph.safeMax)


def _values(series: Any) -> Iterator[float | None]:
    if series.valuesPerPoint <= 1:
        return list.__iter__(series)
    values = list(list.__iter__(series))
    count, function = series.valuesPerPoint, series.consolidationFunc
    return iter(consolidated(values, count, function, series.xFilesFactor))


def _quick(pick: Pick, slow: Pick) -> Pick:
    """min or max of the finite values; if their sum is finite, all of them are."""

    def quick(values: Iterable[Any]) -> Any:
        found = list(values)
        try:
            if found and math.isfinite(sum(found)):
                return pick(found)
        except TypeError:
            pass  # there are Nones
        return slow(found)

    return quick
