"""One pass over the reservations of a cluster. Each step can be repeated after a crash."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cached_property

from calamari_api.resources.host_reservation import State

from ..errors import CalamariError
from ..foreign_orchestrator.state import named
from ..orchestrator.disruptions import GRACE
from ..orchestrator.refusal import Refusal
from .access import ClusterAccess
from .daemons import Running, is_same_host, noout_for
from .records import Reservation

SHUTDOWN = 90.0
"""Seconds after a release in which a reboot may yet begin: `shutdown -r` waits for a minute. Daemons
that have restarted prove nothing before that, because a package update may have restarted them."""
REPORTS = 12.0
"""Seconds until the PG statistics show an OSD that has come up."""
PREPARATION = 120.0
"""Seconds after which one that the admission check refuses again makes way for others."""
MOST_CHECKS = 4
"""Queued reservations that one pass checks, because each check queries the manager."""


@dataclass
class Pass:
    cluster: ClusterAccess
    reservations: Sequence[Reservation]
    """Those that have not ended, oldest first."""
    save: Callable[[Reservation], None]
    clock: Callable[[], float]
    has_failed: bool = False

    @cached_property
    def _running(self) -> Running:
        return self.cluster.running()

    def run(self, first_check: int = 0) -> None:
        """The oldest queued reservation is always checked, and the others in turns."""
        queued = [each for each in self.reservations if _is_waiting(each)]
        start = 1 + first_check % max(1, len(queued) - 1)
        chosen = [*queued[:1], *queued[start:], *queued[1:start]][:MOST_CHECKS]
        for each in [*(each for each in self.reservations if not _is_waiting(each)), *chosen]:
            try:
                each.status = self._step(each)
            except CalamariError as error:
                each.status, self.has_failed = f"Trying again: {error.detail}", True
            self.save(each)

    def _step(self, each: Reservation) -> str:
        """Returns its status."""
        is_released = each.released_at is not None
        if is_released and each.granted_at is None and not each.in_maintenance:
            each.cancelled = each.cancelled or "It was released before it was granted"
        if each.cancelled and each.state is not State.RESTORING:
            self._move(each, State.RESTORING)
        elif is_released and each.state in (State.PREPARING, State.GRANTED):
            self._move(each, State.RETURNING)
        steps = {
            State.QUEUED: self._admit,
            State.PREPARING: self._prepare,
            State.GRANTED: self._watch,
            State.RETURNING: self._await_return,
            State.RESTORING: self._restore,
        }
        return steps[each.state](each)

    def _admit(self, each: Reservation) -> str:
        if why := self._unset_flags(each) or self._why_not_its_turn(each):
            return why
        with self.cluster.checking(self._running, each.host) as found:
            if refusal := Refusal.of(found, each.override):
                return str(refusal)
            each.daemons = self._running.on(each.host)
            self._move(each, State.PREPARING)
        return "Preparing the host"

    def _why_not_its_turn(self, each: Reservation) -> str:
        for other in self.reservations:
            if other is each or not other.holds_host:
                continue
            if other.overdue_by(self.clock()):
                return f"Waiting for {other.host}, whose reservation has expired"
            if is_same_host(other.host, each.host):
                return f"Waiting for the reservation of {other.host} by {other.user} to end"
            # Two at once could pass the active manager back and forth
            if other.state is State.PREPARING:
                return f"Waiting until {other.host} is prepared"
        return ""

    def _prepare(self, each: Reservation) -> str:
        if self.cluster.cephadm:
            why = self._enter_maintenance(each)
        else:
            why = self._set_flags(each) or self.why_not_clear(each)
            if why and self.clock() - each.since > PREPARATION:
                self._move(each, State.QUEUED)
        if why or each.cancelled or each.released_at:
            return why or "Withdrawing"
        each.granted_at = self.clock()
        each.expires_at = each.granted_at + each.expires_in
        self._move(each, State.GRANTED)
        return f"{each.host} may go down"

    def why_not_clear(self, each: Reservation) -> str:
        """Why the host may not go down at this moment. It moves the active manager away."""
        running = self._running
        for other in self.reservations:
            if other is not each and other.overdue_by(self.clock()):
                return f"Waiting for {other.host}, whose reservation has expired"
        with self.cluster.checking(running, each.host) as found:
            if refusal := Refusal.of(found, each.override):
                return str(refusal)
            known = {daemon.name: daemon for daemon in (*each.daemons, *running.on(each.host))}
            each.daemons, each.gateways = [*known.values()], dict(running.gateways)
            each.stopped = []
            self.save(each)
        reserved = {
            d.name for other in self.reservations if other.holds_host for d in other.daemons
        }
        spare = [d for d in running.daemons if d.type == "mgr" and d.name not in reserved]
        if running.active_manager in reserved and spare:
            self.cluster.fail_manager(running.active_manager)
            del self._running
            return f"Waiting for another manager to take over from {running.active_manager}"
        # A manager restarts when it hands over, which must not pass for the host's reboot
        restarting = [d.name for d in each.daemons if d.type == "mgr" and d not in running.daemons]
        return f"Waiting for {named(restarting)} to be a standby" if restarting else ""

    def _enter_maintenance(self, each: Reservation) -> str:
        """cephadm's request has its own check and handover, and cephadm sets noout."""
        if not each.in_maintenance:
            osd_map = self._running.osd_map
            each.flags_of_others = [
                f for f in noout_for(osd_map, each.daemons) if f.is_set(osd_map)
            ]
            each.in_maintenance, each.gateways = True, dict(self._running.gateways)
            self.save(each)
        return self.cluster.maintenance(each, True)

    def _watch(self, each: Reservation) -> str:
        down = self._note_stops(each)
        return (
            f"Waiting for the release; {named(down)} is down"
            if down
            else f"{each.host} may go down"
        )

    def _note_stops(self, each: Reservation) -> list[str]:
        down = [daemon.name for daemon in each.daemons if daemon.name not in self._running.by_name]
        each.stopped = sorted({*each.stopped, *down})
        return down

    def _await_return(self, each: Reservation) -> str:
        running, waited = self._running, self.clock() - (each.released_at or 0.0)
        self._note_stops(each)
        may_go_down = not each.is_finished and waited < SHUTDOWN
        if each.in_maintenance:
            if may_go_down:
                return f"Waiting for {SHUTDOWN:.0f} s, in which a reboot may begin"
            if why := self.cluster.maintenance(each, False):
                return why
            each.in_maintenance, each.granted_at = False, each.granted_at or each.since
        why = ""
        if missing := running.missing(each.daemons, each.gateways):
            why = f"Waiting for {named(missing)} to be back"
        elif (same := self._not_restarted(each)) and not each.is_finished:
            why = (
                f"Waiting for {each.host} to reboot: {named(same)} has not restarted. If no reboot "
                "is coming, release it as finished"
            )
        elif may_go_down or (same and waited < GRACE):
            why = f"Waiting to see that {each.host} stays up"
        each.back_at = None if why else each.back_at or self.clock()
        if each.back_at is None:
            return why
        osds = [d.name for d in each.daemons if d.type == "osd" and d.name in running.by_name]
        if osds and self.clock() - each.back_at < REPORTS:
            return "Waiting for new PG statistics"
        if osds and (why := self.cluster.why_not_recovered(osds)):
            return why
        self._move(each, State.RESTORING)
        return self._restore(each)

    def _not_restarted(self, each: Reservation) -> list[str]:
        """A monitor's restart can only be watched, and is missed while cthulhu is down. So OSDs
        stand for their whole host."""
        has_osds = any(daemon.type == "osd" for daemon in each.daemons)
        return [
            daemon.name
            for daemon in each.daemons
            if daemon.start or not has_osds
            if daemon.name not in each.stopped and self._running.by_name.get(daemon.name) == daemon
        ]

    def _restore(self, each: Reservation) -> str:
        if why := self._unset_flags(each):
            return why
        for flag in each.flags_of_others:
            if not flag.is_set(self._running.osd_map):
                self.cluster.set_flag(flag, "It was set before cephadm's maintenance", each.user)
        each.status = each.cancelled or "The host is back, and its PGs have recovered"
        if each.in_maintenance:
            each.status += f". {each.host} may still be in cephadm's maintenance"
        elif not each.cancelled and (lost := self._note_stops(each)):
            each.status += f". {named(lost)} no longer runs there"
        self._move(each, State.CANCELLED if each.cancelled else State.COMPLETE)
        return each.status

    def _set_flags(self, each: Reservation) -> str:
        osd_map = self._running.osd_map
        wanted = noout_for(osd_map, [*each.daemons, *self._running.on(each.host)])
        unset = [flag for flag in wanted if not flag.is_set(osd_map)]
        new = [flag for flag in unset if not self.cluster.is_changing(flag)]
        each.flags = [*dict.fromkeys([*each.flags, *new])]
        self.save(each)
        for flag in new:
            self.cluster.set_flag(flag, _reason_of(each), each.user)
        return f"Setting {unset[0].label}" if unset else ""

    def _unset_flags(self, each: Reservation) -> str:
        """One that somebody has set again, with a reason of their own, is no longer ours."""
        if not each.flags:
            return ""
        # First, because a request may end while the map is on its way
        changing = [flag for flag in each.flags if self.cluster.is_changing(flag)]
        osd_map = self.cluster.running().osd_map
        ours = [
            flag
            for flag in each.flags
            if flag not in changing and flag.is_set(osd_map)
            if self.cluster.reason_of(flag) == _reason_of(each)
        ]
        for flag in ours:
            self.cluster.unset_flag(flag, each.user)
        each.flags = [*changing, *ours]
        return f"Unsetting {each.flags[0].label}" if each.flags else ""

    def _move(self, each: Reservation, state: State) -> None:
        each.move(state, self.clock())
        self.save(each)


def _is_waiting(each: Reservation) -> bool:
    return each.state is State.QUEUED and not (each.cancelled or each.released_at or each.flags)


def _reason_of(each: Reservation) -> str:
    return f"The host is reserved: {each.reason}" if each.reason else "The host is reserved"
