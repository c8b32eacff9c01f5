"""Reads time ranges of series: directly from the store or, for remote stores and very many points,
through graphite-web.

The Django project names that module in `CALAMARI_METRICS_EVALUATE`; this package may not import it.
"""

from __future__ import annotations

from collections.abc import Sequence
from importlib import import_module
from pathlib import Path
from typing import Any

from django.conf import settings

from calamari_rest.problems import ProblemError

from . import direct


def series(
    expressions: Sequence[str], start: int, end: int, max_points: int
) -> list[tuple[int, direct.Line]]:
    """The series of each expression, each with the index of its expression.

    An expression that matches nothing adds nothing. Raises ProblemError.
    """
    store = settings.CALAMARI_GRAPHITE
    if not store.cluster_servers:
        root = Path(settings.CALAMARI_WHISPER_PATH)
        found = direct.lines(root, store.carbon_query, expressions, start, end, max_points)
        if found is not None:
            return found
    return through_graphite(expressions, start, end, max_points)


def through_graphite(
    expressions: Sequence[str], start: int, end: int, max_points: int
) -> list[tuple[int, direct.Line]]:
    """The same through graphite-web, which can also read remote stores."""
    module: Any = import_module(settings.CALAMARI_METRICS_EVALUATE)
    # One query for all; a name prefix maps each series to its expression.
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
        result.append((int(place), direct.Line(name, name, each.start, each.step, each.values)))
    return result
