"""Where the space of the whole cluster has gone."""

from __future__ import annotations

import msgspec

from calamari_api.breakdown import BreakdownRow, PoolBreakdown, RawRow
from calamari_api.declaration import Resource
from calamari_api.scopes import Scope


class ClusterBreakdown(msgspec.Struct, kw_only=True):
    """The space of a cluster, from raw bytes down to the kinds of stored data."""

    total_bytes: int
    """The raw size of all OSDs"""
    raw: list[RawRow]
    """These add up to `total_bytes`"""
    stored_bytes: int
    """The sum of `stored` in `ceph df`"""
    breakdown: list[BreakdownRow]
    """The sums of the pools' rows. They add up to `stored_bytes`"""
    pools: list[PoolBreakdown]
    """The largest first"""
    is_reading: bool = False
    """These figures are old, and newer ones are being read. Call again in a few seconds"""


RESOURCE = Resource(
    name="breakdown",
    scope=Scope.POOL,
    combines=(Scope.RBD, Scope.CEPHFS, Scope.S3),
    help="Where the space has gone: raw space, and the stored data of all pools by kind.",
    row=ClusterBreakdown,
    in_cluster=True,
    singleton=True,
    timeout=50,
)
