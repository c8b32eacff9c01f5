"""What `ceph df` and the pools' statistics tell. Any key may read them."""

from __future__ import annotations

from dataclasses import dataclass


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


@dataclass(frozen=True)
class Statistics:
    pools: dict[int, PoolStatistics]
    when: float
    """Epoch seconds."""
