"""Movements: starts, stores and resumes the movements of all clusters."""

from __future__ import annotations

import logging
from collections import defaultdict
from collections.abc import Callable, Collection
from contextlib import suppress
from uuid import uuid4

import gevent
import msgspec
from django.db import Error as DatabaseError
from gevent.lock import Semaphore

from calamari_api.resources.movement import (
    AUTOMATIC,
    FIXED,
    MovementCreate,
    MovementRow,
    MovementUpdate,
    Stage,
)
from calamari_api.resources.movement_plan import BALANCE, TAKE_OVER, MovementPlanInput
from calamari_api.resources.osd_removal import OsdRemovalCreate
from calamari_api.resources.work import Kind
from calamari_api.risks import REDUNDANCY_LOST, UNPACED, Override, Risk

from ..availability.guard import ChangeGuard
from ..base.clock import now
from ..base.hooks import Hooks
from ..cluster.monitor import ClusterMonitor
from ..config import Config
from ..errors import CalamariError, Conflict, Invalid, NotFound, listed
from ..events.eventer import Eventer, Severity
from ..persistence import movements as table
from ..persistence.store import Store
from ..rados.holds.keeper import Holds
from ..requests.caller import Caller
from ..requests.collection import RequestCollection
from ..risk_check import require_accepted
from ..work.claims import OSD, Claim, HeldByWork, Work
from ..work.register import Source
from . import calculator, outcome, sparing, surveys, windows
from .adopting import adopt, judge, plan_input
from .listed_work import work_of
from .messages import Evaluate, Evaluation
from .movement import Dependencies, Movement
from .record import Record
from .sender import RESOURCE

log = logging.getLogger(__name__)

KEPT = 20
"""Movements of each cluster."""
Remove = Callable[[str, OsdRemovalCreate, Caller], object]
"""Begins a removal with the cluster's orchestrator."""
Removing = Callable[[str], Collection[int]]
"""The OSDs that the cluster's orchestrator is removing."""


