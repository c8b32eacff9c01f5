"""LatencyLimits: in how many backfills each OSD may take part, as its clients allow.

The measure is the OSD's commit latency, because the manager tells that to every key. It is usual
while the OSD has clients and no backfill.
"""

from __future__ import annotations

from collections import defaultdict
from statistics import fmean

import numpy as np

from ..latency_controller import LatencyController
from .arrays import NONE, Array
from .dumps import Load
from .layout import Layout

FACTOR, LEEWAY_MS = 1.5, 1.0
"""A latency is too high above this multiple of the usual one, plus this."""
FEW_OPERATIONS = 0.5
"""In a second on one OSD. Gateways and managers cause that many without any user."""
STEADY_WRITES = 2.0
"""With more in a second, an OSD commits something between any two reports."""
BELOW_RESOLUTION_MS = 0.5
"""Ceph cuts the latency to whole milliseconds. This stands for the 0 of an OSD that writes."""
REPORT_PERIOD = 5.0
"""Seconds between an OSD's reports. A limit changes at most that often."""
LEARNED, REMEMBERED = 3, 60
"""Numbers of samples: until an OSD's own usual latency counts, and that it follows."""


class OsdMemory(LatencyController, array_like=True):
    sampled_at: float = -np.inf
    backfilled_at: float = -np.inf
    samples: int = 0
    usual_ms: float = 0.0


class LatencyLimits:
    """An OSD without clients gets all that Ceph allows. With clients, its limit follows its
    latency, and one that is not known counts as too high."""

    def __init__(self, layout: Layout, load: Load | None, memory: dict[int, OsdMemory]) -> None:
        self._load, self._memory = load, memory
        self._osds: list[int] = np.flatnonzero(layout.is_up).tolist()
        self._class_of = {device.id: device.device_class for device in layout.crush.devices}
        self._usual_of_class: dict[str | None, float] = {}
        self.each_way = np.ones(len(layout.sizes), int)
        """Ceph lets an OSD send this many backfills, and receive as many."""
        self.has_clients = np.ones(len(layout.sizes), bool)
        self._has_writes = np.zeros(len(layout.sizes), bool)
        if load:
            for osd, name in self._class_of.items():
                self.each_way[osd] = max(1, load.max_backfills.get(name or "", 1))
            self.has_clients = _operations(layout, load.operations) > FEW_OPERATIONS
            self._has_writes = _operations(layout, load.writes) > STEADY_WRITES
        self.limits = 2 * self.each_way

    def update(self, backfills: Array, now: float) -> None:
        """`backfills` has the number that each OSD takes part in."""
        for osd in self._osds:
            known = self._memory.setdefault(osd, OsdMemory())
            known.backfilled_at = now if backfills[osd] else known.backfilled_at
        due = [osd for osd in self._osds if now - self._memory[osd].sampled_at >= REPORT_PERIOD]
        for osd in due:
            self._learn(osd, now)
        by_class = defaultdict[str | None, list[float]](list)
        for osd, known in self._memory.items():
            if known.samples:
                by_class[self._class_of.get(osd)].append(known.usual_ms)
        self._usual_of_class = {name: fmean(values) for name, values in by_class.items()}
        for osd in due:
            self._adjust(osd, int(backfills[osd]), now)
        for osd in self._osds:
            self.limits[osd] = min(self.limits[osd], self._memory[osd].limit)

    def latency_ms(self, osd: int) -> float | None:
        reported = self._load.commit_ms.get(osd) if self._load else None
        if reported == 0:
            return BELOW_RESOLUTION_MS if self._has_writes[osd] else None
        return reported

    def usual_ms(self, osd: int) -> float | None:
        """Until it has its own, that of its device class."""
        known = self._memory.get(osd)
        if known and known.samples >= LEARNED:
            return known.usual_ms
        return self._usual_of_class.get(self._class_of.get(osd))

    def is_high(self, osd: int, latency: float | None) -> bool:
        usual = self.usual_ms(osd)
        return latency is None or usual is None or latency > FACTOR * usual + LEEWAY_MS

    def _learn(self, osd: int, now: float) -> None:
        known, latency = self._memory[osd], self.latency_ms(osd)
        known.sampled_at = now
        if latency and self.has_clients[osd] and now - known.backfilled_at > 2 * REPORT_PERIOD:
            known.samples += 1
            known.usual_ms += (latency - known.usual_ms) / min(known.samples, REMEMBERED)

    def _adjust(self, osd: int, backfills: int, now: float) -> None:
        known = self._memory[osd]
        most = 2 * int(self.each_way[osd])
        if not self.has_clients[osd]:
            known.limit = most
            return
        known.follow(self.is_high(osd, self.latency_ms(osd)), backfills, now)
        known.limit = min(known.limit, most)


def _operations(layout: Layout, by_pool: dict[int, float]) -> Array:
    """Of each OSD in a second, if those of a pool are spread evenly. Writes reach targets too."""
    of_pg = layout.by_row(by_pool.get(pool.id, 0) / pool.pg_num for pool in layout.pools)
    arriving = np.where(layout.new_in(layout.up, layout.acting), layout.up, NONE)
    osds, found = np.hstack([layout.acting, arriving]), np.zeros(len(layout.sizes))
    np.add.at(found, osds, of_pg[:, None])
    return found
