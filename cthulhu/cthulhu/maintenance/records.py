"""What a reservation and a rolling reboot need after a restart. Times are epoch seconds."""

from __future__ import annotations

from typing import Final

import msgspec

from calamari_api.resources.host_reservation import HostReservationRow, State
from calamari_api.resources.rolling_reboot import (
    HostStage,
    RebootedHostRow,
    RollingRebootCreate,
    RollingRebootRow,
)
from calamari_api.risks import Override

from ..base.clock import from_epoch, iso
from ..rados.flags.scopes import ScopedFlag
from .daemons import Daemon

NEXT_STATES: Final = {
    State.QUEUED: {State.PREPARING, State.RESTORING},
    State.PREPARING: {State.QUEUED, State.GRANTED, State.RETURNING, State.RESTORING},
    State.GRANTED: {State.RETURNING, State.RESTORING},
    State.RETURNING: {State.RESTORING},
    State.RESTORING: {State.COMPLETE, State.CANCELLED},
}
_INTERRUPTED = HostStage.WAITING, HostStage.SKIPPED
NEXT_STAGES: Final = {
    HostStage.WAITING: {HostStage.RESERVING, HostStage.SKIPPED},
    HostStage.RESERVING: {HostStage.UPDATING, *_INTERRUPTED},
    HostStage.UPDATING: {HostStage.REBOOTING, HostStage.RETURNING, *_INTERRUPTED},
    HostStage.REBOOTING: {HostStage.RETURNING, *_INTERRUPTED},
    HostStage.RETURNING: {HostStage.DONE, HostStage.SKIPPED},
}


class Stored(msgspec.Struct, kw_only=True):
    id: str
    fsid: str
    user: str
    created_at: float
    ended_at: float | None = None
    cancelled: str = ""
    """Why it is to end early."""


class Reservation(Stored, kw_only=True):
    """
    queued ◄─► preparing ─► granted ─► returning ─► restoring ─► complete or cancelled
    Cancelling leads from each of the first four to restoring.

    queued     waits for the admission check
    preparing  sets noout, moves the manager, and checks again. From here on, the host counts as absent
    granted    waits for the release
    returning  waits for the reboot, the daemons and their PGs
    restoring  unsets its flags, however long that takes
    """

    host: str
    reason: str = ""
    accepted: list[str] = []
    expires_in: float = 0.0
    state: State = State.QUEUED
    since: float = 0.0
    status: str = "Queued"
    daemons: list[Daemon] = []
    gateways: dict[str, int] = {}
    """How many ran in the whole cluster, by service."""
    stopped: list[str] = []
    """The daemons that have been missing from the maps since the grant."""
    flags: list[ScopedFlag] = []
    """Each is stored before it is set."""
    flags_of_others: list[ScopedFlag] = []
    """Those that were set already, and that cephadm's maintenance unsets."""
    in_maintenance: bool = False
    """cephadm may have been told to begin one, and has not been seen to end it."""
    granted_at: float | None = None
    expires_at: float | None = None
    released_at: float | None = None
    is_finished: bool = False
    """The caller has said that no reboot is pending."""
    back_at: float | None = None

    @property
    def override(self) -> Override:
        return Override(accepted=tuple(self.accepted))

    @property
    def holds_host(self) -> bool:
        return self.state is not State.QUEUED and self.ended_at is None

    def overdue_by(self, now: float) -> float:
        """A long recovery does not count."""
        is_away = self.state in (State.GRANTED, State.RETURNING) and self.back_at is None
        return max(0.0, now - self.expires_at) if is_away and self.expires_at else 0.0

    def move(self, state: State, now: float) -> None:
        if state not in NEXT_STATES.get(self.state, ()):
            raise ValueError(f"A reservation cannot go from {self.state} to {state}")
        self.state, self.since = state, now
        self.ended_at = None if state in NEXT_STATES else now

    def row(self, now: float) -> HostReservationRow:
        state = self.state
        if state is State.GRANTED and (self.cancelled or self.released_at):  # until the next pass
            state = State.RESTORING if self.cancelled else State.RETURNING
        return HostReservationRow(
            id=self.id,
            host=self.host,
            state=str(state),
            status=self.status if state is self.state else self.cancelled or "Released",
            reason=self.reason,
            user=self.user,
            daemons=[daemon.name for daemon in self.daemons],
            flags=[flag.id for flag in self.flags],
            created_at=iso(from_epoch(self.created_at)),
            granted_at=_time(self.granted_at),
            expires_at=_time(self.expires_at),
            is_overdue=bool(self.overdue_by(now)),
            released_at=_time(self.released_at),
            ended_at=_time(self.ended_at),
        )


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
        self.stage, self.status, self.request = stage, status, ""


class Series(Stored, kw_only=True):
    given: RollingRebootCreate
    turns: list[Turn]
    paused: bool = False
    halted: str = ""
    """Why it waits for an operator."""

    def row(self) -> RollingRebootRow:
        done = sum(turn.stage is HostStage.DONE for turn in self.turns)
        state = "halted" if self.halted else "paused" if self.paused else "running"
        if self.cancelled:
            state = "cancelled" if self.ended_at else "cancelling"
        elif self.ended_at:
            state = "complete"
        sentences = [self.cancelled or self.halted, f"{done} of {len(self.turns)} hosts are done"]
        current = [turn for turn in self.turns if turn.status and not turn.is_over][:1]
        sentences += [f"{turn.host}: {turn.status}" for turn in current if not self.halted]
        return RollingRebootRow(
            id=self.id,
            state=state,
            status=". ".join(filter(None, sentences)),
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
            ended_at=_time(self.ended_at),
        )


def _time(seconds: float | None) -> str | None:
    return None if seconds is None else iso(from_epoch(seconds))
