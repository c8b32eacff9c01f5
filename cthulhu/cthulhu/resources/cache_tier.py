"""Cache tiers: one row per pool that is a tier of another."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources.cache_tier import CacheTierRow
from cthulhu.cluster.osd_map import Pool
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.rados.pools.tiers import CacheTierRequestFactory, settings_of
from cthulhu.resource import ClusterResource


class CacheTierResource(ClusterResource):
    maps = (SyncType.OSD_MAP,)
    factory = CacheTierRequestFactory

    def rows(self, view: ClusterView) -> Sequence[CacheTierRow]:
        pools = view.osd_map.pool_by_id
        tiers = (pool for _, pool in sorted(pools.items()) if pool.tier_of in pools)
        return [_row(pools[cache.tier_of], cache) for cache in tiers]


def _row(base: Pool, cache: Pool) -> CacheTierRow:
    return CacheTierRow(
        id=cache.id,
        pool=base.name,
        pool_id=base.id,
        cache_pool=cache.name,
        cache_pool_id=cache.id,
        mode=cache.cache_mode,
        overlay=base.read_tier == cache.id,
        **settings_of(cache),
    )


RESOURCE = CacheTierResource()
