"""What each service is given to explain a pool, and how it takes part in a measurement."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from ...base.clock import from_epoch, iso
from ...cluster.osd_map import Pool
from ...cluster.view import ClusterView
from .statistics import PoolStatistics, Statistics


@dataclass(frozen=True)
class Subject:
    """A pool that is being explained."""

    view: ClusterView
    pool: Pool
    statistics: Statistics
    """Those of all pools."""

    @property
    def figures(self) -> PoolStatistics:
        return self.statistics.pools[self.pool.id]

    @property
    def measured_at(self) -> str:
        return iso(from_epoch(self.statistics.when))


class Progress(NamedTuple):
    fraction: float
    """Of this service's work, 0 to 1."""
    doing: str


Steps = Iterator[Progress]
"""A service's part of a measurement. It keeps each result at once, and yields after each job, which
should take a few seconds at most. A cancelled or late measurement is simply not continued."""
