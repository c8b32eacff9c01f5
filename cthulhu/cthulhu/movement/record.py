"""Record: all that a movement needs after a restart."""

from __future__ import annotations

from datetime import datetime
from typing import Final

import msgspec

from calamari_api.resources.movement import MovementCreate, MovementRow, Stage
from calamari_api.resources.osd_removal import OsdRemovalCreate

from ..base.clock import iso
from .messages import Changes

ENDS: Final = frozenset({Stage.COMPLETE, Stage.FAILED, Stage.CANCELLED})
NEXT: Final = {
    Stage.STARTING: {Stage.AWAITING_OSDS, Stage.PINNING, Stage.MOVING, Stage.RESTORING},
    Stage.AWAITING_OSDS: {Stage.PINNING, Stage.RESTORING},
    Stage.PINNING: {Stage.MOVING, Stage.RESTORING},
    Stage.MOVING: {Stage.PINNING, Stage.IDLE, Stage.RESTORING},
    Stage.IDLE: {Stage.MOVING, Stage.RESTORING},
    Stage.RESTORING: ENDS,
}


class Hold(msgspec.Struct, frozen=True):
    """A flag or setting that the movement has changed, or is about to."""

    kind: str
    label: str
    before: str | None = None
    pool: int | None = None


class Record(msgspec.Struct, kw_only=True):
    """
    starting ─► awaiting_osds ─► pinning ◄─► moving ◄─► idle
       └───────────────────────────┴───────────┘
    Each of these leads to restoring, and that to complete, failed or cancelled.

    starting       turns off Ceph's balancer and autoscaler
    awaiting_osds  new OSDs get the weight 0, until all are there
    pinning        sets norebalance, makes `early`, pins the PGs, and unsets the flag
    moving         releases PGs. If `late` remains when all have arrived, it becomes `early`
    idle           continuous balancing has nothing to do
    restoring      undoes the holds, however long that takes
    """

    id: str
    fsid: str
    headline: str
    given: MovementCreate
    user: str
    started_at: datetime
    stage: Stage = Stage.STARTING
    status: str = "Starting"
    paused: bool = False
    ending: tuple[Stage, str] | None = None
    """The end that it is on its way to, and why."""
    ended_at: datetime | None = None
    checked_at: datetime | None = None
    early: Changes = msgspec.field(default_factory=Changes)
    late: Changes = msgspec.field(default_factory=Changes)
    uuids: dict[int, str] = {}
    """Of the OSDs that the changes name. While it awaits new OSDs: of all that were there."""
    removal: OsdRemovalCreate | None = None
    """It begins when the OSDs are empty."""
    holds: list[Hold] = []
    warnings: list[str] = []
    unpinned: list[str] = []
    pgs_unpinned: int = 0
    pgs_moving: int = 0
    pgs_left: int = 0
    bytes_moving: int = 0
    bytes_left: int = 0
    bytes_released: int = 0
    round_began_at: int = 0
    """The value of `bytes_released` when continuous balancing last had nothing to do."""
    plan: int = 0
    """Raised to plan again although the maps are the same."""
    seconds_moving: float = 0.0
    latency_ms: float | None = None

    @property
    def has_ended(self) -> bool:
        return self.stage in ENDS

    def move(self, stage: Stage) -> None:
        if stage not in NEXT.get(self.stage, ()):
            raise ValueError(f"A movement cannot go from {self.stage} to {stage}")
        self.stage = stage

    def row(self) -> MovementRow:
        given = self.given
        moved = max(0, self.bytes_released - self.bytes_moving)
        left = self.bytes_left + self.bytes_moving
        has_rate = moved and self.stage is Stage.MOVING
        return MovementRow(
            id=self.id,
            kind=given.kind,
            headline=self.headline,
            continuous=given.continuous,
            stage=str(self.stage),
            paused=self.paused,
            status=self.status,
            user=self.user,
            started_at=iso(self.started_at),
            ended_at=iso(self.ended_at),
            checked_at=iso(self.checked_at),
            pgs_moving=self.pgs_moving,
            pgs_left=self.pgs_left,
            bytes_moved=moved,
            bytes_left=left,
            seconds_left=round(left * self.seconds_moving / moved) if has_rate else None,
            pgs_unpinned=self.pgs_unpinned,
            unpinned=self.unpinned,
            backfills_per_osd=given.backfills_per_osd,
            windows=given.windows,
            time_zone=given.time_zone,
            max_latency_ms=given.max_latency_ms,
            latency_ms=self.latency_ms,
            holds=[hold.label for hold in self.holds],
            warnings=self.warnings,
        )
