"""Movement: takes one Record through its stages."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import TypeVar

from gevent.event import Event

from calamari_api.resources.movement import Stage
from calamari_api.resources.movement_plan import BALANCE, Goal, MovementPlanInput

from ..base.clock import now
from ..cluster.monitor import ClusterMonitor
from ..cluster.osd_map import OsdMap
from ..cluster.sync_objects import SyncType
from ..config import Config
from ..errors import CalamariError, Conflict, Invalid, NotFound
from ..remote.jobs import JobFailed, NoAnswer
from ..requests.collection import RequestCollection
from . import calculator, holds, messages, windows
from .messages import MOST_NAMED, Changes, Evaluation, Released, Task, Writes
from .record import Hold, Record
from .sender import NotExecuted, Sender
from .throttle import Throttle

log = logging.getLogger(__name__)

T = TypeVar("T")
RETRY, PEERING = 5.0, 20.0
LONGEST_PAUSE, IDLE_PAUSE = 60.0, 900.0
"""Seconds between two passes while no PG changes its state, and while the OSDs are balanced."""
PATIENCE = 60.0
"""Seconds to wait for PGs to peer, and for OSDs to delete the PGs that have left them."""
LEAST_GAIN = 0.01
"""Of the usable space: continuous balancing waits until it can gain this."""


@dataclass(frozen=True)
class Dependencies:
    """What every movement needs of cthulhu."""

    config: Config
    requests: RequestCollection
    cluster_of: Callable[[str], ClusterMonitor]
    ledger_of: Callable[[str], bytes]
    save: Callable[[Record, bytes | None], None]
    """Returns when the record and, if given, the cluster's ledger are on disk."""
    finish: Callable[[Record], None]
    """Begins the removal that was waiting for it."""


def plan_input(goal: Goal) -> MovementPlanInput:
    return MovementPlanInput(**{name: getattr(goal, name) for name in Goal.__struct_fields__})


def adopt(record: Record, evaluation: Evaluation, osd_map: OsdMap) -> None:
    """Take over the changes of an evaluation. Raises Conflict if it has a refusal."""
    plan, early, late = evaluation.plan, evaluation.early, evaluation.late
    if plan.refusal and not (plan.can_force and record.given.force):
        raise Conflict(plan.refusal, field="force" if plan.can_force else None)
    named = {*early.crush_weights, *early.reweights, *late.crush_weights, *late.reweights}
    record.early, record.late, record.warnings = early, late, plan.warnings
    record.uuids = {osd.id: osd.uuid for osd in osd_map.osds if osd.id in named}
    record.pgs_left, record.bytes_left = plan.pgs, plan.bytes_to_move
    record.pgs_unpinned, record.unpinned = plan.pgs_unpinned, plan.unpinned


