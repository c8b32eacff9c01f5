"""What is known of a full cluster beyond its maps. `FullWatch` writes it, and `full.py` words it."""

from __future__ import annotations

import time
from dataclasses import dataclass, field
from math import inf
from typing import Generic, TypeVar

from calamari_api.resources.breakdown import ClusterBreakdown

from ..incidents.evidence import Growth
from ..rados.holds.full_ratio import Raised
from ..rados.holds.headroom import Figures

T = TypeVar("T")


@dataclass
class Recent(Generic[T]):
    """A figure that counts as unknown once it is older than `seconds`."""

    seconds: float
    _value: T | None = None
    _read_at: float = -inf

    def note(self, value: T | None, age: float = 0.0) -> None:
        self._value, self._read_at = value, time.monotonic() - age

    @property
    def value(self) -> T | None:
        return self._value if time.monotonic() - self._read_at < self.seconds else None


@dataclass
class FullFacts:
    raised: Raised | None = None
    figures: Recent[Figures] = field(default_factory=lambda: Recent(60.0))
    breakdown: Recent[ClusterBreakdown] = field(default_factory=lambda: Recent(180.0))
    lowest: Recent[dict[int, tuple[int, float]]] = field(default_factory=lambda: Recent(300.0))
    """By the id of the pool: when it lately stored the least, and how many bytes that was."""

    def growth(self) -> dict[int, Growth]:
        """Return each pool's growth up to the breakdown, which is newer than the metrics."""
        breakdown, lowest = self.breakdown.value, self.lowest.value or {}
        growth = {}
        for pool in breakdown.pools if breakdown else ():
            if pool.id in lowest:
                since, least = lowest[pool.id]
                grown = pool.stored_bytes - least
                growth[pool.id] = Growth(grown, time.time() - since, pool.stored_bytes)
        return growth

    def forget(self) -> None:
        """The figures of one full cluster say nothing of the next time."""
        self.figures.note(None)
        self.breakdown.note(None)
        self.lowest.note(None)
