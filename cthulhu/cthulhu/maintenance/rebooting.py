"""One pass of a rolling reboot. Each step can be repeated after a crash."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from uuid import uuid4

from calamari_api.resources.host_reservation import State
from calamari_api.resources.rolling_reboot import HostStage
from calamari_api.risks import UPGRADE_RUNNING

from ..errors import CalamariError
from . import reboot_plan, reserving
from .grants import allows_stop
from .reservation import Reservation
from .series import Series, Turn

UPDATE_TIMEOUT_SECONDS = 7200
"""A host is reserved for this long, until its reboot."""
REASON = "rolling reboot"


@dataclass
class Pass:
    series: Series
    reservations: Mapping[str, Reservation]
    """By id, with those that have ended."""
    reserving: reserving.Pass
    save: Callable[[Series], None]

    def __post_init__(self) -> None:
        self._cluster = self.reserving.cluster
        self._pauses = self._cluster.engine.work.pauses

    def run(self) -> None:
        series = self.series
        if self._pauses.is_restored(series.fsid) and not series.cancelled:
            return
        left = [turn for turn in series.turns if not turn.is_over]
        for turn in left:
            if turn.domain == left[0].domain or series.cancelled:
                try:
                    self._step(turn)
                except CalamariError as error:
                    turn.status = f"Trying again: {error.detail}"
        open_ids = {
            key for key, reservation in self.reservations.items() if not reservation.ended_at
        }
        is_over = all(turn.is_over and turn.reservation not in open_ids for turn in series.turns)
        if is_over and (series.cancelled or not series.halted):
            series.ended_at = time.time()
        self.save(series)

    def _step(self, turn: Turn) -> None:
        reservation = self.reservations.get(turn.reservation)
        if turn.stage is HostStage.WAITING:
            self._begin(turn)
        elif reservation is None and turn.stage is HostStage.RESERVING:
            self._reserve(turn)
        elif reservation is None or reservation.cancelled:
            self._lose(turn)
        elif turn.stage is HostStage.RETURNING:
            self._await_return(turn, reservation)
        elif reservation.released_at:
            self._lose(turn)
        elif turn.stage is HostStage.RESERVING:
            self._await_grant(turn, reservation)
        elif turn.stage is HostStage.UPDATING:
            self._update(turn)
        else:
            self._reboot(turn, reservation)

    @property
    def _why_stopped(self) -> str:
        if self.series.cancelled:
            return self.series.cancelled
        if self.series.halted:
            return "Halted"
        if self.series.paused:
            return "Paused"
        return str(self._pauses.of(self.series.fsid) or "")

    @property
    def _why_held(self) -> str:
        if self._why_stopped or self.series.is_window_open():
            return self._why_stopped
        return "Waiting for the next time window"

    def _why_excluded(self, turn: Turn) -> str:
        """Repeat the plan's exclusions, because days can pass between the plan and a host's turn."""
        snapshot = self._cluster.engine.snapshot(self.series.fsid)
        return reboot_plan.why_excluded(snapshot, turn.host)

    def _why_interrupted(self, turn: Turn) -> str:
        """Return why a turn that has begun may not go on. `_begin` then holds or skips it."""
        return self._why_held or self._why_excluded(turn)

    def _begin(self, turn: Turn) -> None:
        given = self.series.given
        facts = self._cluster.facts_of(turn.host)
        self._release(turn)  # of an attempt that was interrupted
        if self.series.cancelled:
            self._move(turn, HostStage.SKIPPED, self.series.cancelled)
        elif self._why_held:
            turn.status = self._why_held
        elif why := self._why_excluded(turn):
            self._move(turn, HostStage.SKIPPED, why)
        elif not facts.get("boot_id"):
            turn.status = _why_silent(turn)
        elif given.only_if_needed and not (given.update_packages or facts["needs_reboot"]):
            self._move(turn, HostStage.SKIPPED, "It needs no reboot")
        else:
            turn.reservation = str(uuid4())
            self._move(turn, HostStage.RESERVING, "Reserving the host")
            self._reserve(turn)

    def _reserve(self, turn: Turn) -> None:
        reservation = Reservation(
            id=turn.reservation,
            fsid=self.series.fsid,
            user=self.series.user,
            created_at=time.time(),
            host=turn.host,
            reason=REASON,
            # An upgrade that was started after the series waits for its end
            accepted=[*self.series.given.accept_risks, UPGRADE_RUNNING],
            expires_in=UPDATE_TIMEOUT_SECONDS,
        )
        self.reserving.save(reservation)

    def _await_grant(self, turn: Turn, reservation: Reservation) -> None:
        turn.status = reservation.status
        if why := self._why_interrupted(turn):
            self._move(turn, HostStage.WAITING, why)
        elif reservation.state is State.GRANTED:
            self._move(turn, HostStage.UPDATING, "The host is reserved")

    def _update(self, turn: Turn) -> None:
        given = self.series.given
        may_begin = not (self._why_stopped or self._why_excluded(turn))
        if given.update_packages and (turn.request or may_begin):
            request = self._cluster.request(turn.request)
            if request is None:
                self._submit(turn, "update_packages", f"Updating the packages of {turn.host}")
            if request is None or not request.completed_at:
                return
            if request.phase != "complete":
                self._halt(f"The update of {turn.host} has failed: {request.error_message}")
        facts = self._cluster.facts_of(turn.host)
        if why := self._why_interrupted(turn):
            self._move(turn, HostStage.WAITING, why)
        elif not facts.get("boot_id"):
            turn.status = _why_silent(turn)
        elif given.only_if_needed and not facts["needs_reboot"]:
            self._move(turn, HostStage.RETURNING, "It needs no reboot")
        else:
            turn.boot_id = facts["boot_id"]
            self._move(turn, HostStage.REBOOTING, "Checking the cluster again")

    def _reboot(self, turn: Turn, reservation: Reservation) -> None:
        request = self._cluster.request(turn.request)
        if self._cluster.facts_of(turn.host).get("boot_id") not in (None, turn.boot_id):
            turn.rebooted = True
            self._move(turn, HostStage.RETURNING, "The host has rebooted")
        elif request is None:
            self._send_reboot(turn, reservation)
        elif request.completed_at and request.phase != "complete":
            # The shutdown itself can make the job fail, so the host stays reserved
            turn.status = f"The order to reboot has failed: {request.error_message}"
        if turn.stage is HostStage.REBOOTING and reservation.overdue_by():
            self._halt(f"{turn.host} has not reported a new boot in time. {turn.status}")
            if request and request.completed_at:
                turn.request = ""  # so that resuming sends the order again
        if turn.stage is HostStage.REBOOTING and turn.is_ordered and self.series.cancelled:
            turn.status = (
                "It was told to reboot, and stays reserved until it has. If no reboot is coming, "
                f"run `calamari reservation cancel {turn.host}`"
            )

    def _send_reboot(self, turn: Turn, reservation: Reservation) -> None:
        """Order the reboot if the host may still go down: an update can take long."""
        why = self._why_interrupted(turn)
        if why and not turn.is_ordered:
            self._move(turn, HostStage.WAITING, why)
            return
        status = why or self._check_again(reservation)
        # An operator may have stepped in during the check
        if status := status or self._why_interrupted(turn):
            turn.status = status
            return
        reservation.expires_at = time.time() + self.series.given.return_within
        self.reserving.save(reservation)
        turn.is_ordered = True
        self._submit(turn, "reboot", f"Rebooting {turn.host}", boot_id=turn.boot_id)

    def _check_again(self, reservation: Reservation) -> str:
        """Prepare the host once more, and return why it may not go down."""
        if why := self.reserving.why_another_is_overdue(reservation):
            return why
        self.reserving.note_start(reservation)
        if status := self.reserving.move_manager_away(reservation):
            return status
        self.reserving.grants.check(self._cluster, [reservation])
        verdict = self.reserving.grants.verdict(reservation)
        return "" if allows_stop(verdict) else verdict.reason

    def _await_return(self, turn: Turn, reservation: Reservation) -> None:
        self._release(turn)
        turn.status = reservation.shown_status(self.reserving.grants.verdict(reservation))
        if reservation.state is State.COMPLETE:
            self._move(turn, HostStage.DONE, turn.status if turn.rebooted else "It needs no reboot")
        elif reservation.overdue_by():
            self._halt(f"{turn.host} has not returned in time. {turn.status}")

    def _lose(self, turn: Turn) -> None:
        why = f"Somebody has ended the reservation of {turn.host}"
        if turn.request:
            self._cluster.cancel(turn.request)
        self._halt(why)
        self._move(turn, HostStage.SKIPPED, why)

    def _release(self, turn: Turn) -> None:
        reservation = self.reservations.get(turn.reservation)
        if reservation and not (reservation.released_at or reservation.ended_at):
            reservation.release(finished=True)
            self.reserving.save(reservation)

    def _submit(self, turn: Turn, function: str, headline: str, **arguments: str) -> None:
        turn.request = turn.request or str(uuid4())
        turn.status = headline
        self.save(self.series)
        user = self.series.user
        self._cluster.submit(turn.request, turn.host, function, headline, user, **arguments)

    def _halt(self, why: str) -> None:
        self.series.halted = self.series.halted or why

    def _move(self, turn: Turn, stage: HostStage, status: str) -> None:
        turn.move(stage, status)
        self.save(self.series)


def _why_silent(turn: Turn) -> str:
    return f"Waiting for {turn.host} to report its boot id"
