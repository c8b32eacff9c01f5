"""Space: of the cluster, of each device class, of each pool (`ceph df detail`)."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.scopes import Scope
from calamari_api.space_left import SpaceLeft


class Space(msgspec.Struct):
    """Raw space, in bytes."""

    total_bytes: int
    total_avail_bytes: int
    total_used_bytes: int
    """Used space without the overhead of the object stores"""
    total_used_raw_bytes: int = 0
    """Used space with that overhead"""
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
    """0 to 1, whatever the quota"""
    max_avail: int = 0
    """Bytes that can still be written, whatever the quota"""
    quota_objects: int = 0
    """Maximum number of objects; 0 means no quota"""
    quota_bytes: int = 0
    """Maximum number of bytes; 0 means no quota"""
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
    """As Ceph reports them"""
    available_bytes: int = 0
    """What can still be written if no other pool grows: `max_avail`, or the rest of its quota if
    that is less"""
    fill: float = 0.0
    """`percent_used`, or `quota_fill` if that is higher"""
    quota_fill: float | None = None
    """The used share of the fuller quota; it can exceed 1. null: it has no quota"""


class DfRow(msgspec.Struct):
    stats: Space
    stats_by_class: dict[str, Space] = {}
    """By device class"""
    pools: list[DfPoolRow] = []
    nearfull_ratio: float | None = None
    """The fill at which an OSD is nearfull, 0 to 1; null: there is no OSD map yet"""
    full_ratio: float | None = None
    """The fill at which an OSD refuses writes, 0 to 1; null: there is no OSD map yet"""
    space_left: SpaceLeft | None = None
    """What can still be written, and what limits it"""


RESOURCE = Resource(
    name="df",
    scope=Scope.CLUSTER,
    help="Capacity and usage of the cluster, each device class and each pool (`ceph df detail`).",
    row=DfRow,
    in_cluster=True,
    singleton=True,
)
