"""The data of one graph, and the reason if points are missing."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any, Final

from django.conf import settings

from cthulhu.metrics.readings import check_store

from .direct import Line
from .graphs.graph import Graph
from .missing import NOTHING, Missing
from .source import series
from .times import TimeRange

LATE: Final = 3
"""Intervals after which the newest point is late."""


def graph_data(
    graph: Graph,
    names: Mapping[str, str],
    identifier: str | None,
    times: TimeRange,
    why_empty: Callable[[], Missing] = Missing,
) -> dict[str, Any]:
    """Raises StoreUnavailable, ProblemError."""
    check_store(Path(settings.CALAMARI_WHISPER_PATH))
    start, until, most, now = times
    expressions = [filled(target.expression, names) for target in graph.targets]
    lines = [
        _line(graph.targets[place].legend_of(found.name), found, until)
        for place, found in series(expressions, start, until, most)
    ]
    if graph.most is not None:
        lines = [line for line in lines if line["newest"] is not None]
        lines.sort(key=lambda line: -sum(filter(None, line["values"])))
        del lines[graph.most :]
    newest = max((line["newest"] for line in lines if line["newest"] is not None), default=None)
    interval: int = settings.CALAMARI_METRICS_INTERVAL
    step = max((line["step"] for line in lines), default=interval)
    state, message = freshness_state(newest, min(until, now), max(interval, step), graph.sparse)
    missing = why_empty() if state == "no_data" else NOTHING
    if missing != NOTHING:
        message = missing.sentence
    elif state == "no_data" and graph.needs:
        message += f" It needs {graph.needs}."
    return {
        "graph": graph.id,
        "title": graph.title,
        "unit": graph.unit,
        "kind": graph.kind,
        "object": identifier,
        "from": start,
        "until": until,
        "interval": interval,
        "state": state,
        "message": message,
        **missing.members(),
        "age": None if newest is None else max(0.0, round(now - newest, 1)),
        "series": lines,
    }


def filled(expression: str, names: Mapping[str, str]) -> str:
    """Substitute the given placeholders and leave the others."""
    for name, value in names.items():
        expression = expression.replace(f"{{{name}}}", value)
    return expression


def freshness_state(
    newest: int | None, until: float, step: int, sparse: bool = False
) -> tuple[str, str]:
    """`ok`, `late` or `no_data`, and why. A point stands for the `step` seconds that follow it."""
    if newest is None:
        if sparse:
            return "no_data", "No activity in this range, or no data yet."
        return "no_data", "No data in this range."
    age = until - newest - step
    if age > LATE * step and not sparse:
        return "late", f"The newest point is {round(age)} seconds overdue."
    return "ok", ""


def _line(legend: str, found: Line, until: int) -> dict[str, Any]:
    values = list(found.values)
    last = next((i for i in range(len(values) - 1, -1, -1) if values[i] is not None), None)
    return {
        "legend": legend,
        "start": int(found.start),
        "step": int(found.step),
        "values": values,
        # A consolidated point is stamped with the end of its interval.
        "newest": None if last is None else min(until, int(found.start + last * found.step)),
    }
