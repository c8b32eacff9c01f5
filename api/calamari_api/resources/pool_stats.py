"""Pool usage and I/O counters: `pg dump pools`, with librados' names."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.scopes import Scope


class PoolStatsRow(msgspec.Struct):
    """A pool's usage and I/O counters, as in librados."""

    id: int
    name: str
    num_objects: int
    num_object_clones: int
    num_object_copies: int
    num_objects_missing_on_primary: int
    num_objects_unfound: int
    num_objects_degraded: int
    num_bytes: int
    num_kb: int
    num_rd: int
    """Read operations"""
    num_rd_kb: int
    """KiB read"""
    num_wr: int
    """Write operations"""
    num_wr_kb: int
    """KiB written"""


RESOURCE = Resource(
    name="pool_stats",
    scope=Scope.POOL,
    help="Usage and I/O counters of each pool, as librados reports them.",
    row=PoolStatsRow,
    in_cluster=True,
)
