"""MaintenanceKeeper: takes the calls, and runs one greenlet of passes for each cluster that has work.

A call only notes what its caller wants. States change in passes, which never overlap.
"""

from __future__ import annotations

import logging
import time
from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from itertools import count
from uuid import uuid4

import gevent
from gevent.event import Event
from gevent.lock import Semaphore

from calamari_api.resources.host_reservation import HostReservationCreate, HostReservationRow, State
from calamari_api.resources.rolling_reboot import RollingRebootCreate
from calamari_api.resources.work import Kind
from calamari_api.risks import PGS_INACTIVE, Override

from ..base.clock import now
from ..base.hooks import Hooks, Listeners
from ..base.host_names import is_same_host
from ..errors import Conflict, Invalid, NoReply, NotFound
from ..events.eventer import Eventer, Severity
from ..foreign_orchestrator.clusters import ForeignClusters
from ..foreign_orchestrator.state import named
from ..monitoring.alerts.measures import Sampled
from ..movement import windows
from ..persistence.store import Store
from ..requests.caller import Caller
from ..risk_check import RiskCheck, require_accepted
from ..work.claims import Work
from ..work.register import Source
from ..work.table import Table
from . import reboot_plan, rebooting, reserving
from .access import ClusterAccess
from .grants import Grants
from .mode import MaintenanceMode
from .reservation import Reservation
from .series import Series

log = logging.getLogger(__name__)

KEPT_RESERVATIONS = 100
KEPT_SERIES = 20
MAX_OPEN_RESERVATIONS = 2000
MIN_PAUSE_SECONDS = 1.0
MAX_PAUSE_SECONDS = 10.0
MAX_PAUSE_WHILE_GRANTED_SECONDS = 3.0
"""The pause between two passes grows up to these limits while nothing changes."""
CHECK_TIMEOUT_SECONDS = 60.0
MAX_HOSTS_CHECKED_AT_START = 20
"""Their lasting risks refuse a rolling reboot. Those of other hosts show in their turn."""


