"""MaintenanceKeeper: takes the calls, and runs one greenlet of passes for each cluster that has work.

A call only notes what its caller wants. States change in passes, which never overlap.
"""

from __future__ import annotations

import logging
import time
from collections import defaultdict
from contextlib import suppress
from functools import partial
from itertools import count
from uuid import uuid4

import gevent
from gevent.event import Event
from gevent.lock import Semaphore

from calamari_api.resources.host_reservation import HostReservationCreate, State
from calamari_api.resources.rolling_reboot import RollingRebootCreate
from calamari_api.risks import Override

from ..base.clock import now
from ..base.hooks import Hooks
from ..errors import Conflict, Invalid, NotFound
from ..events.eventer import Eventer, Severity
from ..foreign_orchestrator.clusters import ForeignClusters
from ..foreign_orchestrator.state import named
from ..monitoring.alerts.measures import Sampled
from ..movement import windows
from ..persistence.store import Store
from ..rados.flags.keeper import FlagKeeper
from ..requests.caller import Caller
from ..risk_check import require_accepted
from . import reboot_plan, rebooting, reserving
from .access import ClusterAccess
from .daemons import Running, is_same_host
from .records import Reservation, Series
from .table import Table

log = logging.getLogger(__name__)

RESERVATION, SERIES = "host_reservation", "rolling_reboot"
KEPT_RESERVATIONS, KEPT_SERIES, MOST_OPEN = 100, 20, 2000
SHORTEST_PAUSE, LONGEST_PAUSE = 1.0, 10.0
"""Seconds between two passes. They grow while nothing changes."""
MOST_CHECKED = 20
"""Hosts whose lasting risks refuse the start of a rolling reboot. Those of others show in their turn."""


