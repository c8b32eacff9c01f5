"""Record: all that a movement needs after a restart."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Final

import msgspec
from msgspec.structs import replace

from calamari_api.resources.movement import (
    AUTOMATIC,
    FIXED,
    AutomaticPace,
    MovementCreate,
    MovementRow,
    Stage,
)
from calamari_api.resources.osd_removal import OsdRemovalCreate
from calamari_api.resources.work import Kind
from calamari_api.risks import Risk
from calamari_api.verdict import Verdict

from ..base.clock import iso, now
from ..rados.holds.hold import Hold, Holder
from ..work.claims import work_id
from . import windows
from .holds import labels_of, limits_in, turns_balancer_on
from .messages import MOST_NAMED, Changes

ENDS: Final = frozenset({Stage.COMPLETE, Stage.FAILED, Stage.CANCELLED})
SLOWS_SCRUBS: Final = (
    "Under mClock, the limit that spares the clients also slows scrubs, snapshot trimming and the "
    "deletion of PGs. It is lifted when scrubs or trimming fall behind, or an OSD is nearly full"
)
NEXT: Final = {
    Stage.STARTING: {Stage.AWAITING_OSDS, Stage.PINNING, Stage.MOVING, Stage.RESTORING},
    Stage.AWAITING_OSDS: {Stage.PINNING, Stage.RESTORING},
    Stage.PINNING: {Stage.MOVING, Stage.RESTORING},
    Stage.MOVING: {Stage.PINNING, Stage.IDLE, Stage.RESTORING},
    Stage.IDLE: {Stage.MOVING, Stage.RESTORING},
    Stage.RESTORING: ENDS,
}


class Record(msgspec.Struct, kw_only=True):
    """
    starting ─► awaiting_osds ─► pinning ◄─► moving ◄─► idle
       └───────────────────────────┴───────────┘
    Each of these leads to restoring, and that to complete, failed or cancelled.

    starting       turns off Ceph's balancer and autoscaler
    awaiting_osds  new OSDs get the weight 0, and replacements stay out, until all are there
    pinning        sets norebalance, makes `early`, pins the PGs, and unsets the flag
    moving         releases PGs. If `late` remains when all have arrived, it becomes `early`.
                   After that, Ceph has to show the goal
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
    is_waiting: bool = False
    """Something keeps it from going on, which `status` names."""
    paused: bool = False
    ending: tuple[Stage, str] | None = None
    """The end that it is on its way to, and why."""
    ended_at: datetime | None = None
    checked_at: datetime | None = None
    early: Changes = msgspec.field(default_factory=Changes)
    late: Changes = msgspec.field(default_factory=Changes)
    before: Changes = msgspec.field(default_factory=Changes)
    """The values that the changes have found."""
    wanted: Changes = msgspec.field(default_factory=Changes)
    """The values that they end with."""
    is_confirmed: bool = False
    """Ceph has shown the goal. Earlier releases did not ask."""
    remarks: list[str] = []
    """What Ceph has shown beside the goal."""
    differences: list[str] | None = None
    """From the start and the request. They are noted before the holds are given back."""
    empty_at_start: list[str] | None = None
    """With `new_osds`: the uuids of the OSDs that were out or without weight already."""
    uuids: dict[int, str] = {}
    """Of the OSDs that the changes name. While it awaits new OSDs: of all that were there."""
    removal: OsdRemovalCreate | None = None
    """It begins when the OSDs are empty."""
    is_removal_sent: bool = False
    """Then it may have begun."""
    warnings: list[str] = []
    risks: list[Risk] = []
    """Those for which it waits. What has been accepted is in `given`."""
    unpinned: list[str] = []
    pgs_unpinned: int = 0
    pgs_moving: int = 0
    pgs_left: int = 0
    bytes_moving: int = 0
    bytes_of_others: int = 0
    """The part of `bytes_moving` that it has not released."""
    bytes_left: int = 0
    bytes_released: int = 0
    bytes_before_round: int = msgspec.field(default=0, name="round_began_at")
    """The value of `bytes_released` when continuous balancing last had nothing to do."""
    plan: int = 0
    """Raised to plan again although the maps are the same."""
    seconds_moving: float = 0.0
    latency_ms: float | None = None
    automatic: AutomaticPace | None = None
    seconds_of_work: float | None = None
    """As the automatic pace expects them."""
    needs_person: bool = False
    """What it waits for does not end by itself."""
    changed_by_hand: list[int] = []
    """The OSDs whose limit somebody has changed. They get none again."""
    fewest_late_scrubs: dict[str, int] = {}
    """By health check, the lowest number of PGs since the clients were first spared."""

    @property
    def holder(self) -> Holder:
        return Holder(work_id(Kind.MOVEMENT, self.id), self.user, self.headline)

    @property
    def is_automatic(self) -> bool:
        """Movements of earlier releases have no `pace`."""
        return self.given.pace == AUTOMATIC

    @property
    def backfills_per_osd(self) -> int:
        return self.given.backfills_per_osd or 2

    @property
    def has_ended(self) -> bool:
        return self.stage in ENDS

    def move(self, stage: Stage) -> None:
        if stage not in NEXT.get(self.stage, ()):
            raise ValueError(f"A movement cannot go from {self.stage} to {stage}")
        self.stage = stage

    def note_unpinned(self, pgids: Sequence[str]) -> None:
        named = list(dict.fromkeys([*self.unpinned, *pgids]))
        self.unpinned = named[:MOST_NAMED]
        self.pgs_unpinned = max(self.pgs_unpinned, len(named))

    @property
    def is_window_closed(self) -> bool:
        return not windows.is_open(self.given.windows, self.given.time_zone, now())

    def verdict(self) -> Verdict:
        if not self.has_ended:
            return Verdict.unknown("It has not ended")
        if self.stage is Stage.FAILED:
            return Verdict.error(self.status)
        if self.stage is Stage.CANCELLED:
            return Verdict.warning(self.status)
        if not self.is_confirmed:
            return Verdict.unknown("Ceph has not confirmed its end")
        if surprises := [*self.remarks, *(self.differences or ())]:
            return Verdict.warning(". ".join(surprises))
        return Verdict.ok()

    def _seconds_left(self, moved: int, left: int) -> int | None:
        work = self.seconds_of_work
        if work is None and moved:
            work = left * self.seconds_moving / moved
        if work is None or self.stage is not Stage.MOVING or self.paused:
            return None
        return round(windows.time_to_work(self.given.windows, self.given.time_zone, now(), work))

    def _automatic_with(self, holds: Sequence[Hold]) -> AutomaticPace | None:
        """Return the pace with the shares that Ceph has, which are not always the wanted ones."""
        if not (self.automatic and self.is_automatic and self.stage is Stage.MOVING):
            return None
        shares = limits_in(holds)
        osds = [replace(each, share_percent=shares.get(each.osd)) for each in self.automatic.osds]
        return replace(self.automatic, osds=osds)

    def row(self, holds: Sequence[Hold] = (), is_cluster_paused: bool = False) -> MovementRow:
        given = self.given
        moved = max(0, self.bytes_released - (self.bytes_moving - self.bytes_of_others))
        left = self.bytes_left + self.bytes_moving
        is_sparing = given.spare_clients and not self.has_ended
        return MovementRow(
            id=self.id,
            kind=given.kind,
            headline=self.headline,
            continuous=given.continuous,
            stage=str(self.stage),
            paused=self.paused,
            is_window_closed=not self.has_ended and self.is_window_closed,
            status=self.status,
            verdict=self.verdict(),
            user=self.user,
            started_at=iso(self.started_at),
            ended_at=iso(self.ended_at),
            checked_at=iso(self.checked_at),
            pgs_moving=self.pgs_moving,
            pgs_left=self.pgs_left,
            bytes_moved=moved,
            bytes_left=left,
            seconds_left=None if is_cluster_paused else self._seconds_left(moved, left),
            pgs_unpinned=self.pgs_unpinned,
            unpinned=self.unpinned,
            backfills_per_osd=self.backfills_per_osd,
            pace=given.pace or FIXED,
            automatic=self._automatic_with(holds),
            spare_clients=given.spare_clients,
            windows=given.windows,
            time_zone=given.time_zone,
            max_latency_ms=given.max_latency_ms,
            latency_ms=self.latency_ms,
            holds=labels_of(holds),
            turns_balancer_on=turns_balancer_on(holds),
            warnings=[*self.warnings, *([SLOWS_SCRUBS] if is_sparing else [])],
            risks=[] if self.ending else self.risks,
        )