class MaintenanceKeeper:
    def __init__(self, store: Store, eventer: Eventer, foreign: ForeignClusters) -> None:
        self._eventer = eventer
        self._foreign = foreign
        self._engine = foreign.engine
        self._grants = Grants(self._engine.holds)
        self.mode = MaintenanceMode(self._engine)
        self.reservations = Table(store, str(Kind.RESERVATION), Reservation, self._on_reservation)
        self.series = Table(store, str(Kind.ROLLING_REBOOT), Series, self._on_series)
        self.after_pass = Listeners[[str]]()
        """The grants of this cluster have been checked. It may block."""
        self._woken: dict[str, Event] = {}
        """Of each cluster whose greenlet runs."""
        self._changed_at: dict[str, float] = {}
        self._starting: defaultdict[str, Semaphore] = defaultdict(Semaphore)

    def register(self, hooks: Hooks) -> None:
        self.mode.register()
        reservations = self.reservations
        self._engine.work.sources += [
            Source(Kind.RESERVATION, self._list, reservations.fsids, [reservations.load]),
            Source(Kind.ROLLING_REBOOT, self._list_series, self.series.fsids, [self.series.load]),
        ]
        self._engine.work.on_pause.append(self._wake)
        self._engine.on_drop.append(self._drop)
        hooks.on_start.append(self._resume)
        hooks.on_cluster_added.append(self._offer_check)

    def _drop(self, fsid: str) -> None:
        self.series.drop(self.series.of(fsid))
        self.reservations.drop(self.reservations.of(fsid))

    def _offer_check(self, fsid: str) -> None:
        view = self._engine.cluster_of(fsid).view
        view.check_stop = lambda osds: ClusterAccess(fsid, self._foreign).check_stop(osds)

    # What others read

    def row(self, reservation: Reservation) -> HostReservationRow:
        holds = self._engine.holds.of(reservation.fsid, reservation.holder.work)
        return reservation.row(self._grants.verdict(reservation), holds)

    def _list(self, fsid: str) -> Iterator[Work]:
        reservations = self.reservations.open(fsid)
        has_grant = any(reservation.granted_at for reservation in reservations)
        is_restored = self._engine.work.pauses.is_restored(fsid)
        for reservation in reservations:
            holds = self._engine.holds.of(fsid, reservation.holder.work)
            work = reservation.as_work(self._grants.verdict(reservation), holds, has_grant)
            yield replace(work, obeys_pause=True) if is_restored else work

    def _list_series(self, fsid: str) -> list[Work]:
        return [series.as_work() for series in self.series.open(fsid)]

    def overdue(self, fsid: str) -> Sampled:
        """Return for the alert by how many minutes a host is late."""
        latest = max(self.reservations.open(fsid), key=Reservation.overdue_by, default=None)
        if latest is None or not latest.overdue_by():
            return Sampled([fsid], {fsid: 0.0}, {})
        reason = f"The reservation of {latest.host} has expired, so no other host is granted"
        return Sampled([fsid], {fsid: latest.overdue_by() / 60}, {}, reasons={fsid: reason})

    def unsafe(self, fsid: str) -> Sampled:
        """Return for the alert how many granted hosts may no longer go down."""
        alerts = [self._grants.alert_of(reservation) for reservation in self._granted(fsid)]
        reasons = [alert for alert in alerts if alert]
        values = {fsid: float(len(reasons))} if reasons or None not in alerts else {}
        return Sampled([fsid], values, {}, reasons={fsid: ". ".join(reasons[:3])})

    def _granted(self, fsid: str) -> list[Reservation]:
        return [
            reservation for reservation in self.reservations.open(fsid) if reservation.is_granted
        ]

    # Reservations

    def reserve(self, fsid: str, given: HostReservationCreate, caller: Caller) -> Reservation:
        """Queue a reservation. Raises Invalid, Conflict, MissingCap, and a 503 without an answer."""
        self._engine.cluster_of(fsid).require_writable()
        others = self.reservations.open(fsid)
        if len(others) >= MAX_OPEN_RESERVATIONS:
            raise Conflict(f"A cluster can have at most {MAX_OPEN_RESERVATIONS} reservations")
        cluster = ClusterAccess(fsid, self._foreign)
        hosts = sorted({*cluster.running.hosts, *(other.host for other in others)})
        if not any(is_same_host(host, given.host) for host in hosts):
            why = f"No daemon of this cluster reports the host {given.host}"
            raise Invalid(f"{why}. The hosts are {named(hosts)}", field="host")
        self._refuse_lasting_risks(cluster, [given.host], given.override)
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
        self._change(reservation)
        return reservation

    def _refuse_lasting_risks(
        self, cluster: ClusterAccess, hosts: list[str], override: Override
    ) -> None:
        """Raise Conflict for the risks that waiting would not cure."""
        claims = self._engine.work.claims(cluster.fsid)
        # A reserved host that is down may have the only spare daemon
        is_any_down = any(
            name not in cluster.running.by_name
            for reservation in self.reservations.open(cluster.fsid)
            for name in reservation.daemon_names
        )
        check = RiskCheck(override)
        for host in hosts:
            if claims.reservation_of(host):
                continue
            with cluster.checking(host, is_alone=True) as found:
                lasting = [objection for objection in found if objection.is_lasting]
            for objection in lasting:
                if objection.code == PGS_INACTIVE:
                    pools = [name for name in objection.about if not name.startswith("osd.")]
                    check.add(replace(objection, about=pools).risk, field="accept_risks")
                elif not is_any_down:
                    check.add(objection.risk, field="accept_risks")
        check.require_accepted()

    def check(self, reservation: Reservation) -> None:
        """Wait until a granted host has been checked again. Raises NoReply."""
        began = time.monotonic()
        self._wake(reservation.fsid)
        while reservation.is_granted and not self._grants.was_checked_since(reservation, began):
            if time.monotonic() - began > CHECK_TIMEOUT_SECONDS:
                raise NoReply(f"The check of {reservation.host} has not ended in time")
            gevent.sleep(0.05)

    def release(self, reservation: Reservation, finished: bool) -> None:
        """Let the reservation end when the host is back. It may be repeated, even after the end."""
        if reservation.ended_at is None:
            reservation.release(finished)
            self._change(reservation)

    def extend(self, reservation: Reservation, seconds: int) -> None:
        _require_open(reservation)
        reservation.expires_in = seconds
        if reservation.expires_at:
            reservation.expires_at = time.time() + seconds
        self._change(reservation)

    def cancel(self, record: Reservation | Series, caller: Caller) -> None:
        _require_open(record)
        record.cancelled = f"Cancelled by {caller.user}"
        self._change(record)

    # Rolling reboots

    def start(self, fsid: str, given: RollingRebootCreate, caller: Caller) -> Series:
        """Start a rolling reboot. Raises Invalid, Conflict, MissingCap, and a 503 without an answer."""
        self._engine.cluster_of(fsid).require_writable()
        windows.is_open(given.windows, given.time_zone, now())
        with self._starting[fsid]:
            for other in self._list_series(fsid):
                raise Conflict(f"{other.name} has not ended: wait for it or cancel it")
            turns = reboot_plan.turns(self._engine.snapshot(fsid), given.hosts)
            cluster = ClusterAccess(fsid, self._foreign)
            hosts = [turn.host for turn in turns if not turn.is_over]
            with_services = {
                daemon.host for daemon in cluster.running.daemons if daemon.type != "osd"
            }
            hosts.sort(key=lambda host: host not in with_services)
            self._refuse_lasting_risks(cluster, hosts[:MAX_HOSTS_CHECKED_AT_START], given.override)
            series = Series(
                id=str(uuid4()),
                fsid=fsid,
                user=caller.user,
                created_at=time.time(),
                given=given,
                turns=turns,
            )
            with self._engine.work.lock(fsid):
                found = reserving.objections_of_upgrade(self._engine.work.claims(fsid))
                risks = [objection.risk for objection in found]
                require_accepted(given.override, risks, field="accept_risks")
                self._change(series)
        return series

    def pause(self, series: Series) -> None:
        _require_open(series)
        series.paused = True
        self._change(series)

    def resume(self, series: Series) -> None:
        """Go on after a pause or a halt. An overdue host gets its time again."""
        _require_open(series)
        own = {turn.reservation for turn in series.turns}
        for reservation in self.reservations.open(series.fsid):
            if reservation.id in own and reservation.overdue_by():
                self.extend(reservation, series.given.return_within)
        series.paused = False
        series.halted = ""
        self._change(series)

    # Passes

    def _change(self, record: Reservation | Series) -> None:
        if isinstance(record, Series):
            self.series.save(record)
        else:
            self.reservations.save(record)
        self._wake(record.fsid)

    def _resume(self) -> None:
        for fsid in self.reservations.fsids() | self.series.fsids():
            self._wake(fsid)

    def _wake(self, fsid: str) -> None:
        if fsid not in self._woken:
            self._woken[fsid] = Event()
            gevent.spawn(self._run, fsid)
        self._woken[fsid].set()

    def _run(self, fsid: str) -> None:
        woken = self._woken[fsid]
        numbers = count()
        is_stored = True
        while self.reservations.open(fsid) or self.series.open(fsid) or not is_stored:
            woken.clear()
            began = time.monotonic()
            has_failed = True
            try:
                has_failed = self._pass(fsid, next(numbers))
                is_stored = True
            except NotFound:
                log.debug("The maintenance of %s waits until it reports again", fsid)
            except Exception:  # the flags must still be unset one day
                log.exception("The maintenance of %s", fsid)
                is_stored = False
            woken.wait(self._pause_after(fsid, began, has_failed))
        del self._woken[fsid]

    def _pause_after(self, fsid: str, began: float, has_failed: bool) -> float:
        """Return the seconds until the next pass. Without a grant, passes take half of the time at most."""
        quiet = time.monotonic() - self._changed_at.setdefault(fsid, began)
        pause = MAX_PAUSE_SECONDS if has_failed else MIN_PAUSE_SECONDS + quiet / 10
        cost = min(time.monotonic() - began, 3 * MAX_PAUSE_SECONDS)
        pause = max(min(pause, MAX_PAUSE_SECONDS), cost)
        return min(pause, MAX_PAUSE_WHILE_GRANTED_SECONDS) if self._granted(fsid) else pause

    def _pass(self, fsid: str, number: int) -> bool:
        """Advance all records. Return whether the cluster has refused something, or not answered."""
        table = self.reservations
        # After a failure of the database, no step may rest on what is only in memory
        for reservation in table.of(fsid):
            table.save(reservation)
        for series in self.series.of(fsid)[-1:]:
            self.series.save(series)
        verdicts = [*map(self._grants.verdict, self._granted(fsid))]
        cluster = ClusterAccess(fsid, self._foreign)
        reservations = reserving.Pass(cluster, table.open(fsid), self._grants, table.save)
        reservations.run(number)
        if verdicts != [*map(self._grants.verdict, self._granted(fsid))]:
            self._announce(fsid, Kind.RESERVATION)
        self.after_pass(fsid)
        for series in self.series.open(fsid):
            rebooting.Pass(series, table.by_id, reservations, self.series.save).run()
        table.prune(fsid, KEPT_RESERVATIONS)
        self.series.prune(fsid, KEPT_SERIES)
        return reservations.has_failed

    def _on_reservation(self, new: Reservation, old: Reservation | None) -> None:
        self._announce(new.fsid, Kind.RESERVATION)
        if old is None or old.state is new.state:
            return
        self._engine.work.on_change(new.fsid)
        if new.state is State.GRANTED:
            message = f"{new.host} is reserved by {new.user}, and may go down"
            self._eventer.emit(Severity.INFO, message, fsid=new.fsid)
        elif new.ended_at and new.granted_at:
            message = f"The reservation of {new.host} has ended. {new.status}"
            self._eventer.emit(Severity.INFO, message, fsid=new.fsid)

    def _on_series(self, new: Series, old: Series | None) -> None:
        self._announce(new.fsid, Kind.ROLLING_REBOOT)
        if old is None or old.state != new.state:
            self._engine.work.on_change(new.fsid)
            severity = Severity.ERROR if new.state == "halted" else Severity.INFO
            message = f"The rolling reboot is {new.state}. {new.status}"
            self._eventer.emit(severity, message, fsid=new.fsid)

    def _announce(self, fsid: str, kind: Kind) -> None:
        self._changed_at[fsid] = time.monotonic()
        with suppress(NotFound):
            self._engine.cluster_of(fsid).view.announce([str(kind), "work"])


def _require_open(record: Reservation | Series) -> None:
    if record.ended_at is not None:
        raise Conflict("It has already ended")
