"""Backfills: how far each is, and how fast one of each pool goes."""

from __future__ import annotations

import msgspec

from .arrays import NONE, Array
from .layout import Layout
from .pinning import unsettled

FIRST_SPEED = 4 << 20
"""Bytes a second, until a speed has been measured. Hardly any disk is slower."""
MEMORY = 45.0
"""Seconds after which a measurement of the speed counts half."""
PEERING = 20.0
"""Seconds after which a PG that is not active again stops all releases."""
REPORT_AGE = 6.0
"""Seconds for which a backfill is taken to have gone on since its last report."""


class Backfill(msgspec.Struct, array_like=True):
    acting: list[int]
    primary: int
    changed_at: float
    """When `left` was first seen."""
    left: float = 1.0
    """The share that has yet to be copied."""
    is_copying: bool = False
    unsettled_at: float | None = None


class BackfillMemory(msgspec.Struct):
    by_pgid: dict[str, Backfill] = {}
    copied: dict[int, tuple[float, float, float]] = {}
    """By pool: bytes, the seconds that single backfills took for them, and the time of the last."""


class Backfills:
    def __init__(self, layout: Layout, memory: BackfillMemory, now: float) -> None:
        self._layout, self._now, self._copied = layout, now, memory.copied
        self.by_row = layout.by_pgid(memory.by_pgid)
        self._is_unsettled = unsettled(layout)

    def memory(self) -> BackfillMemory:
        named = {self._layout.pgid(row): each for row, each in self.by_row.items()}
        return BackfillMemory(named, self._copied)

    def peering(self) -> dict[int, list[int]]:
        """The PGs that peer as their backfill begins or ends, with the OSDs that had their data."""
        found = {}
        for row, each in self.by_row.items():
            if not self._is_unsettled[row]:
                each.unsettled_at = None
                continue
            each.unsettled_at = self._now if each.unsettled_at is None else each.unsettled_at
            if self._now - each.unsettled_at < PEERING:
                found[row] = each.acting
        return found

    def follow(self, targets: dict[int, list[int]]) -> None:
        """`targets` are those of each PG that is on its way."""
        for row in self.by_row.keys() - targets.keys():
            if not self._is_unsettled[row]:
                self._note_end(row, self.by_row.pop(row))
        for row, osds in targets.items():
            each = self.by_row.get(row) or self.add(row, self.primary_of(row))
            if not self._is_unsettled[row]:
                self._note_progress(row, each, len(osds))

    def add(self, row: int, primary: int) -> Backfill:
        acting = self._layout.acting[row].tolist()
        self.by_row[row] = added = Backfill(acting, primary, self._now)
        return added

    def primary_of(self, row: int) -> int:
        """It reads and sends the data, whichever OSD the PG leaves."""
        stat = self._layout.stats[row]
        return int(
            self._layout.acting[row, 0] if stat.acting_primary == NONE else stat.acting_primary
        )

    def primary_towards(self, row: int, placed: list[int]) -> int:
        """The primary that the PG will have on its way there. If the first of its new OSDs lacks
        the data, a replicated PG mostly gets the lowest one that stays."""
        staying = {*placed} & {*self._layout.acting[row].tolist()} - {NONE}
        if self._layout.is_erasure[row] or not staying:
            return self.primary_of(row)
        return placed[0] if placed[0] in staying else min(staying)

    @property
    def is_measured(self) -> bool:
        return bool(self._copied)

    def speeds(self) -> Array:
        """For each row, in bytes a second. A pool without a measurement gets the mean."""
        known = {pool: size / seconds for pool, (size, seconds, _) in self._copied.items()}
        other = sum(known.values()) / len(known) if known else FIRST_SPEED
        return self._layout.by_row(known.get(pool.id, other) for pool in self._layout.pools)

    def seconds_left(self, row: int, whole: float) -> float:
        each = self.by_row[row]
        unreported = min(self._now - each.changed_at, REPORT_AGE) if each.is_copying else 0.0
        return max(0.0, each.left * whole - unreported)

    def _note_progress(self, row: int, each: Backfill, shards: int) -> None:
        stat = self._layout.stats[row]
        is_copying, sums = "backfilling" in stat.state.split("+"), stat.stat_sum
        share = sums.num_objects_misplaced / max(1, sums.num_objects * shards)
        left = min(1.0, share) or each.left  # the objects of a degraded PG are not misplaced
        if is_copying and each.is_copying and left < each.left:
            self._measure(row, each.left - left, self._now - each.changed_at)
        if (left, is_copying) != (each.left, each.is_copying):
            each.left, each.is_copying, each.changed_at = left, is_copying, self._now
        each.primary = self.primary_of(row)

    def _note_end(self, row: int, each: Backfill) -> None:
        """It has ended at some time since it was last seen, so it was at least this fast. That is
        all that is ever known of a small PG."""
        layout, seconds = self._layout, self._now - each.changed_at
        size, taken, _ = self._copied.get(self._pool_of(row), (FIRST_SPEED, 1.0, 0.0))
        has_moved = {*layout.acting[row].tolist()} != {*each.acting}
        if has_moved and each.left * layout.bytes[row] > seconds * size / taken:
            self._measure(row, each.left, seconds)

    def _measure(self, row: int, share: float, seconds: float) -> None:
        pool, copied = self._pool_of(row), float(share * self._layout.bytes[row])
        size, taken, when = self._copied.get(pool, (0.0, 0.0, self._now))
        weight = 0.5 ** ((self._now - when) / MEMORY)
        if copied > 0 and seconds > 0:
            self._copied[pool] = weight * size + copied, weight * taken + seconds, self._now

    def _pool_of(self, row: int) -> int:
        return self._layout.pools[int(self._layout.pool_of[row])].id
