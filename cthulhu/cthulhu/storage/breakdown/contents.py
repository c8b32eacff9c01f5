"""The reply of `pool/<id>/contents`: the pool's parts, and its breakdown."""

from __future__ import annotations

from typing import Any

import gevent
from msgspec.structs import replace

from calamari_api.breakdown import PoolBreakdown
from calamari_api.resources.pool import PoolContents

from ...cluster.osd_map import Pool
from ...cluster.query_cache import Cached
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import CalamariError
from ...wire import HIDDEN_SCOPES
from ..usage.pool_contents import STALE, contents_of
from . import cluster, known
from .cluster import Query

STILL_READING = "Newer figures are still being read; these are the last known ones"


def with_breakdown(view: ClusterView, pool: Pool, query: Query) -> PoolContents:
    """Return the parts even if there is no breakdown."""
    reading = gevent.spawn(_breakdown_of, view, pool, query)
    contents = _parts_of(view, pool, query)
    found, contents.message = reading.get()
    contents.is_reading = contents.message == STILL_READING
    if found is not None:
        contents.stored_bytes = found.stored_bytes
        contents.breakdown = found.breakdown
        contents.raw = found.raw
        contents.measurement = found.measurement
    return contents


def _parts_of(view: ClusterView, pool: Pool, query: Query) -> PoolContents:
    """Return the parts. They are refreshed like the breakdown, so an open page never waits."""
    hidden = {HIDDEN_SCOPES: sorted(query.get(HIDDEN_SCOPES, ()))}
    cache = view.cache(
        f"parts of pool {pool.id}", lambda: (view.version(SyncType.MDS_MAP), view.connection)
    )
    cached: Cached[PoolContents] = known.read(
        view,
        cache,
        (pool.name, *pool.application_metadata, *hidden[HIDDEN_SCOPES]),
        lambda: contents_of(view, pool, hidden),
    )
    parts = cached.value.parts
    if why := _why_old(view, cached):
        parts = [
            replace(part, state="incomplete", message=why) if part.state == "known" else part
            for part in parts
        ]
    return PoolContents(parts, cached.value.hidden)


def _why_old(view: ClusterView, cached: Cached[Any]) -> str | None:
    """Return the message for cached figures that are old; None while they are current."""
    if known.is_reading(view, cached):
        return STILL_READING
    return STALE if known.is_old(cached) else None


def _breakdown_of(
    view: ClusterView, pool: Pool, query: Query
) -> tuple[PoolBreakdown | None, str | None]:
    """Return the pool's breakdown, and why it is missing or old."""
    try:
        whole, cached = cluster.recent(view, query)
    except CalamariError as error:
        return None, str(error)
    for found in whole.pools:
        if found.id == pool.id:
            return found, _why_old(view, cached)
    return None, "Ceph has no figures for this pool yet"