class MaintenanceKeeper:
    def __init__(
        self, store: Store, eventer: Eventer, foreign: ForeignClusters, flags: FlagKeeper
    ) -> None:
        self._eventer, self._engine = eventer, foreign.engine
        self._access = partial(ClusterAccess, engine=foreign.engine, foreign=foreign, flags=flags)
        self.reservations = Table(store, RESERVATION, Reservation, self._on_reservation)
        self.series = Table(store, SERIES, Series, self._on_series)
        self._woken: dict[str, Event] = {}
        """Of each cluster whose greenlet runs."""
        self._changed_at: dict[str, float] = {}
        self._starting: defaultdict[str, Semaphore] = defaultdict(Semaphore)

    def register(self, hooks: Hooks) -> None:
        hooks.on_restore.extend([self.reservations.restore, self.series.restore])
        hooks.on_start.append(self._resume)
        self._engine.snapshots.reserved = self._reserved

    def _reserved(self, fsid: str) -> dict[str, str]:
        holding = (each for each in self.reservations.open(fsid) if each.holds_host)
        return {daemon.name: each.host for each in holding for daemon in each.daemons}

    def overdue(self, fsid: str) -> Sampled:
        """For the alert, in minutes."""
        late = [(each.overdue_by(time.time()), each.host) for each in self.reservations.open(fsid)]
        seconds, host = max(late, default=(0.0, ""))
        reason = f"The reservation of {host} has expired, so no other host is granted"
        return Sampled([fsid], {fsid: seconds / 60}, {}, reasons={fsid: reason} if seconds else {})

    def require_none(self, fsid: str, why: str) -> None:
        """Raises Conflict."""
        if hosts := [each.host for each in self.reservations.open(fsid)]:
            raise Conflict(f"{named(hosts)} has a reservation. {why}, so release or cancel it")

    # Reservations

    def reserve(self, fsid: str, given: HostReservationCreate, caller: Caller) -> Reservation:
        """Raises Invalid, Conflict, MissingCap, and a 503 if the cluster does not answer."""
        self._engine.cluster_of(fsid).require_writable()
        if len(others := self.reservations.open(fsid)) >= MOST_OPEN:
            raise Conflict(f"A cluster can have at most {MOST_OPEN} reservations")
        running = self._access(fsid).running()
        hosts = sorted({*running.hosts, *(each.host for each in others)})
        if not any(is_same_host(host, given.host) for host in hosts):
            why = f"No daemon of this cluster reports the host {given.host}"
            raise Invalid(f"{why}. The hosts are {named(hosts)}", field="host")
        self._refuse_lasting_risks(fsid, running, [given.host], given.override)
        reservation = Reservation(
            id=str(uuid4()),
            fsid=fsid,
            user=caller.user,
            created_at=time.time(),
            host=given.host,
            reason=given.reason,
            accepted=given.accept_risks,
            expires_in=given.expires_in,
        )
        self.reservations.save(reservation)
        self._wake(fsid)
        return reservation

    def _refuse_lasting_risks(
        self, fsid: str, running: Running, hosts: list[str], override: Override
    ) -> None:
        """Waiting would not help against these. A reserved host may have the only spare daemon."""
        risks = []
        for host in () if self._reserved(fsid) else hosts:
            with self._access(fsid).checking(running, host) as found:
                risks += [each.risk for each in found if each.known and not each.waiting_for]
        require_accepted(override, () if self._reserved(fsid) else risks, field="accept_risks")

    def release(self, reservation: Reservation, finished: bool) -> None:
        """It may be repeated, even after the end."""
        if reservation.ended_at is None:
            reservation.released_at = reservation.released_at or time.time()
            reservation.is_finished |= finished
            self._change(reservation)

    def extend(self, reservation: Reservation, seconds: int) -> None:
        _require_open(reservation)
        reservation.expires_in = seconds
        reservation.expires_at = reservation.expires_at and time.time() + seconds
        self._change(reservation)

    def cancel(self, record: Reservation | Series, caller: Caller) -> None:
        _require_open(record)
        record.cancelled = f"Cancelled by {caller.user}"
        self._change(record)

    # Rolling reboots

    def start(self, fsid: str, given: RollingRebootCreate, caller: Caller) -> Series:
        """Raises as `reserve`."""
        self._engine.cluster_of(fsid).require_writable()
        windows.is_open(given.windows, given.time_zone, now())
        with self._starting[fsid]:
            if self.series.open(fsid):
                raise Conflict("A rolling reboot has not ended: wait for it or cancel it")
            turns = reboot_plan.turns(self._engine.snapshot(fsid), given.hosts)
            running = self._access(fsid).running()
            hosts = [turn.host for turn in turns if not turn.is_over]
            with_services = {daemon.host for daemon in running.daemons if daemon.type != "osd"}
            hosts.sort(key=lambda host: host not in with_services)
            self._refuse_lasting_risks(fsid, running, hosts[:MOST_CHECKED], given.override)
            series = Series(
                id=str(uuid4()),
                fsid=fsid,
                user=caller.user,
                created_at=time.time(),
                given=given,
                turns=turns,
            )
            self._change(series)
        return series

    def pause(self, series: Series, paused: bool) -> None:
        """Resuming gives an overdue host its time again."""
        _require_open(series)
        own = {turn.reservation for turn in series.turns}
        for reservation in () if paused else self.reservations.open(series.fsid):
            if reservation.id in own and reservation.overdue_by(time.time()):
                self.extend(reservation, series.given.return_within)
        series.paused, series.halted = paused, series.halted if paused else ""
        self._change(series)

    # Passes

    def _change(self, record: Reservation | Series) -> None:
        if isinstance(record, Series):
            self.series.save(record)
        else:
            self.reservations.save(record)
        self._wake(record.fsid)

    def _resume(self) -> None:
        for record in (*self.reservations.by_id.values(), *self.series.by_id.values()):
            self._wake(record.fsid)

    def _wake(self, fsid: str) -> None:
        if fsid not in self._woken:
            self._woken[fsid] = Event()
            gevent.spawn(self._run, fsid)
        self._woken[fsid].set()

    def _run(self, fsid: str) -> None:
        woken, numbers, is_stored = self._woken[fsid], count(), True
        while self.reservations.open(fsid) or self.series.open(fsid) or not is_stored:
            woken.clear()
            began, has_failed = time.monotonic(), True
            try:
                has_failed, is_stored = self._pass(fsid, next(numbers)), True
            except NotFound:
                log.debug("The maintenance of %s waits until it reports again", fsid)
            except Exception:  # the flags must still be unset one day
                log.exception("The maintenance of %s", fsid)
                is_stored = False
            quiet = time.monotonic() - self._changed_at.setdefault(fsid, began)
            pause = LONGEST_PAUSE if has_failed else min(LONGEST_PAUSE, SHORTEST_PAUSE + quiet / 10)
            woken.wait(max(pause, min(time.monotonic() - began, 3 * LONGEST_PAUSE)))
        del self._woken[fsid]

    def _pass(self, fsid: str, number: int) -> bool:
        """Returns whether the cluster has refused something, or has not answered."""
        table = self.reservations
        # After a failure of the database, no step may rest on what is only in memory
        for reservation in table.of(fsid):
            table.save(reservation)
        for series in self.series.of(fsid)[-1:]:
            self.series.save(series)
        step = reserving.Pass(self._access(fsid), table.open(fsid), table.save, time.time)
        step.run(number * (reserving.MOST_CHECKS - 1))
        for series in self.series.open(fsid):
            rebooting.Pass(series, table.by_id, step, self.series.save).run()
        table.prune(fsid, KEPT_RESERVATIONS)
        self.series.prune(fsid, KEPT_SERIES)
        return step.has_failed

    def _on_reservation(self, new: Reservation, old: Reservation | None) -> None:
        self._announce(new.fsid, RESERVATION)
        if old is None or old.state is new.state:
            return
        self._engine.wake([new.fsid])
        if new.state is State.GRANTED:
            message = f"{new.host} is reserved by {new.user}, and may go down"
            self._eventer.emit(Severity.INFO, message, fsid=new.fsid)
        elif new.ended_at and new.granted_at:
            message = f"The reservation of {new.host} has ended. {new.status}"
            self._eventer.emit(Severity.INFO, message, fsid=new.fsid)

    def _on_series(self, new: Series, old: Series | None) -> None:
        self._announce(new.fsid, SERIES)
        row = new.row()
        if old is None or old.row().state != row.state:
            severity = Severity.ERROR if row.state == "halted" else Severity.INFO
            message = f"The rolling reboot is {row.state}. {row.status}"
            self._eventer.emit(severity, message, fsid=new.fsid)

    def _announce(self, fsid: str, resource: str) -> None:
        self._changed_at[fsid] = time.monotonic()
        with suppress(NotFound):
            self._engine.cluster_of(fsid).view.announce([resource])


def _require_open(record: Reservation | Series) -> None:
    if record.ended_at is not None:
        raise Conflict("It has already ended")
