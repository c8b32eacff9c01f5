"""From the stored bytes to the raw bytes: redundancy, padding, and what is saved."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from calamari_api.breakdown import RAW_KINDS, PoolBreakdown, RawRow

from ...cluster.confirmation import rounded_size
from ...cluster.osd_map import ERASURE, OsdMap, Pool
from .statistics import PoolStatistics, Statistics

LARGE_PADDING = 16 << 20
"""Bytes. Every cluster has a few system objects that are much smaller than an allocation unit."""
LARGE_FACTOR = 1.25
CHUNK = 4096
"""Ceph's default `stripe_unit`."""


def of_pool(osd_map: OsdMap, pool: Pool, figures: PoolStatistics) -> list[RawRow]:
    """Return the rows that add up to the pool's raw bytes.

    Ceph tells only the balance of padding and of what clones share, so one hides the other.
    """
    needed = figures.stored_raw or round(figures.stored * pool.size / data_chunks(osd_map, pool))
    # OSDs without statistics by pool, such as those older than Ceph 14, report the stored bytes
    used = needed if figures.used == figures.stored else figures.used
    padding = max(used - needed + figures.saved_by_compression, 0)
    rows = [
        RawRow(kind="stored", bytes=figures.stored),
        RawRow(kind="redundancy", bytes=needed - figures.stored),
        RawRow(kind="padding", bytes=padding, message=_why_padded(figures, needed, padding)),
        RawRow(kind="saved", bytes=used - needed - padding),
    ]
    return [row for row in rows if row.bytes or row.kind == "stored"]


def data_chunks(osd_map: OsdMap, pool: Pool) -> int:
    """Return `k` of an erasure-coded pool, and 1 for a replicated one."""
    if pool.type != ERASURE:
        return 1
    written = str(osd_map.erasure_code_profiles.get(pool.erasure_code_profile, {}).get("k", ""))
    return int(written) if written.isdecimal() and int(written) else max(pool.min_size - 1, 1)


def stripe_width(osd_map: OsdMap, pool: Pool) -> int:
    """Return the bytes to a multiple of which `stored` rounds each object up."""
    return CHUNK * data_chunks(osd_map, pool) if pool.type == ERASURE else 1


def _why_padded(figures: PoolStatistics, needed: int, padding: int) -> str | None:
    factor = (needed + padding) / max(needed, 1)
    if padding < LARGE_PADDING or factor < LARGE_FACTOR or not figures.stored_data:
        return None
    return (
        f"Padding multiplies the raw space by {factor:.{0 if factor >= 10 else 1}f}. The "
        f"{figures.objects:,} objects have {rounded_size(round(figures.mean_object_size))} on "
        "average, and each replica or chunk takes whole allocation units."
    )


def of_cluster(statistics: Statistics, pools: Sequence[PoolBreakdown]) -> list[RawRow]:
    """Return the rows that add up to the size of all OSDs."""
    sums = Counter[str]()
    messages: dict[str, str] = {}
    for pool in pools:
        for row in pool.raw:
            sums[row.kind] += row.bytes
            if row.message:
                messages.setdefault(row.kind, f"Pool {pool.name}: {row.message}")
    sums["free"] = statistics.free_bytes
    outside = statistics.total_bytes - sum(sums.values())
    # The pools still count replicas on an OSD that is down, whose size has left the total
    sums["osd_metadata" if outside >= 0 else "redundancy"] += outside
    return [
        RawRow(kind=kind, bytes=sums[kind], message=messages.get(kind))
        for kind in RAW_KINDS
        if sums[kind] or kind in ("stored", "free")
    ]
