"""What `ceph df` and the pools' statistics tell. Any key may read them."""

from __future__ import annotations

import time
from dataclasses import dataclass

import msgspec

from ...cluster import replies
from ...cluster.queries import Command
from ...cluster.reply_types import Always, Descriptive
from ...cluster.view import ClusterView
from ...errors import NotReady

COMMANDS: list[Command] = [("df", {"detail": "detail"}), ("pg dump", {"dumpcontents": ["pools"]})]
TIMEOUT = 15.0
UNSETTLED = 0.01
"""The share of replicas that may be missing or misplaced before `stored` counts as imprecise."""


class _Space(msgspec.Struct):
    stored: Always[int] = 0
    bytes_used: Always[int] = 0
    stored_omap: Descriptive[int] = 0
    stored_raw: Descriptive[int] = 0
    compress_bytes_used: Descriptive[int] = 0
    compress_under_bytes: Descriptive[int] = 0


class _Pool(msgspec.Struct):
    id: int
    stats: _Space


class _Total(msgspec.Struct):
    total_bytes: int
    total_avail_bytes: int


class _Df(msgspec.Struct):
    stats: _Total
    pools: list[_Pool]


class _Counts(msgspec.Struct):
    num_objects: Always[int] = 0
    num_object_clones: Always[int] = 0
    num_whiteouts: Descriptive[int] = 0
    num_objects_omap: Descriptive[int] = 0
    num_object_copies: Descriptive[int] = 0
    num_objects_degraded: Descriptive[int] = 0
    num_objects_misplaced: Descriptive[int] = 0


class _PoolCounts(msgspec.Struct):
    poolid: int
    stat_sum: _Counts


class _Dump(msgspec.Struct):
    pool_stats: list[_PoolCounts]


@dataclass(frozen=True)
class PoolStatistics:
    stored: int
    """`stored_data` and `stored_omap` together."""
    stored_data: int
    stored_omap: int
    objects: int
    """With clones and whiteouts."""
    clones: int
    whiteouts: int
    omap_objects: int = 0
    stored_raw: int = 0
    """`stored` with the replicas or parity that exist; 0 if Ceph has not told it."""
    used: int = 0
    """The raw bytes that are allocated."""
    saved_by_compression: int = 0
    """Raw bytes."""
    is_unsettled: bool = False
    """Replicas are missing or moving. Ceph divides what the OSDs hold by the number of replicas
    that it believes to exist, so `stored` is then too high or too low."""

    @property
    def mean_object_size(self) -> float:
        return self.stored_data / max(self.objects - self.whiteouts, 1)


@dataclass(frozen=True)
class Statistics:
    pools: dict[int, PoolStatistics]
    """A new pool is missing for some seconds."""
    when: float
    """Epoch seconds."""
    total_bytes: int = 0
    free_bytes: int = 0


def read(view: ClusterView, timeout: float = TIMEOUT) -> Statistics:
    """Query both. Raises NotReady while the manager lacks the OSDs' reports, because it then counts
    too little; and BadReply, and what `view.ask` raises."""
    contact = view.manager_contact
    if contact.lacks_reports and contact.doubt:
        raise NotReady(contact.doubt.sentence)
    when = time.time()
    df_reply, dump_reply = view.ask(COMMANDS, timeout)
    df = replies.read(df_reply, _Df, "df")
    dump = replies.read(dump_reply, _Dump, "pg dump")
    counts = {pool.poolid: pool.stat_sum for pool in dump.pool_stats}
    pools = {
        pool.id: _combined(pool.stats, counts[pool.id]) for pool in df.pools if pool.id in counts
    }
    return Statistics(pools, when, df.stats.total_bytes, df.stats.total_avail_bytes)


def _combined(space: _Space, counts: _Counts) -> PoolStatistics:
    # Ceph's sums can be negative for a moment after a PG has split
    stored = max(space.stored, 0)
    omap = min(max(space.stored_omap, 0), stored)
    elsewhere = counts.num_objects_degraded + counts.num_objects_misplaced
    return PoolStatistics(
        stored=stored,
        stored_data=stored - omap,
        stored_omap=omap,
        objects=max(counts.num_objects, 0),
        clones=max(counts.num_object_clones, 0),
        whiteouts=max(counts.num_whiteouts, 0),
        omap_objects=max(counts.num_objects_omap, 0),
        stored_raw=max(space.stored_raw, 0),
        used=max(space.bytes_used, 0),
        saved_by_compression=max(space.compress_under_bytes - space.compress_bytes_used, 0),
        is_unsettled=elsewhere > UNSETTLED * counts.num_object_copies,
    )
