"""The automatic pace: which PG is next, and whether its OSDs have a place for it."""

from __future__ import annotations

import msgspec
import numpy as np

from calamari_api.resources.movement import AutomaticPace, OsdPace

from ..latency_controller import UNLIMITED
from ..messages import Paced, Spared
from .arrays import NONE, Array
from .backfills import BackfillMemory, Backfills
from .dumps import Load
from .latency_limits import LatencyLimits, OsdMemory
from .layout import Layout
from .shares import ShareMemory, Shares

LEAD = 8.0
"""Seconds from an OSD's report until a PG that is released because of it has peered. A backfill
that ends sooner takes only that share of a place, so the next is ready when it ends."""
LEAST_SHARE = 1 / 8
"""Of a place, because even a tiny PG makes its clients wait while it peers."""
MOST_SHOWN = 20
SENDS, RECEIVES = 0, 1


class _Memory(msgspec.Struct):
    backfills: BackfillMemory = msgspec.field(default_factory=BackfillMemory)
    osds: dict[int, OsdMemory] = {}
    shares: dict[int, ShareMemory] = {}


class Pacer:
    """Ceph reserves a place on a PG's primary, and keeps it while it waits for one on each target.
    A PG is therefore released only when it gets all of them, and then it holds up no other."""

    def __init__(
        self,
        layout: Layout,
        load: Load | None,
        memory: bytes,
        now: float,
        limited: list[int] | None,
    ) -> None:
        """`limited` is that of the job."""
        known = msgspec.msgpack.decode(memory, type=_Memory) if memory else _Memory()
        self._layout, self._load, self._now, self._osds = layout, load, now, known.osds
        self.backfills = Backfills(layout, known.backfills, now)
        self._limits = LatencyLimits(layout, load, known.osds)
        self._spares, self._limited = limited is not None, set(limited or ())
        self._shares = Shares(self._limits, known.shares, self._limited)
        self._targets: dict[int, list[int]] = {}
        """Of the backfills that run or are released now, by row."""
        self._taken, self._work = np.zeros((2, 2, len(layout.sizes)))
        """Places, and the seconds of all that is left to copy, by direction and OSD."""
        self._counts = np.zeros(len(layout.sizes), int)
        self._next_place_in = np.inf
        self._held_by_clients: set[int] = set()
        self._is_held_by_ceph = False

    def observe(
        self, moving: dict[int, list[int]], rows: Array, targets: Array, placed: Array
    ) -> None:
        """Takes the targets of the PGs that are on their way. The arrays are about those that wait."""
        self.backfills.follow(moving)
        speeds = self.backfills.speeds()
        self._seconds = self._layout.bytes / speeds
        self._speed = 0.0
        for row, osds in moving.items():
            each = self.backfills.by_row[row]
            seconds = self._occupy(row, osds)
            self._work[SENDS, each.primary] += seconds
            self._work[RECEIVES, osds] += seconds
            self._speed += speeds[row] * len(osds) * each.is_copying
        self._limits.update(self._counts, self._now)
        # A share holds for all backfills of an OSD together. One each way makes full use of it
        is_limited = np.isin(np.arange(len(self._counts)), list(self._limited))
        self._limits.limits = np.maximum(self._limits.limits, 2 * is_limited)
        self._placed = dict(zip(rows.tolist(), placed.tolist(), strict=True))
        self._placed |= {row: self._layout.up[row].tolist() for row in moving}
        self._primaries = {
            row: self.backfills.primary_towards(row, osds)
            for row, osds in zip(rows.tolist(), placed.tolist(), strict=True)
        }
        primaries = np.array(list(self._primaries.values()), int)
        acting = self._layout.acting[rows]
        sources = acting[self._layout.new_in(acting, placed, rows)]
        has_data = (targets != NONE).any(axis=1)
        self._awaited = np.concatenate([primaries[has_data], targets.ravel(), sources])
        """The OSDs that the waiting PGs will need or leave."""
        costs = self._seconds[rows] * has_data
        np.add.at(self._work[SENDS], primaries, costs)
        np.add.at(self._work[RECEIVES], targets, costs[:, None])
        self._work[:, NONE] = 0
        durations = self._durations()
        ends = np.stack([durations[SENDS, primaries], durations[RECEIVES, targets].max(axis=1)])
        self.urgency: Array = ends.max(axis=0) + ends.min(axis=0) / 4
        """Of the waiting PGs: how long their OSDs will take."""

    def has_turn(self, row: int, targets: list[int]) -> bool:
        limits, taken, primary = self._limits, self._taken, self._primaries[row]
        needed = [(SENDS, primary), *((RECEIVES, osd) for osd in targets)]
        if any(taken[way, osd] >= limits.each_way[osd] for way, osd in needed):
            self._is_held_by_ceph = True
            return False
        full = [osd for _, osd in needed if taken[:, osd].sum() >= limits.limits[osd]]
        self._held_by_clients.update(osd for osd in full if self._is_slowed(osd))
        return not full

    def release(self, row: int, targets: list[int]) -> None:
        self.backfills.add(row, self._primaries[row])
        if targets:
            self._occupy(row, targets)

    def result(self, most: int | None) -> Paced:
        """`most` is the number of PGs that may move at once in the whole cluster."""
        durations, limits = self._durations().max(axis=0), self._limits
        seconds = max(durations.max(), self._work[SENDS].sum() / most if most else 0.0)
        involved = np.flatnonzero(durations + self._counts)
        longest = involved[np.argsort(-durations[involved], kind="stable")].tolist()
        is_measured = self.backfills.is_measured
        shown = AutomaticPace(
            bytes_per_second=round(self._speed) if is_measured else None,
            limited_by=self._limited_by(),
            osds_slowed=sum(map(self._is_slowed, longest)),
            osds=[
                OsdPace(
                    osd=osd,
                    backfills=int(self._counts[osd]),
                    limit=int(limits.limits[osd]),
                    has_clients=bool(limits.has_clients[osd]) if self._load else None,
                    latency_ms=_rounded(limits.latency_ms(osd)),
                    usual_latency_ms=_rounded(limits.usual_ms(osd)),
                )
                for osd in longest[:MOST_SHOWN]
            ],
        )
        spared = self._spared() if self._spares else None
        shares = self._shares.memory if spared else {}
        memory = msgspec.msgpack.encode(_Memory(self.backfills.memory(), self._osds, shares))
        seconds_of_work = float(seconds) if is_measured else None
        return Paced(shown, memory, seconds_of_work, float(self._next_place_in), spared)

    def _spared(self) -> Spared:
        """An OSD keeps its limit between two of its backfills. Degraded PGs cause no new one."""
        is_degraded = self._layout.has_state("degraded", "undersized")
        running = {row: osds for row, osds in self._targets.items() if not is_degraded[row]}
        busy = {osd for row in running for osd in self._osds_of(row)}
        involved = {osd for row in self._targets for osd in self._osds_of(row)}
        involved |= {*self._awaited.tolist()} - {NONE}
        self._shares.update(involved, busy, self._now)
        of_targets: dict[int, int] = {}
        for row, targets in running.items():
            primary = self.backfills.by_row[row].primary
            lowest = min(map(self._shares.percent_of, targets))
            of_targets[primary] = min(lowest, of_targets.get(primary, lowest))
        is_moving = bool(self._targets or self.backfills.peering())
        needing = busy | (involved & self._limited if is_moving else set())
        percent = {
            osd: self._shares.percent_of(osd)
            for osd in sorted(needing)
            if min(self._shares.percent_of(osd), of_targets.get(osd, UNLIMITED)) < UNLIMITED
        }
        return Spared(percent, of_targets, sorted(involved))

    def _osds_of(self, row: int) -> set[int]:
        """Return the primary and the targets of a backfill, and the OSDs that will delete the PG."""
        each = self.backfills.by_row[row]
        leaving = {*each.acting} - {*self._placed[row], NONE}
        return {each.primary, *self._targets[row], *leaving}

    def _occupy(self, row: int, targets: list[int]) -> float:
        """Returns the seconds that the backfill still takes."""
        primary = self.backfills.by_row[row].primary
        self._targets[row] = targets
        seconds = self.backfills.seconds_left(row, float(self._seconds[row]))
        share = min(1.0, max(LEAST_SHARE, seconds / LEAD))
        if self._spares and self._limits.has_clients[primary] and not self.backfills.is_measured:
            share = 1.0  # under a limit, it is much slower than the first guess
        self._taken[SENDS, primary] += share
        self._taken[RECEIVES, targets] += share
        self._counts[[primary, *targets]] += 1
        self._next_place_in = min(self._next_place_in, max(0.0, seconds - LEAD))
        return seconds

    def _durations(self) -> Array:
        """By direction and OSD, the seconds until it is done if its places are always taken."""
        together = self._work.sum(axis=0) / self._limits.limits
        return np.asarray(np.maximum(self._work / self._limits.each_way, together))

    def _is_slowed(self, osd: int) -> bool:
        return bool(self._limits.limits[osd] < 2 * self._limits.each_way[osd])

    def _limited_by(self) -> str | None:
        if not self._held_by_clients:
            return "ceph" if self._is_held_by_ceph else None
        limits = self._limits
        is_known = any(limits.latency_ms(n) and limits.usual_ms(n) for n in self._held_by_clients)
        return "latency" if is_known else "unknown_latency"


def _rounded(milliseconds: float | None) -> float | None:
    return None if milliseconds is None else round(milliseconds, 2)
