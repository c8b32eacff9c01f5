"""Shares: how much of each OSD's capacity its backfills may take, so that the clients are spared."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable

from ..latency_controller import UNLIMITED, ShareController
from .latency_limits import LEEWAY_MS, REPORT_PERIOD, LatencyLimits

IDLE_AFTER = 30.0
"""Seconds without clients after which an OSD gets no limit."""
NEWEST_WEIGHT = 1 / 3
"""Of a sample in the mean. Each change of a share is a write to the monitors, so one slow report
must not cause it."""
ABOVE_LOWEST = 2.0
"""A mean is also high above this multiple of the lowest one. The usual latency rests on few samples,
which may have been taken at a bad moment."""


class ShareMemory(ShareController, array_like=True):
    clients_at: float = -math.inf
    sampled_at: float = -math.inf
    mean_ms: float | None = None
    lowest_ms: float = math.inf


class Shares:
    """`limited` are the OSDs on which Ceph has a limit now."""

    def __init__(
        self, limits: LatencyLimits, memory: dict[int, ShareMemory], limited: Collection[int]
    ) -> None:
        self._limits, self._limited = limits, limited
        self.memory = memory

    def update(self, osds: Iterable[int], backfilling: Collection[int], now: float) -> None:
        """Follow the latency of the OSDs that have work, and forget all others."""
        self.memory = {
            osd: known
            for osd in osds
            if (known := self._followed(osd, osd in backfilling, now)) is not None
        }

    def percent_of(self, osd: int) -> int:
        return self.memory[osd].percent if osd in self.memory else UNLIMITED

    def _followed(self, osd: int, is_backfilling: bool, now: float) -> ShareMemory | None:
        """Return the OSD's state after this report; None if its clients are idle."""
        known = self.memory.get(osd) or ShareMemory(calm_since=now)
        if self._limits.has_clients[osd]:
            known.clients_at = now
        elif now - known.clients_at >= IDLE_AFTER:
            return None
        if known.clients_at == now and now - known.sampled_at >= REPORT_PERIOD:
            known.sampled_at = now
            known.mean_ms = _mean(known.mean_ms, self._limits.latency_ms(osd))
            known.lowest_ms = min(known.lowest_ms, known.mean_ms or math.inf)
            has_risen = (known.mean_ms or 0.0) > ABOVE_LOWEST * known.lowest_ms + LEEWAY_MS
            is_high = has_risen or self._limits.is_high(osd, known.mean_ms)
            known.follow(is_high, is_backfilling and osd in self._limited, now)
        return known


def _mean(mean: float | None, latency: float | None) -> float | None:
    if mean is None or latency is None:
        return latency
    return mean + NEWEST_WEIGHT * (latency - mean)
