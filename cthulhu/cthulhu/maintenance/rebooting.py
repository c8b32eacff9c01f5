"""One pass of a rolling reboot. Each step can be repeated after a crash."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from uuid import uuid4

from calamari_api.resources.host_reservation import State
from calamari_api.resources.rolling_reboot import HostStage

from ..base.clock import from_epoch
from ..errors import CalamariError
from ..movement import windows
from . import reserving
from .records import Reservation, Series, Turn

FOR_UPDATE = 7200
"""Seconds that a host is reserved for, until its reboot."""
REASON = "rolling reboot"


@dataclass
class Pass:
    series: Series
    reservations: Mapping[str, Reservation]
    """By id, with those that have ended."""
    reserving: reserving.Pass
    save: Callable[[Series], None]

    def run(self) -> None:
        series = self.series
        left = [turn for turn in series.turns if not turn.is_over]
        for turn in left:
            if turn.domain == left[0].domain or series.cancelled:
                try:
                    self._step(turn)
                except CalamariError as error:
                    turn.status = f"Trying again: {error.detail}"
        open_ids = {each.id for each in self.reservations.values() if not each.ended_at}
        is_over = all(turn.is_over and turn.reservation not in open_ids for turn in series.turns)
        if is_over and (series.cancelled or not series.halted):
            series.ended_at = self.reserving.clock()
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
            self._update(turn, reservation)
        else:
            self._reboot(turn, reservation)

    @property
    def _why_stopped(self) -> str:
        series = self.series
        return series.cancelled or ("Halted" if series.halted else "Paused" * series.paused)

    @property
    def _why_held(self) -> str:
        given, now = self.series.given, from_epoch(self.reserving.clock())
        is_open = windows.is_open(given.windows, given.time_zone, now)
        return self._why_stopped or ("" if is_open else "Waiting for the next time window")

    def _begin(self, turn: Turn) -> None:
        given, facts = self.series.given, self.reserving.cluster.facts_of(turn.host)
        self._release(turn)
        if self.series.cancelled:
            self._move(turn, HostStage.SKIPPED, self.series.cancelled)
        elif why := self._why_held or ("" if facts.get("boot_id") else _silent(turn)):
            turn.status = why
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
            created_at=self.reserving.clock(),
            host=turn.host,
            reason=REASON,
            accepted=self.series.given.accept_risks,
            expires_in=FOR_UPDATE,
        )
        self.reserving.save(reservation)

    def _await_grant(self, turn: Turn, reservation: Reservation) -> None:
        turn.status = reservation.status
        if why := self._why_held:
            self._move(turn, HostStage.WAITING, why)
        elif reservation.state is State.GRANTED:
            self._move(turn, HostStage.UPDATING, "The host is reserved")

    def _update(self, turn: Turn, reservation: Reservation) -> None:
        given, cluster = self.series.given, self.reserving.cluster
        if given.update_packages and (turn.request or not self._why_stopped):
            request = cluster.request(turn.request) if turn.request else None
            if request is None:
                self._submit(turn, "update_packages", f"Updating the packages of {turn.host}")
            if request is None or not request.completed_at:
                return
            if request.phase != "complete":
                self._halt(f"The update of {turn.host} has failed: {request.error_message}")
        facts = cluster.facts_of(turn.host)
        if why := self._why_held:
            self._move(turn, HostStage.WAITING, why)
        elif not facts.get("boot_id"):
            turn.status = _silent(turn)
        elif given.only_if_needed and not facts["needs_reboot"]:
            self._move(turn, HostStage.RETURNING, "It needs no reboot")
        else:
            turn.boot_id = facts["boot_id"]
            self._move(turn, HostStage.REBOOTING, "Checking the cluster again")

    def _reboot(self, turn: Turn, reservation: Reservation) -> None:
        cluster = self.reserving.cluster
        request = cluster.request(turn.request) if turn.request else None
        if cluster.facts_of(turn.host).get("boot_id") not in (None, turn.boot_id):
            turn.rebooted = True
            self._move(turn, HostStage.RETURNING, "The host has rebooted")
        elif request is None:
            self._send_reboot(turn, reservation)
        elif request.completed_at and request.phase != "complete":
            # The shutdown itself can make the job fail, so the host stays reserved
            turn.status = f"The order to reboot has failed: {request.error_message}"
        if turn.stage is HostStage.REBOOTING and reservation.overdue_by(self.reserving.clock()):
            self._halt(f"{turn.host} has not reported a new boot in time. {turn.status}")
            turn.request = "" if request and request.completed_at else turn.request

    def _send_reboot(self, turn: Turn, reservation: Reservation) -> None:
        """An update can take long, so the cluster is checked again."""
        if self._why_held and not turn.is_ordered:
            self._move(turn, HostStage.WAITING, self._why_held)
        elif why := self._why_held or self.reserving.why_not_clear(reservation) or self._why_held:
            turn.status = why
        else:
            reservation.expires_at = self.reserving.clock() + self.series.given.return_within
            self.reserving.save(reservation)
            turn.is_ordered = True
            self._submit(turn, "reboot", f"Rebooting {turn.host}", boot_id=turn.boot_id)

    def _await_return(self, turn: Turn, reservation: Reservation) -> None:
        self._release(turn)
        turn.status = reservation.row(self.reserving.clock()).status
        if reservation.state is State.COMPLETE:
            self._move(turn, HostStage.DONE, turn.status if turn.rebooted else "It needs no reboot")
        elif reservation.overdue_by(self.reserving.clock()):
            self._halt(f"{turn.host} has not returned in time. {turn.status}")

    def _lose(self, turn: Turn) -> None:
        why = f"Somebody has ended the reservation of {turn.host}"
        if turn.request:
            self.reserving.cluster.cancel(turn.request)
        self._halt(why)
        self._move(turn, HostStage.SKIPPED, why)

    def _release(self, turn: Turn) -> None:
        reservation = self.reservations.get(turn.reservation)
        if reservation and not (reservation.released_at or reservation.ended_at):
            reservation.released_at, reservation.is_finished = self.reserving.clock(), True
            self.reserving.save(reservation)

    def _submit(self, turn: Turn, function: str, headline: str, **arguments: str) -> None:
        turn.request, turn.status = turn.request or str(uuid4()), headline
        self.save(self.series)
        cluster, user = self.reserving.cluster, self.series.user
        cluster.submit(turn.request, turn.host, function, headline, user, **arguments)

    def _halt(self, why: str) -> None:
        self.series.halted = self.series.halted or why

    def _move(self, turn: Turn, stage: HostStage, status: str) -> None:
        turn.move(stage, status)
        self.save(self.series)


def _silent(turn: Turn) -> str:
    return f"Waiting for {turn.host} to report its boot id"
