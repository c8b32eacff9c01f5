"""The latest values of all objects of a scope, and top lists."""

from __future__ import annotations

import time
from collections.abc import Sequence
from functools import partial
from itertools import islice
from pathlib import Path
from typing import Any, Final

from django.conf import settings

from cthulhu.metrics.measures import Measure, Scope, TopList
from cthulhu.metrics.readings import Readings, check_store, read_measure

from .computed import computed
from .graph_data import freshness_state
from .missing import NOTHING, missing_for
from .objects import Objects

WINDOWS: Final = (0, 300, 900, 3600, 21600)
"""In seconds. A fixed set keeps the cache small."""


def rounded(window: int) -> int:
    return next(each for each in WINDOWS if each >= window)


def table(
    objects: Objects, scope: Scope, measures: Sequence[Measure], window: int
) -> dict[str, Any]:
    """A list of values for each measure, in the order of `ids`. Raises StoreUnavailable."""
    ids = list(objects.ids(scope))
    shown = {}
    for measure in measures:
        found = readings(objects.fsid, measure, ids, window)
        shown[measure.name] = {
            "unit": measure.unit,
            "title": measure.title,
            **_freshness(found),
            **_missing(objects, measure, ids, found),
            "values": [found.values.get(each) for each in ids],
        }
    return {
        "scope": scope,
        "window": window,
        "interval": settings.CALAMARI_METRICS_INTERVAL,
        "ids": ids,
        "measures": shown,
    }


def top(objects: Objects, top_list: TopList, window: int, limit: int) -> dict[str, Any]:
    """Raises StoreUnavailable."""
    measure = top_list.measure
    ids = objects.ids(measure.scope)
    found = readings(objects.fsid, measure, ids, window)
    # Skip objects removed since the values were computed.
    existing = found.values.keys() & set(ids)
    highest = list(islice((each for each in found.ranked if each in existing), limit))
    names, servers = _names(objects, measure.scope, highest)
    freshness = _freshness(found)
    return {
        "list": top_list.id,
        "title": top_list.title,
        "scope": measure.scope,
        "measure": measure.name,
        "unit": measure.unit,
        "window": window,
        "state": freshness["state"],
        "age": freshness["age"],
        **_missing(objects, measure, ids, found),
        "count": len(existing),
        "total": len(ids),
        "results": [
            {
                "id": each,
                "name": names.get(each, each),
                "server": servers.get(each),
                "value": found.values[each],
            }
            for each in highest
        ],
    }


def readings(fsid: str, measure: Measure, ids: Sequence[str], window: int) -> Readings:
    """The values of all objects, at most one interval old. Raises StoreUnavailable."""
    root = Path(settings.CALAMARI_WHISPER_PATH)
    check_store(root)
    interval: int = settings.CALAMARI_METRICS_INTERVAL
    key = (str(root), fsid, measure.scope, measure.name, window)
    read = partial(read_measure, root, measure, fsid, ids, window, interval, int(time.time()))
    return computed.get(key, interval, read).value


def _freshness(found: Readings) -> dict[str, Any]:
    now = time.time()
    state, _ = freshness_state(found.newest, now, settings.CALAMARI_METRICS_INTERVAL)
    age = None if found.newest is None else max(0.0, round(now - found.newest, 1))
    return {"state": state, "newest": found.newest, "age": age}


def _missing(
    objects: Objects, measure: Measure, ids: Sequence[str], found: Readings
) -> dict[str, Any]:
    if found.values:
        return NOTHING.members()
    return missing_for(objects, measure.scope, measure.series, ids).members()


def _names(
    objects: Objects, scope: Scope, ids: Sequence[str]
) -> tuple[dict[str, str], dict[str, str | None]]:
    """Display names that differ from the ids, and the hosts of OSDs."""
    if scope is Scope.OSD:
        osds = objects.osds()
        servers = {each: osds[each].server for each in ids if each in osds}
        return {each: f"osd.{each}" for each in ids}, servers
    if scope is Scope.POOL:
        return {str(pool.id): pool.name for pool in objects.pools()}, {}
    return {}, {}