class Movements:
    """A cluster that is forgotten keeps its movement, which goes on if it reports again."""

    def __init__(
        self,
        config: Config,
        store: Store,
        eventer: Eventer,
        requests: RequestCollection,
        cluster_of: Callable[[str], ClusterMonitor],
        holds: Holds,
        guard: ChangeGuard,
        remove: Remove,
        removing: Removing,
    ) -> None:
        self._store, self._eventer, self._cluster_of = store, eventer, cluster_of
        self._remove, self._removing = remove, removing
        self._holds = holds
        self._dependencies = Dependencies(
            config,
            requests,
            holds,
            guard,
            cluster_of,
            self.ledger_of,
            self._save,
            self._finish,
            self._has_removal_begun,
        )
        self._records: defaultdict[str, list[Record]] = defaultdict(list)
        """By fsid, newest first."""
        self._ledgers: dict[str, bytes] = {}
        self._running: dict[str, Movement] = {}
        self._starting: defaultdict[str, Semaphore] = defaultdict(Semaphore)
        self._calculations = Semaphore(2)

    def register(self, hooks: Hooks) -> None:
        source = Source(Kind.MOVEMENT, self._list, self._records.keys, [self._restore])
        self._holds.work.sources.append(source)
        self._holds.work.on_change.append(self._on_claims)
        hooks.on_start.append(self._resume)

    def _restore(self) -> None:
        stored, self._ledgers = self._store.run(table.load)
        for data in stored:
            record = msgspec.convert(data, Record, str_keys=True)
            # Up to 2.5.0, where a plan had no other risk
            if isinstance(data, dict) and data["given"].get("force"):
                record.given.accept_risks.append(UNPACED)
            if not record.wanted:  # earlier releases did not store it
                record.wanted = outcome.merged(record.early, record.late)
            self._records[record.fsid].append(record)

    def _resume(self) -> None:
        for records in self._records.values():
            if not records[0].has_ended:
                self._run(records[0])

    def all(self, fsid: str) -> list[Record]:
        return self._records.get(self._cluster_of(fsid).fsid, [])

    def get(self, fsid: str, identifier: str) -> Record:
        for record in self.all(fsid):
            if record.id == identifier:
                return record
        raise NotFound.of(RESOURCE, identifier)

    def row(self, record: Record) -> MovementRow:
        is_cluster_paused = self._holds.work.pauses.of(record.fsid) is not None
        return record.row(self._holds.of(record.fsid, record.holder.work), is_cluster_paused)

    def _list(self, fsid: str) -> list[Work]:
        records = [record for record in self._records.get(fsid, ()) if not record.has_ended]
        osd_map = None
        with suppress(CalamariError):
            osd_map = self._cluster_of(fsid).view.osd_map if records else None
        return [work_of(record, self._holds, osd_map) for record in records]

    def ledger_of(self, fsid: str) -> bytes:
        return self._ledgers.get(fsid, b"")

    def evaluate(self, fsid: str, goal: MovementPlanInput) -> Evaluation:
        """Raises Invalid, and what `calculator.calculate` raises."""
        view = self._cluster_of(fsid).view
        with self._calculations:
            found = calculator.calculate(view, Evaluate(goal), self.ledger_of(fsid), Evaluation)
        if not goal.new_disks:
            judge(found, self._dependencies.guard, view)
        if self._holds.work.claims(fsid).absences:
            warning = "While hosts are reserved or in maintenance, steps that could stop I/O wait"
            found.plan.warnings = [*found.plan.warnings, warning]
        return found

    def start(
        self,
        fsid: str,
        given: MovementCreate,
        caller: Caller,
        removal: OsdRemovalCreate | None = None,
    ) -> Record:
        """Raises MissingCap, Conflict, and as `evaluate`."""
        cluster = self._cluster_of(fsid)
        cluster.require_writable()
        windows.is_open(given.windows, given.time_zone, now())
        if given.spare_clients or not (
            given.pace or given.backfills_per_osd or given.max_latency_ms
        ):
            given = msgspec.structs.replace(given, pace=AUTOMATIC)
        with self._starting[fsid]:
            self._require_none(fsid)
            if given.spare_clients:
                sparing.require_possible(cluster.view)
            record = Record(
                id=str(uuid4()),
                fsid=fsid,
                headline=_headline(given),
                given=given,
                user=caller.user,
                started_at=now(),
                removal=removal,
            )
            evaluation = self.evaluate(fsid, plan_input(given))
            if given.new_osds and not evaluation.plan.lacks_upmaps:  # they may make it possible
                lasting = [risk for risk in evaluation.plan.risks if risk.code == REDUNDANCY_LOST]
                evaluation.plan.refusal, evaluation.plan.risks = None, lasting
            adopt(record, evaluation, cluster.view.osd_map)
            self._require_no_removal(record)
            self._store.run(table.add, record.id, fsid, record.started_at, _json(record), KEPT)
            self._records[fsid] = [record, *self._records[fsid][: KEPT - 1]]
            self._run(record)
        self._eventer.emit(
            Severity.INFO, f"Started in {cluster.name}: {record.headline}", fsid=fsid
        )
        cluster.view.announce([RESOURCE])
        return record

    def _require_no_removal(self, record: Record) -> None:
        """Raise HeldByWork if the movement would fill an OSD that is being removed."""
        claims = self._holds.work.claims(record.fsid)
        for osd in outcome.filled(record.wanted):
            claim = Claim(OSD, str(osd))
            if holder := claims.holder_of(claim):
                raise HeldByWork(f"{holder.holding(claim)}. Wait for that work, or end it")

    def _require_none(self, fsid: str) -> None:
        if running := self._running.get(fsid):
            headline = running.record.headline
            raise Conflict(
                f"A movement has not ended: {headline}. A cluster has one at a time, so wait for "
                "it or cancel it"
            )

    def update(self, record: Record, change: MovementUpdate) -> None:
        """Raises Invalid, Conflict."""
        if change.spare_clients is True and not (record.given.spare_clients or record.has_ended):
            sparing.require_possible(self._cluster_of(record.fsid).view)
        given = msgspec.structs.replace(record.given, **change.given())
        if "backfills_per_osd" in change.given():
            given.pace = FIXED
        if change.spare_clients is True:
            given.pace = AUTOMATIC
        if given.spare_clients and given.pace != AUTOMATIC:
            text = "This movement spares the clients, which a fixed pace cannot. Turn that off too"
            raise Invalid(text, field="pace" if "pace" in change.given() else "backfills_per_osd")
        windows.is_open(given.windows, given.time_zone, now())
        self._alter(record, given=given)

    def pause(self, record: Record) -> None:
        self._alter(record, paused=True, risks=[])

    def resume(self, record: Record, override: Override) -> None:
        """Resume it, and keep what the caller accepts for its further steps. Raises Conflict."""
        require_accepted(override, [] if record.ending else record.risks)
        accepted = list(dict.fromkeys([*record.given.accept_risks, *override.accepted]))
        given = msgspec.structs.replace(record.given, accept_risks=accepted)
        self._alter(record, paused=False, given=given, risks=[])

    def cancel(self, record: Record, caller: Caller) -> None:
        """Even one that has arrived is cancelled, so that its removal does not begin."""
        half_drained = outcome.drained(record.late) if record.bytes_released else []
        if half_drained and not record.ending and self.row(record).turns_balancer_on:
            detail = (
                "Ceph's balancer would be turned on again, and move PGs back onto"
                f" {outcome.names(half_drained)} at its own pace. Pause the movement instead"
            )
            about = [f"osd.{osd}" for osd in half_drained]
            require_accepted(caller.override, [Risk.of(UNPACED, detail, about)])
        self._alter(record, ending=(Stage.CANCELLED, f"Cancelled by {caller.user}"))

    def _alter(self, record: Record, **fields: object) -> None:
        if record.has_ended:
            raise Conflict("This movement has ended")
        for name, value in fields.items():
            setattr(record, name, value)
        self._save(record, None)
        self._wake(record.fsid)

    def _on_claims(self, fsid: str) -> None:
        running = self._running.get(fsid)
        if running and running.record.is_waiting:
            running.wake()

    def _wake(self, fsid: str) -> None:
        if running := self._running.get(fsid):
            running.wake()

    def _run(self, record: Record) -> None:
        movement = self._running[record.fsid] = Movement(record, self._dependencies)

        def run() -> None:
            movement.run()
            del self._running[record.fsid]
            self._holds.work.on_change(record.fsid)
            severity = Severity.WARNING if record.stage is Stage.FAILED else Severity.INFO
            message = f"{str(record.stage).capitalize()}: {record.headline} ({record.status})"
            self._eventer.emit(severity, message, fsid=record.fsid)

        gevent.spawn(run)

    def _save(self, record: Record, ledger: bytes | None) -> None:
        """Waits for as long as the database is down: no command may be sent before."""
        while True:
            try:
                self._store.run(table.save, record.id, record.fsid, _json(record), ledger)
                break
            except DatabaseError as error:
                log.error("Movement %s cannot be stored: %s", record.id, error)
                gevent.sleep(1)
        if ledger is not None:
            self._ledgers[record.fsid] = ledger
        has_arrived = record.has_ended or (record.stage is Stage.IDLE and ledger is None)
        with suppress(NotFound):
            self._cluster_of(record.fsid).view.announce(
                [RESOURCE, *surveys.RESOURCES] if has_arrived else [RESOURCE]
            )

    def _finish(self, record: Record) -> None:
        """Raises Conflict unless the OSDs are still those that were drained."""
        osds = self._cluster_of(record.fsid).view.osd_map.osd_by_id
        for osd, uuid in record.uuids.items():
            if osd not in osds or osds[osd].uuid != uuid:
                raise Conflict(f"osd.{osd} has been removed or replaced meanwhile")
        if record.removal:
            self._remove(record.fsid, record.removal, Caller(user=record.user))

    def _has_removal_begun(self, record: Record) -> bool:
        """It may even have ended."""
        osd_map, removing = self._cluster_of(record.fsid).view.osd_map, self._removing(record.fsid)
        left = outcome.still_there(record, osd_map, record.uuids)
        return all(osd in removing for osd in left)


def _json(record: Record) -> object:
    return msgspec.to_builtins(record, str_keys=True)


def _headline(given: MovementCreate) -> str:
    if given.kind == BALANCE:
        return "Balancing continuously" if given.continuous else "Balancing"
    if given.kind == TAKE_OVER:
        return "Pacing the running backfills"
    new_osds = "a new OSD" if given.new_osds == 1 else f"{given.new_osds} new OSDs"
    parts = {
        f"adding {new_osds}": given.new_osds,
        f"adding {listed(given.add, 3)}": given.add,
        f"draining {listed(given.drain, 3)}": given.drain,
        f"reweighting {listed([f'osd.{it.osd}' for it in given.weights], 3)}": given.weights,
        f"changing the rule of {listed([it.pool for it in given.rules], 3)}": given.rules,
    }
    text = "; ".join(part for part, is_given in parts.items() if is_given)
    return text[0].upper() + text[1:]
