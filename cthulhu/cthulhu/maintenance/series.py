"""What a rolling reboot needs after a restart. Times are epoch seconds."""

from __future__ import annotations

import time
from typing import Final

import msgspec

from calamari_api.resources import work
from calamari_api.resources.rolling_reboot import (
    HostStage,
    RebootedHostRow,
    RollingRebootCreate,
    RollingRebootRow,
)

from ..base.clock import from_epoch, iso, optional_iso
from ..movement import windows
from ..work.claims import VERSION, Work
from ..work.table import Stored

_INTERRUPTED = HostStage.WAITING, HostStage.SKIPPED
NEXT_STAGES: Final = {
    HostStage.WAITING: {HostStage.RESERVING, HostStage.SKIPPED},
    HostStage.RESERVING: {HostStage.UPDATING, *_INTERRUPTED},
    HostStage.UPDATING: {HostStage.REBOOTING, HostStage.RETURNING, *_INTERRUPTED},
    HostStage.REBOOTING: {HostStage.RETURNING, *_INTERRUPTED},
    HostStage.RETURNING: {HostStage.DONE, HostStage.SKIPPED},
}


class Turn(msgspec.Struct, kw_only=True):
    """One host of a rolling reboot.

    waiting ─► reserving ─► updating ─► rebooting ─► returning ─► done
    Before its reboot, a pause or a failure takes it back to waiting. It is skipped if the series is
    cancelled then, or if somebody else ends its reservation.
    """

    host: str
    domain: str
    stage: HostStage = HostStage.WAITING
    status: str = ""
    reservation: str = ""
    request: str = ""
    """These two ids are stored before their objects are created."""
    boot_id: str = ""
    """From before the reboot. The host ignores an order to reboot once it has another."""
    is_ordered: bool = False
    """That order may have been sent, so the host stays reserved until it has a new boot id."""
    rebooted: bool = False

    @property
    def is_over(self) -> bool:
        return self.stage not in NEXT_STAGES

    def move(self, stage: HostStage, status: str) -> None:
        if stage not in NEXT_STAGES.get(self.stage, ()):
            raise ValueError(f"A host cannot go from {self.stage} to {stage}")
        self.stage = stage
        self.status = status
        self.request = ""


class Series(Stored, kw_only=True):
    """A rolling reboot."""

    user: str
    given: RollingRebootCreate
    turns: list[Turn]
    paused: bool = False
    halted: str = ""
    """Why it waits for an operator."""
    cancelled: str = ""
    """Why it is to end early."""

    @property
    def state(self) -> str:
        if self.cancelled:
            return "cancelled" if self.ended_at else "cancelling"
        if self.ended_at:
            return "complete"
        if self.halted:
            return "halted"
        return "paused" if self.paused else "running"

    @property
    def status(self) -> str:
        done = sum(turn.stage is HostStage.DONE for turn in self.turns)
        sentences = [self.cancelled or self.halted, f"{done} of {len(self.turns)} hosts are done"]
        current = [turn for turn in self.turns if turn.status and not turn.is_over]
        if current and self.state != "halted":
            sentences.append(f"{current[0].host}: {current[0].status}")
        return ". ".join(filter(None, sentences))

    def is_window_open(self) -> bool:
        return windows.is_open(self.given.windows, self.given.time_zone, from_epoch(time.time()))

    def as_work(self) -> Work:
        stages = tuple(turn.stage for turn in self.turns)
        # A reservation has alerts of its own
        has_reservation = bool({*stages} - {HostStage.WAITING, HostStage.DONE, HostStage.SKIPPED})
        if self.halted:
            state = work.State.NEEDS_PERSON
        elif self.paused:
            state = work.State.PAUSED
        else:
            state = work.State.RUNNING if has_reservation else work.State.WAITING
        is_stuck = self.halted or (state is work.State.WAITING and self.is_window_open())
        return Work(
            kind=work.Kind.ROLLING_REBOOT,
            object=self.id,
            headline="Rolling reboot",
            state=state,
            status=self.status,
            user=self.user,
            started_at=from_epoch(self.created_at),
            claims=[VERSION],
            progress=stages if is_stuck else None,
        )

    def row(self) -> RollingRebootRow:
        return RollingRebootRow(
            id=self.id,
            state=self.state,
            status=self.status,
            hosts=[
                RebootedHostRow(
                    host=turn.host,
                    failure_domain=turn.domain,
                    stage=str(turn.stage),
                    status=turn.status,
                    rebooted=turn.rebooted,
                )
                for turn in self.turns
            ],
            update_packages=self.given.update_packages,
            only_if_needed=self.given.only_if_needed,
            windows=self.given.windows,
            time_zone=self.given.time_zone,
            user=self.user,
            started_at=iso(from_epoch(self.created_at)),
            ended_at=optional_iso(self.ended_at),
        )
