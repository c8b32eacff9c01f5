"""Reads the usage of pools and OSDs, and applies the quotas of pools to it."""

from __future__ import annotations

from typing import Any

import msgspec

from calamari_api.resources import df as api

from ..base.yielding import Yielder
from . import replies
from .command_output import read_reply
from .osd_map import Pool
from .reply_types import Always, Descriptive
from .view import ClusterView


class _Space(api.Space):
    total_used_raw_ratio: Descriptive[float] = 0.0

    def __post_init__(self) -> None:
        if not self.total_used_raw_ratio and self.total_bytes:
            self.total_used_raw_ratio = self.total_used_raw_bytes / self.total_bytes


class _PoolSpace(api.PoolSpace):
    """A default of 0 would call the pool empty, full or without a quota, so those are needed."""

    stored: Always[int] = 0
    objects: Always[int] = 0
    bytes_used: Always[int] = 0
    max_avail: Always[int] = 0
    percent_used: Descriptive[float] = -1.0
    dirty: Descriptive[int] = 0
    rd: Descriptive[int] = 0
    rd_bytes: Descriptive[int] = 0
    wr: Descriptive[int] = 0
    wr_bytes: Descriptive[int] = 0
    compress_bytes_used: Descriptive[int] = 0
    compress_under_bytes: Descriptive[int] = 0
    stored_raw: Descriptive[int] = 0

    def __post_init__(self) -> None:
        if self.percent_used < 0:
            total = self.stored + self.max_avail
            self.percent_used = self.stored / total if total else 0.0


class _Pool(msgspec.Struct):
    id: int
    name: str
    stats: _PoolSpace


class _Df(msgspec.Struct):
    stats: _Space
    pools: list[_Pool]
    stats_by_class: Descriptive[dict[str, Descriptive[_Space]]] = {}


class OsdSpace(msgspec.Struct, gc=False):
    """A row of `osd df`, in KiB. An OSD that has not reported has the size 0."""

    id: int
    kb: Always[int] = 0
    kb_used: Always[int] = 0

    @property
    def fill(self) -> float:
        return self.kb_used / self.kb


class _OsdDf(msgspec.Struct):
    nodes: list[OsdSpace]


class QuotaUsage(msgspec.Struct):
    """What Ceph counts against a pool's quotas. Unlike in `df`, a sparse object has its whole length."""

    num_bytes: int
    num_objects: int


class _PoolSums(msgspec.Struct):
    poolid: int
    stat_sum: QuotaUsage


class _PoolsDump(msgspec.Struct):
    pool_stats: Always[list[_PoolSums]] = []


def read_osds(view: ClusterView) -> list[OsdSpace]:
    """Query `osd df`. Raises as `read_reply`."""
    answer = view.ask([("osd df", {})], timeout=60.0)[0]
    return replies.read(answer, _OsdDf, "osd df", Yielder()).nodes


def read_quota_usage(view: ClusterView) -> dict[int, QuotaUsage]:
    """Query `pg dump pools`, and return the usage by pool id. Raises as `read_reply`."""
    dump = read_reply(view, "pg dump", _PoolsDump, dumpcontents=["pools"])
    return {pool.poolid: pool.stat_sum for pool in dump.pool_stats}


def read_quota_bytes(view: ClusterView) -> dict[int, int]:
    """Return the bytes that count against quotas, by pool id. Without such a quota it asks nothing."""
    if not any(pool.quota_max_bytes for pool in view.osd_map.pools):
        return {}
    return {pool_id: usage.num_bytes for pool_id, usage in read_quota_usage(view).items()}


def has_reached_quota(pool: Pool) -> bool:
    """Return whether Ceph refuses writes to the pool because of a quota."""
    return "full_quota" in pool.flags and bool(pool.quota_max_bytes or pool.quota_max_objects)


def available(pool: Pool, max_avail: int, used_bytes: int, objects: int) -> int:
    """Return what can still be written to a pool: Ceph's MAX AVAIL, which ignores quotas, or less."""
    if "full" in pool.flags or 0 < pool.quota_max_objects <= objects:
        return 0
    if pool.quota_max_bytes:
        return min(max_avail, max(0, pool.quota_max_bytes - used_bytes))
    return max_avail


def apply_quota(row: api.DfPoolRow, pool: Pool | None, quota_bytes_used: int | None) -> None:
    """Set the fields that respect the quotas. `pool` is None while the OSD map lacks it."""
    stats = row.stats
    pool = pool or Pool(
        row.id, row.name, quota_max_bytes=stats.quota_bytes, quota_max_objects=stats.quota_objects
    )
    used = stats.stored if quota_bytes_used is None else quota_bytes_used
    pairs = (used, pool.quota_max_bytes), (stats.objects, pool.quota_max_objects)
    row.quota_fill = max((part / quota for part, quota in pairs if quota), default=None)
    row.fill = max(stats.percent_used, row.quota_fill or 0.0)
    row.available_bytes = available(pool, stats.max_avail, used, stats.objects)


def read_df(view: ClusterView, **arguments: Any) -> api.DfRow:
    """Query `df`. Raises as `read_reply`."""
    found = read_reply(view, "df", _Df, **arguments)
    return msgspec.convert(msgspec.to_builtins(found), api.DfRow)