class Movement:
    """Each stage can be begun again from its start, so a crash or an error loses nothing: holds and
    upmaps are stored before their commands are sent, and every pass reads the cluster again."""

    def __init__(self, record: Record, dependencies: Dependencies) -> None:
        self.record, self._dependencies = record, dependencies
        self._sender = Sender(record, dependencies.requests, lambda: self._cluster)
        self._throttle = Throttle(dependencies.config)
        self._woken = Event()
        self._blocked_since: float | None = None
        self._passed_at = self._released_at = time.monotonic()

    @property
    def _cluster(self) -> ClusterMonitor:
        return self._dependencies.cluster_of(self.record.fsid)

    def wake(self) -> None:
        self._woken.set()

    def run(self) -> None:
        record = self.record
        stages = {
            Stage.STARTING: self._start,
            Stage.AWAITING_OSDS: self._await_osds,
            Stage.PINNING: self._pin,
            Stage.MOVING: self._release,
            Stage.IDLE: self._release,
            Stage.RESTORING: self._restore,
        }
        while not record.has_ended:
            self._woken.clear()
            try:
                self._sender.await_earlier()
                # With the flag set, the map may have changed: without pins, all would move at once
                must_pin = record.stage is Stage.PINNING and holds.FLAG in record.holds
                if record.ending and record.stage is not Stage.RESTORING and not must_pin:
                    self._enter(Stage.RESTORING, "Restoring the settings")
                stages[record.stage]()
            except (CalamariError, NoAnswer, JobFailed) as error:
                self._wait(
                    f"Trying again: {error}",
                    LONGEST_PAUSE if isinstance(error, NotExecuted) else RETRY,
                )
            except Exception:  # the holds must still be restored one day
                log.exception("Movement %s", record.id)
                self._wait(
                    "Trying again after an internal error (see cthulhu's log)", LONGEST_PAUSE
                )

    # Stages

    def _start(self) -> None:
        record, view = self.record, self._cluster.view
        wanted = [*holds.of_balancer(view), *holds.of_autoscaler(self._osd_map())]
        if record.given.new_osds:
            self._take([*wanted, *holds.of_initial_weight(view)])
            record.uuids = {
                it.id: it.uuid for it in self._osd_map().osds if it.up_from and not it.destroyed
            }
            self._enter(Stage.AWAITING_OSDS, "Waiting for new OSDs: create them now")
        else:
            self._take(wanted)
            is_balance = record.given.kind == BALANCE
            self._enter(Stage.MOVING if is_balance else Stage.PINNING, "Reading the cluster")

    def _await_osds(self) -> None:
        record, view = self.record, self._cluster.view
        osd_map, count = view.osd_map, record.given.new_osds
        nodes = {it.id: it for it in osd_map.tree.nodes}
        new = [
            it.id
            for it in osd_map.osds
            if it.up and it.id in nodes and record.uuids.get(it.id) != it.uuid
        ]
        if len(new) < count or record.paused:
            self._wait(f"Waiting for new OSDs: {len(new)} of {count} are up", 1.0)
            return
        # The manager learns the size of an OSD only some seconds after it is up
        reading = calculator.read(view)
        if unknown := {it for it in new if osd_map.osd_by_id[it].in_} - reading.osds_with_size():
            self._wait(f"Waiting for osd.{min(unknown)} to report its size", RETRY)
            return
        goal = plan_input(record.given)
        goal.add = [*goal.add, *(f"osd.{it}" for it in new if not nodes[it].crush_weight)]
        task = Task(messages.Evaluate(goal), reading, self._dependencies.ledger_of(record.fsid))
        try:
            adopt(record, calculator.run(task, Evaluation), osd_map)
        except (Conflict, Invalid) as error:
            self._end(Stage.FAILED, f"The new OSDs keep the weight 0: {error}")
            return
        self._enter(Stage.PINNING, "Reading the cluster")

    def _pin(self) -> None:
        record = self.record
        known = self._calculate(messages.Remember(), messages.Remembered)
        # Backfills that are running are held back at any time; a change waits for a good moment
        why = known.hindrance or self._why_held()
        if why and record.early and holds.FLAG not in record.holds:
            self._wait(why, RETRY if known.hindrance else LONGEST_PAUSE)
            return
        deadline = time.monotonic() + PATIENCE
        while known.hindrance and time.monotonic() < deadline:
            self._wait(known.hindrance, 1.0)
            known = self._calculate(messages.Remember(), messages.Remembered)
        self._say("Pinning the PGs where they are")
        self._take(holds.of_flag(self._osd_map()))
        if record.early and not record.ending:
            try:
                self._sender.change(record.early)
            except (Conflict, NotExecuted) as error:  # a part of it may have been made
                self._end(Stage.FAILED, str(error))
        record.early = Changes()
        self._save()
        while True:
            writes = self._calculate(messages.Pin(known.home), Writes)
            self._save(writes.ledger)
            if not writes.entries:
                break
            self._sender.upmaps("Pinning", writes.entries)
        self._note_unpinned(writes.unpinned)
        self._give_back(
            [it for it in record.holds if it.kind in (holds.FLAG.kind, holds.INITIAL_WEIGHT)]
        )
        self._enter(Stage.MOVING, "Reading the cluster")

    def _release(self) -> None:
        record, given, view = self.record, self.record.given, self._cluster.view
        began, states = time.monotonic(), view.version(SyncType.PG_SUMMARY)
        reading = calculator.read(view)
        if reading.is_balancer_on:
            self._end(Stage.FAILED, "Somebody has turned Ceph's balancer on, which removes pins")
            return
        self._throttle.update(view, given.max_latency_ms, record.pgs_moving)
        held = self._why_held()
        spent = record.bytes_released - record.round_began_at
        job = messages.Release(
            balances=given.kind == BALANCE,
            budget=None if given.max_bytes is None else max(0, given.max_bytes - spent),
            least_gain=LEAST_GAIN * given.continuous,
            late=record.late,
            per_osd=given.backfills_per_osd,
            most=0 if held else self._throttle.most,
            plan=f"{record.id} {record.plan}",
        )
        found = calculator.run(
            Task(job, reading, self._dependencies.ledger_of(record.fsid)), Released
        )
        if record.ending or held != self._why_held():  # an operator has stepped in meanwhile
            return
        self._count(found)
        self._save(found.ledger)
        if found.stop:
            self._end(Stage.FAILED, f"The cluster has changed, and now {found.stop}")
        elif not (found.hindrance or found.pgs_left or found.pgs_moving or found.entries):
            self._arrive()
        elif not self._gives_up(found):
            if record.stage is Stage.IDLE and found.entries:
                self._enter(Stage.MOVING, "Balancing")
            if record.stage is Stage.MOVING:
                self._take(holds.of_autoscaler(view.osd_map))
            # PGs peer after each release, which is not worth a status of its own
            is_usual = found.is_peering and time.monotonic() - self._released_at < PEERING
            waits = held or ("" if is_usual else found.hindrance)
            self._say(waits or found.blocked or self._progress())
            self._released_at = time.monotonic() if found.entries else self._released_at
            self._sender.upmaps("Releasing", found.entries)
            # A PG without data moves without a visible change of its state
            can_wait = not found.entries and not is_usual and bool(waits or found.bytes_moving)
            self._await_change(states, time.monotonic() - began, can_wait)

    def _arrive(self, remark: str = "") -> None:
        record = self.record
        if record.late:
            record.early, record.late = record.late, Changes()
            self._enter(Stage.PINNING, "The data has moved; changing the map")
        elif record.given.continuous:
            self._give_back([it for it in record.holds if it.kind == holds.AUTOSCALER])
            record.round_began_at, record.plan = record.bytes_released, record.plan + 1
            if record.stage is Stage.MOVING:
                record.move(Stage.IDLE)
            self._wait(remark or "Balanced; checking again every 15 minutes", IDLE_PAUSE)
        else:
            self._end(Stage.COMPLETE, remark or "All data has moved")

    def _restore(self) -> None:
        record = self.record
        self._give_back(record.holds)
        stage, why = record.ending or (Stage.FAILED, "")
        if stage is Stage.COMPLETE and record.removal:
            try:
                self._dependencies.finish(record)
            except (Conflict, Invalid, NotFound) as error:
                stage = Stage.FAILED
                why = f"The OSDs are empty, but their removal was refused: {error}"
        record.ended_at = now()
        self._enter(stage, why)

    # Parts of stages

    def _why_held(self) -> str:
        record = self.record
        if record.paused:
            return "Paused"
        is_open = windows.is_open(record.given.windows, record.given.time_zone, now())
        return "" if is_open else "Waiting for the next time window"

    def _gives_up(self, found: Released) -> bool:
        """A plan whose targets have filled up is made again; balancing ends instead."""
        if not found.blocked:
            self._blocked_since = None
        elif self._blocked_since is None:
            self._blocked_since = time.monotonic()
        elif time.monotonic() - self._blocked_since > PATIENCE:
            self._blocked_since = None
            self.record.plan += 1
            if self.record.given.kind == BALANCE:
                self._arrive(f"{found.pgs_left} PGs have not moved: {found.blocked}")
                return True
        return False

    def _count(self, found: Released) -> None:
        record, moment = self.record, time.monotonic()
        record.seconds_moving += (moment - self._passed_at) * bool(record.pgs_moving)
        self._passed_at, record.checked_at = moment, now()
        record.pgs_moving, record.bytes_moving = found.pgs_moving, found.bytes_moving
        if found.is_planned:
            record.pgs_left, record.bytes_left = found.pgs_left, found.bytes_left
        record.bytes_released += found.bytes_released
        record.latency_ms = self._throttle.latency_ms
        self._note_unpinned(found.unpinned)

    def _progress(self) -> str:
        moving = f"{self.record.pgs_moving} PGs are moving, and {self.record.pgs_left} wait"
        if self._throttle.most is None:
            return moving
        return f"{moving}; the clients' latency limits it to {self._throttle.most} at once"

    def _note_unpinned(self, pgids: Sequence[str]) -> None:
        record = self.record
        named = list(dict.fromkeys([*record.unpinned, *pgids]))
        record.unpinned = named[:MOST_NAMED]
        record.pgs_unpinned = max(record.pgs_unpinned, len(named))

    def _await_change(self, states: object, cost: float, can_wait: bool) -> None:
        """Until a PG changes its state. Passes take at most half of the time."""
        self._woken.wait(max(1.0, cost))
        deadline = time.monotonic() + (LONGEST_PAUSE if can_wait else RETRY)
        while self._cluster.view.version(SyncType.PG_SUMMARY) == states:
            if self._woken.wait(0.25) or time.monotonic() > deadline:
                return

    def _take(self, wanted: list[Hold]) -> None:
        if wanted:
            self.record.holds = list(dict.fromkeys([*self.record.holds, *wanted]))
            self._save()
            self._sender.together(
                "Changing settings", holds.to_take(wanted, self._cluster.view.osd_map)
            )

    def _give_back(self, held: list[Hold]) -> None:
        if held:
            self._osd_map()
            self._sender.together("Restoring settings", holds.to_restore(held, self._cluster.view))
            self.record.holds = [it for it in self.record.holds if it not in held]
            self._save()

    def _osd_map(self) -> OsdMap:
        """As it is now."""
        self._cluster.refresh(SyncType.OSD_MAP)
        return self._cluster.view.osd_map

    def _calculate(self, job: messages.Job, kind: type[T]) -> T:
        return calculator.calculate(
            self._cluster.view, job, self._dependencies.ledger_of(self.record.fsid), kind
        )

    def _end(self, stage: Stage, why: str) -> None:
        self.record.ending = self.record.ending or (stage, why)
        self._save()

    def _enter(self, stage: Stage, status: str) -> None:
        self.record.move(stage)
        self.record.status = status
        self._save()

    def _say(self, status: str) -> None:
        if status != self.record.status:
            self.record.status = status
            self._save()

    def _wait(self, status: str, seconds: float) -> None:
        self._say(status)
        self._woken.wait(seconds)

    def _save(self, ledger: bytes | None = None) -> None:
        self._dependencies.save(self.record, ledger)
