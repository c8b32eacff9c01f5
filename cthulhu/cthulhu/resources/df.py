"""Space: of the cluster, of each device class, of each pool (`ceph df detail`)."""

from __future__ import annotations

import msgspec

from cthulhu.cluster.command_output import typed
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import ClusterResource


class Space(msgspec.Struct):
    """Raw space, in bytes."""

    total_bytes: int
    total_avail_bytes: int
    total_used_bytes: int
    """Without the object stores' overhead"""
    total_used_raw_bytes: int = 0
    """With that overhead"""
    total_used_raw_ratio: float = 0.0
    """0 to 1"""


class PoolSpace(msgspec.Struct):
    """Space of one pool, in bytes."""

    stored: int = 0
    """Bytes that clients wrote"""
    objects: int = 0
    bytes_used: int = 0
    """Including all replicas"""
    percent_used: float = 0.0
    """0 to 1"""
    max_avail: int = 0
    """Bytes that can still be written"""
    quota_objects: int = 0
    """0: none"""
    quota_bytes: int = 0
    """0: none"""
    dirty: int = 0
    rd: int = 0
    """Read operations"""
    rd_bytes: int = 0
    wr: int = 0
    """Write operations"""
    wr_bytes: int = 0
    compress_bytes_used: int = 0
    compress_under_bytes: int = 0
    """Size before compression"""
    stored_raw: int = 0


class DfPoolRow(msgspec.Struct):
    id: int
    name: str
    stats: PoolSpace


class DfRow(msgspec.Struct):
    stats: Space
    stats_by_class: dict[str, Space] = {}
    """By device class"""
    pools: list[DfPoolRow] = []


class DfResource(ClusterResource):
    name = "df"
    maps = ()
    max_age = 5.0
    singleton = True

    def rows(self, view: ClusterView) -> DfRow:
        return typed(view.ask([("df", {"detail": "detail"})])[0], DfRow)


RESOURCE = DfResource()
