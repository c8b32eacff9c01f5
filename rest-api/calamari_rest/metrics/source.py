"""Where ranges of series come from: straight out of the store, or (other stores, very many points)
through graphite-web, by a module of the Django project.

The project names it (`CALAMARI_METRICS_EVALUATE`): this package may not import it.
"""

from __future__ import annotations

from collections.abc import Sequence
from importlib import import_module
from pathlib import Path
from typing import Any, Protocol

from django.conf import settings

from calamari_rest.problems import ProblemError

from . import direct


class Series(Protocol):
    """`values` are `step` seconds apart from `start` on; None where there is no point."""

    @property
    def start(self) -> int: ...
    @property
    def step(self) -> int: ...
    @property
    def values(self) -> list[float | None]: ...


def series(
    expressions: Sequence[str], start: int, end: int, max_points: int
) -> list[tuple[int, str, Series]]:
    """What each expression stands for: its place in `expressions`, a name, and the series.

    An expression that matches nothing adds nothing. Raises ProblemError when there is no answer.
    """
    store = settings.CALAMARI_GRAPHITE
    if not store.cluster_servers:
        root = Path(settings.CALAMARI_WHISPER_PATH)
        found = direct.lines(root, store.carbon_query, expressions, start, end, max_points)
        if found is not None:
            return [(place, line.name, line) for place, line in found]
    return through_graphite(expressions, start, end, max_points)


def through_graphite(
    expressions: Sequence[str], start: int, end: int, max_points: int
) -> list[tuple[int, str, Series]]:
    """The same by graphite-web's functions, which also know other servers' stores."""
    module: Any = import_module(settings.CALAMARI_METRICS_EVALUATE)
    # One question for all; the names tell which series belongs to which expression.
    marked = [f'aliasSub({each},"^","{place}:")' for place, each in enumerate(expressions)]
    try:
        found = module.series(marked, start, end, max_points)
    except module.MetricsError as error:
        headers = {"Retry-After": "5"} if error.status == 503 else {}
        field = "max_points" if error.field == "max_points" else "from"
        errors = {field: [str(error)]} if error.status == 400 else None
        raise ProblemError(
            error.status, error.code, str(error), errors=errors, headers=headers
        ) from error
    result = []
    for each in found:
        place, _, name = each.name.partition(":")
        result.append((int(place), name, each))
    return result
