"""Grants: whether each granted host may still go down. After a restart, that is not known."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass, replace

from calamari_api.risks import CANNOT_CHECK, NO_QUORUM, NODOWN
from calamari_api.verdict import ERROR, OK, WARNING, Verdict

from ..errors import CalamariError
from ..orchestrator.refusal import Objection, Refusal
from ..orchestrator.safety_checks import Reading
from ..rados.holds.hold import why_contested, why_pending
from ..rados.holds.keeper import Holds
from .access import ClusterAccess
from .daemons import Running
from .reservation import Reservation

VALID_SECONDS = 15.0
"""They count from the end of a check, which reads the maps last."""
MAX_PEERING_SECONDS = 60.0
ALERT_DELAY_SECONDS = 5.0
"""The statistics of a PG can look bad for this long while its OSDs stop or start."""
CERTAIN_AT_ONCE = NO_QUORUM, NODOWN


@dataclass(frozen=True)
class _Check:
    """Times are monotonic seconds."""

    verdict: Verdict
    began_at: float
    ended_at: float
    unsafe_since: float | None
    """It lasts through checks without a result."""
    alert: str


def allows_stop(verdict: Verdict) -> bool:
    return verdict.state in (OK, WARNING)


class Grants:
    def __init__(self, holds: Holds) -> None:
        self._holds = holds
        self._checks: dict[str, _Check] = {}
        self._peering_since: dict[str, float] = {}

    def verdict(self, reservation: Reservation) -> Verdict:
        """Return whether the host may go down now."""
        if not reservation.is_granted:
            return Verdict.unknown("It is not granted")
        pauses = self._holds.work.pauses
        if pauses.is_restored(reservation.fsid):
            return Verdict.unknown(str(pauses.of(reservation.fsid)))
        check = self._checks.get(reservation.id)
        if check is None:
            return Verdict.unknown("It has not been checked yet")
        if time.monotonic() - check.ended_at > VALID_SECONDS:
            return check.verdict.outdated(f"The last check is more than {VALID_SECONDS:.0f} s old")
        if not allows_stop(check.verdict):
            return check.verdict
        holds = self._holds.of(reservation.fsid, reservation.holder.work)
        if why := why_pending(holds):
            return Verdict.unknown(why)
        if why := why_contested(holds):
            return Verdict.warning(why)
        return check.verdict

    def alert_of(self, reservation: Reservation) -> str | None:
        """Return why the grant is not safe; empty if it is, and None if that is not known."""
        check = self._checks.get(reservation.id)
        if check and (check.alert or allows_stop(check.verdict)):
            return check.alert
        return None

    def was_checked_since(self, reservation: Reservation, moment: float) -> bool:
        check = self._checks.get(reservation.id)
        return check is not None and check.began_at >= moment

    def check(
        self,
        cluster: ClusterAccess,
        reservations: Sequence[Reservation],
        queued: Sequence[Reservation] = (),
    ) -> Reading | None:
        """Repeat the admission check for these hosts, with one query for all.

        The reply is returned, and also covers the `queued` hosts. Queries of their own would delay
        the next check.
        """
        if not reservations:
            return None
        began_at = time.monotonic()
        try:
            running = cluster.running
        except CalamariError as error:
            for reservation in reservations:
                self._note(reservation, Verdict.unknown(error.detail), began_at)
            return None
        stopping = {
            other.id: running.stopping_with(other.host) for other in (*reservations, *queued)
        }
        reading = cluster.read_live_state([daemon for own in stopping.values() for daemon in own])
        for reservation in reservations:
            found = cluster.objections(reservation.host, stopping[reservation.id], reading)
            if self._is_stuck_peering(reservation, found):
                found = [replace(objection, is_brief=False) for objection in found]
            is_certain = any(objection.code in CERTAIN_AT_ONCE for objection in found)
            self._note(reservation, _verdict_of(reservation, running, found), began_at, is_certain)
        return reading

    def note_grant(
        self, reservation: Reservation, running: Running, found: Sequence[Objection]
    ) -> None:
        self._note(reservation, _verdict_of(reservation, running, found), time.monotonic())

    def forget(self, reservation: Reservation) -> None:
        self._checks.pop(reservation.id, None)
        self._peering_since.pop(reservation.id, None)

    def _is_stuck_peering(self, reservation: Reservation, found: Sequence[Objection]) -> bool:
        """Note whether PGs are peering, and return whether they have been for too long."""
        is_known = all(objection.code != CANNOT_CHECK for objection in found)
        if not (is_known and any(objection.is_brief for objection in found)):
            self._peering_since.pop(reservation.id, None)
            return False
        since = self._peering_since.setdefault(reservation.id, time.monotonic())
        return time.monotonic() - since > MAX_PEERING_SECONDS

    def _note(
        self, reservation: Reservation, verdict: Verdict, began_at: float, is_certain: bool = False
    ) -> None:
        now = time.monotonic()
        former = None if allows_stop(verdict) else self._checks.get(reservation.id)
        unsafe_since = former.unsafe_since if former else None
        alert = former.alert if former else ""
        if verdict.state == ERROR:
            unsafe_since = unsafe_since or now
            if is_certain or now - unsafe_since >= ALERT_DELAY_SECONDS:
                alert = f"{reservation.host}: {verdict.reason}"
        self._checks[reservation.id] = _Check(verdict, began_at, now, unsafe_since, alert)


def _verdict_of(reservation: Reservation, running: Running, found: Sequence[Objection]) -> Verdict:
    refusal = Refusal.of(found, reservation.override(running))
    if refusal is None:
        accepted = ". ".join(objection.what for objection in found)
        return Verdict.warning(f"This was accepted: {accepted}") if accepted else Verdict.ok()
    for objection in refusal.objections:
        if objection.code != CANNOT_CHECK and not objection.is_brief:
            return Verdict.error(str(refusal))
    return Verdict.unknown(str(refusal))
