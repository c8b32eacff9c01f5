"""The reply of `pool/<id>/contents`: the pool's parts, and its breakdown."""

from __future__ import annotations

import gevent

from calamari_api.breakdown import PoolBreakdown
from calamari_api.resources.pool import PoolContents

from ...cluster.osd_map import Pool
from ...cluster.view import ClusterView
from ...errors import CalamariError
from ..usage.pool_contents import STALE, contents_of
from . import cluster
from .cluster import Query


def with_breakdown(view: ClusterView, pool: Pool, query: Query) -> PoolContents:
    """Return the parts even if there is no breakdown."""
    reading = gevent.spawn(_breakdown_of, view, pool, query)
    contents = contents_of(view, pool, query)
    found, contents.message = reading.get()
    if found is not None:
        contents.stored_bytes = found.stored_bytes
        contents.breakdown = found.breakdown
        contents.raw = found.raw
        contents.measurement = found.measurement
    return contents


def _breakdown_of(
    view: ClusterView, pool: Pool, query: Query
) -> tuple[PoolBreakdown | None, str | None]:
    """Return it, and why it is missing or old."""
    try:
        whole, cached = cluster.recent(view, query)
    except CalamariError as error:
        return None, str(error)
    for found in whole.pools:
        if found.id == pool.id:
            return found, STALE if cached.stale else None
    return None, "Ceph has no figures for this pool yet"
