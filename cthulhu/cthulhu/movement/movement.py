"""Movement: takes one Record through its stages."""

from __future__ import annotations

import logging
import shlex
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import TypeVar

import gevent
from gevent.event import Event

from calamari_api.resources.movement import Stage
from calamari_api.resources.movement_plan import BALANCE
from calamari_api.risks import CANNOT_CHECK, Risk
from calamari_client.risks import advised

from ..availability.guard import ChangeGuard
from ..base.clock import now
from ..cluster.monitor import ClusterMonitor
from ..cluster.osd_map import OsdMap
from ..cluster.sync_objects import SyncType
from ..config import Config
from ..errors import CalamariError, Conflict, Invalid, NotFound, listed
from ..rados.holds.backfill_limit import BackfillLimit
from ..rados.holds.hold import Hold
from ..rados.holds.keeper import Holds
from ..rados.holds.settings import Autoscaler, Flag, Option, Setting, active_autoscalers
from ..rados.osds import safety
from ..remote.jobs import JobFailed, NoAnswer
from ..requests.collection import RequestCollection
from ..unclean.reason import Reason
from ..work import pg_waits
from ..work.claims import HeldByWork
from . import calculator, holds, messages, new_osds, outcome
from .adopting import adopt, judge, plan_input
from .client_latency import ClientLatency
from .messages import Changes, Evaluation, Released, Task, Writes
from .record import Record
from .sender import NotExecuted, Sender
from .sparing import Sparing
from .time_limit import PATIENCE, TimeLimit

log = logging.getLogger(__name__)

T = TypeVar("T")
RETRY, PEERING = 5.0, 20.0
LONGEST_PAUSE, IDLE_PAUSE = 60.0, 900.0
"""Seconds between two passes while no PG changes its state, and while the OSDs are balanced."""
LATENCY_PAUSE = 10.0
"""The same for the automatic pace of a small cluster, which has to notice its clients."""
LEAST_GAIN = 0.01
"""Of the usable space: continuous balancing waits until it can gain this."""
NEW_MANAGER = "Waiting until all OSDs have reported to the new manager"
UNPACED_REFILL = "To pace the refill too, start a movement for new OSDs before you insert the disk"


@dataclass(frozen=True)
class Dependencies:
    """What every movement needs of cthulhu."""

    config: Config
    requests: RequestCollection
    holds: Holds
    guard: ChangeGuard
    cluster_of: Callable[[str], ClusterMonitor]
    ledger_of: Callable[[str], bytes]
    save: Callable[[Record, bytes | None], None]
    """Returns when the record and, if given, the cluster's ledger are on disk."""
    finish: Callable[[Record], None]
    """Begins the removal that was waiting for it."""
    has_removal_begun: Callable[[Record], bool]


class Movement:
    """Each stage can be begun again from its start, so a crash or an error loses nothing: holds and
    upmaps are stored before their commands are sent, and every pass reads the cluster again."""

    def __init__(self, record: Record, dependencies: Dependencies) -> None:
        self.record, self._dependencies = record, dependencies
        self._sender = Sender(
            record, dependencies.requests, dependencies.guard, lambda: self._cluster
        )
        self._latency = ClientLatency(dependencies.config)
        self._sparing = Sparing(record)
        self._was_held = False
        """Whether the last pass could release nothing, whatever the limits were."""
        self._pace_memory = b""
        """It is not stored: after a restart, the pace learns again."""
        self._woken = Event()
        self._blocked, self._unconfirmed = TimeLimit(), TimeLimit()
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
                must_pin = record.stage is Stage.PINNING and holds.NOREBALANCE in self._settings
                if why := self._why_paused(must_pin):
                    self._lift_finished_limits()
                    self._wait(why, LONGEST_PAUSE)
                    continue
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
        wanted: list[Setting] = [holds.BALANCER] if calculator.read(view).is_balancer_on else []
        wanted += active_autoscalers(self._osd_map())
        if not record.given.new_osds:
            self._take(wanted)
            is_balance = record.given.kind == BALANCE
            self._enter(Stage.MOVING if is_balance else Stage.PINNING, "Reading the cluster")
            return
        wanted += holds.of_replacements(new_osds.awaiting_disks(view.osd_map))
        self._take([*wanted, holds.INITIAL_WEIGHT])
        osd_map = self._osd_map()
        old = [osd for osd in osd_map.osds if new_osds.has_booted(osd)]
        record.uuids = {osd.id: osd.uuid for osd in old}
        record.empty_at_start = [osd.uuid for osd in old if not new_osds.takes_data(osd, osd_map)]
        self._enter(Stage.AWAITING_OSDS, "Waiting for new OSDs: create them now")

    def _await_osds(self) -> None:
        record, view = self.record, self._cluster.view
        # An OSD may have been destroyed meanwhile
        self._take(holds.of_replacements(new_osds.awaiting_disks(view.osd_map)))
        osd_map, count = view.osd_map, record.given.new_osds
        new, unpaced = new_osds.arrived(record, osd_map), new_osds.not_held_back(record, osd_map)
        if missing := [warning for warning in unpaced if warning not in record.warnings]:
            record.warnings = [*record.warnings, *missing]
            self._save()
        if len(new) < count or record.paused:
            self._wait(f"Waiting for new OSDs: {len(new)} of {count} are up", 1.0)
            return
        # The manager learns the size of an OSD only some seconds after it is up
        reading, ledger = calculator.read(view), self._dependencies.ledger_of(record.fsid)
        if unknown := {osd.id for osd in new if osd.in_} - reading.osds_with_size():
            self._wait(f"Waiting for osd.{min(unknown)} to report its size", RETRY)
            return
        goal = plan_input(record.given)
        empty = [f"osd.{osd.id}" for osd in new if not new_osds.takes_data(osd, osd_map)]
        goal.add = [*goal.add, *empty]
        try:
            evaluation = calculator.run(Task(messages.Evaluate(goal), reading, ledger), Evaluation)
            judge(evaluation, self._dependencies.guard, view)
            if self._waits_for(record.given.override.remaining(evaluation.plan.risks)):
                return
            adopt(record, evaluation, osd_map)
        except (Conflict, Invalid) as error:
            self._end(Stage.FAILED, f"The new OSDs cannot be added: {error}")
            return
        record.warnings = [*record.warnings, *unpaced]
        self._enter(Stage.PINNING, "Reading the cluster")

    def _pin(self) -> None:
        record = self.record
        known = self._calculate(messages.Remember(), messages.Remembered)
        # Backfills that are running are held back at any time; a change waits for a good moment
        why = known.hindrance or self._why_held()
        may_wait = record.early and holds.NOREBALANCE not in self._settings
        if may_wait and not why and self._waits_for(self._sender.remaining_risks()):
            return
        if not why and record.early and (risk := self._sender.why_not_now(record.early)):
            why = f"Waiting, because {risk}"
        if why and may_wait:
            if known.hindrance:
                self._say_hindered(why, pg_waits.reasons_against_pinning(self._cluster.view))
                self._woken.wait(RETRY)
            else:
                self._wait(why, LONGEST_PAUSE)
            return
        deadline = time.monotonic() + PATIENCE
        while known.hindrance and time.monotonic() < deadline:
            self._wait(known.hindrance, 1.0)
            known = self._calculate(messages.Remember(), messages.Remembered)
        if known.is_at_home and not (known.hindrance or record.early):
            self._begin_to_move()
            return
        self._say("Pinning the PGs where they are")
        self._osd_map()
        self._take([holds.NOREBALANCE])
        postponed = Changes()
        if record.early and not record.ending:
            try:
                self._sender.change(record.early)
            except HeldByWork:  # an attempt before a crash may still need its pins
                postponed = record.early
            except (Conflict, NotExecuted) as error:  # a part of it may have been made
                self._end(Stage.FAILED, str(error))
        record.early = postponed
        self._save()
        while True:
            writes = self._calculate(messages.Pin(known.home), Writes)
            self._save(writes.ledger)
            if not writes.entries:
                break
            self._sender.upmaps("Pinning", writes.entries)
        record.note_unpinned(writes.unpinned)
        if postponed:
            self._keep([setting for setting in self._settings if setting != holds.NOREBALANCE])
        else:
            self._begin_to_move()

    def _begin_to_move(self) -> None:
        self._keep(
            [setting for setting in self._settings if not isinstance(setting, Flag | Option)]
        )
        self._enter(Stage.MOVING, "Reading the cluster")

    def _release(self) -> None:
        record, given, view = self.record, self.record.given, self._cluster.view
        self._take([])  # after a restore, the settings have to be made again
        began, states = time.monotonic(), self._versions()
        reading = calculator.read(view)
        if reading.is_balancer_on:
            self._end(Stage.FAILED, "Somebody has turned Ceph's balancer on, which removes pins")
            return
        if reading.pg_ready is False:
            self._wait(self._why_held() or NEW_MANAGER, RETRY)
            return
        self._latency.update(view, given.max_latency_ms, record.pgs_moving, self._was_held)
        held = self._why_held()
        absent = self._sender.absent_osds()
        spent = record.bytes_released - record.bytes_before_round
        job = messages.Release(
            balances=given.kind == BALANCE,
            budget=None if given.max_bytes is None else max(0, given.max_bytes - spent),
            least_gain=LEAST_GAIN if given.continuous else 0.0,
            late=record.late,
            per_osd=record.backfills_per_osd,
            pace_memory=self._pace_memory if record.is_automatic else None,
            clock=time.monotonic(),
            most=0 if held else self._latency.most,
            plan=f"{record.id} {record.plan}",
            drained=outcome.drained(record.wanted),
            added=outcome.filled(record.wanted),
            pools=list(record.wanted.rules),
            absent=sorted(absent),
            limited=[*holds.limits_in(self._holds)] if given.spare_clients else None,
        )
        found = calculator.run(
            Task(job, reading, self._dependencies.ledger_of(record.fsid)), Released
        )
        cost = time.monotonic() - began
        # The limits come first, so that no PG is released without them
        spared = found.paced.spared if found.paced else None
        self._keep(self._with_limits(self._sparing.limits(view, spared, self._holds)))
        if record.ending or held != self._why_held() or self._sender.absent_osds() - absent:
            # An operator has stepped in meanwhile
            return
        self._was_held = bool(held or found.hindrance)
        self._count(found)
        self._save(found.ledger)
        if not found.has_arrived:
            self._unconfirmed.reset()
        if found.stop:
            self._end(Stage.FAILED, f"The goal cannot be reached: {found.stop}")
        elif found.has_arrived:
            self._arrive(found)
        elif not self._gives_up(found):
            if record.stage is Stage.IDLE and found.entries:
                self._enter(Stage.MOVING, "Balancing")
            if record.stage is Stage.MOVING:
                self._take(active_autoscalers(view.osd_map))
            # PGs peer after each release, which is not worth a status of its own
            is_usual = found.is_peering and time.monotonic() - self._released_at < PEERING
            waits = held or ("" if is_usual else found.hindrance)
            waits = waits or self._why_held_back(found)
            if waits and waits == found.hindrance:
                self._say_hindered(waits, pg_waits.reasons_against_release(view))
            elif found.blocked and not waits:
                self._say_hindered(
                    found.blocked, pg_waits.reasons_without_room(view), found.blocked
                )
            else:
                self._say(waits or self._progress(), bool(waits))
            self._released_at = time.monotonic() if found.entries else self._released_at
            self._sender.upmaps("Releasing", found.entries, absent)
            # A PG without data moves without a visible change of its state
            can_wait = not found.entries and not is_usual and bool(waits or found.bytes_moving)
            longest = LONGEST_PAUSE if can_wait else RETRY
            if found.paced and not waits:
                longest = min(longest, found.paced.next_place_in)
            if found.paced and (not waits or holds.limits_in(self._holds)):
                longest = min(longest, max(LATENCY_PAUSE, 10 * cost))
            self._await_change(states, cost if found.paced else time.monotonic() - began, longest)

    def _arrive(self, found: Released) -> None:
        record = self.record
        if record.late:
            record.early, record.late = record.late, Changes()
            self._enter(Stage.PINNING, "Changing the map")
        elif record.given.continuous:
            self._rest("Balanced; checking again every 15 minutes")
        else:
            self._confirm(found)

    def _confirm(self, found: Released) -> None:
        """An empty plan proves nothing. The map, the PGs and the manager have to show the goal."""
        record, osd_map = self.record, self._osd_map()
        if why := outcome.why_not_in_map(record, osd_map):
            self._end(Stage.FAILED, f"The OSD map differs from the request: {why}")
            return
        drained = outcome.still_there(record, osd_map, outcome.drained(record.wanted))
        doubt, status = found.shortfall, "All data has moved"
        if drained and not doubt:
            objection = safety.safe_to_destroy(self._cluster.view, drained).reason
            if objection is None:
                status += f". Ceph calls {outcome.names(drained)} safe to destroy"
            else:
                doubt = f"`osd safe-to-destroy` says: {objection}"
        if not doubt:
            # A drain of an earlier release may not have stored which OSDs it has emptied
            record.is_confirmed = bool(outcome.drained(record.wanted) or not record.given.drain)
            record.remarks = found.remarks
            self._end(Stage.COMPLETE, status)
        elif self._unconfirmed.has_run_out(remaining=found.bytes_on_drained):
            record.remarks = [] if found.shortfall else found.remarks
            self._end(Stage.FAILED, f"Ceph does not confirm the end: {doubt}")
        else:
            self._wait(f"Waiting for Ceph to confirm the end: {doubt}", RETRY)

    def _rest(self, status: str) -> None:
        """Between two rounds of continuous balancing."""
        record = self.record
        self._keep([setting for setting in self._settings if not isinstance(setting, Autoscaler)])
        record.bytes_before_round, record.plan = record.bytes_released, record.plan + 1
        if record.stage is Stage.MOVING:
            record.move(Stage.IDLE)
        self._wait(status, IDLE_PAUSE)

    def _restore(self) -> None:
        record = self.record
        if record.differences is None:
            record.differences = self._differences()
            self._save()
        self._keep([])
        stage, why = record.ending or (Stage.FAILED, "")
        if record.is_removal_sent and self._dependencies.has_removal_begun(record):
            why = why if stage is Stage.COMPLETE else f"{why}, but the removal had begun"
        elif stage is Stage.COMPLETE and record.removal:
            record.is_removal_sent = True
            self._save()
            try:
                self._dependencies.finish(record)
            except (Conflict, Invalid, NotFound) as error:
                stage = Stage.FAILED
                why = f"The OSDs are empty, but their removal was refused: {error}"
        record.ended_at = now()
        sentences = [why, *record.remarks, *record.differences]
        if stage is Stage.COMPLETE and record.removal and record.removal.replace:
            sentences.append(UNPACED_REFILL)
        self._enter(stage, ". ".join(sentence.rstrip(". ") for sentence in sentences))

    # Parts of stages

    def _differences(self) -> list[str]:
        """With nothing to restore, a movement can end although its cluster does not answer."""
        record = self.record
        try:
            osd_map = self._osd_map()
        except (CalamariError, NoAnswer, JobFailed):
            if self._holds:
                raise
            return ["The cluster does not answer, so its weights and rules are not known"]
        end, _ = record.ending or (Stage.FAILED, "")
        return outcome.differences(record, osd_map, end, holds.turns_balancer_on(self._holds))

    def _why_paused(self, must_pin: bool = False) -> str:
        """Return the cluster's pause. A cancellation goes on, and so does pinning once it has begun."""
        pause = self._dependencies.holds.work.pauses.of(self.record.fsid)
        if pause is None:
            return ""
        if must_pin:
            return str(pause) if pause.after_restore else ""
        end, _ = self.record.ending or (None, "")
        return "" if end is Stage.CANCELLED else str(pause)

    def _why_held_back(self, found: Released) -> str:
        if found.pgs_moving or not found.pgs_held_back:
            return ""
        claims = self._dependencies.holds.work.claims(self.record.fsid)
        holders = listed([work.name for work, _ in claims.absences], 3)
        return f"Waiting for {holders}: {found.pgs_held_back} PGs would depend on hosts that may go down"

    def _why_held(self) -> str:
        if self.record.paused:
            return "Paused"
        if why := self._why_paused():
            return why
        return "Waiting for the next time window" if self.record.is_window_closed else ""

    def _gives_up(self, found: Released) -> bool:
        """A plan whose targets have filled up is made again; balancing ends instead."""
        record = self.record
        if not found.blocked:
            self._blocked.reset()
            return False
        if not self._blocked.has_run_out():
            return False
        self._blocked.reset()
        record.plan += 1
        why = f"{found.pgs_left + found.pgs_moving} PGs have not moved: {found.blocked}"
        if record.given.continuous:
            self._rest(why)
        elif record.given.kind == BALANCE and found.pgs_moving:
            self._end(Stage.FAILED, why)
        elif record.given.kind == BALANCE:
            record.is_confirmed, record.remarks = True, [why]
            self._end(Stage.COMPLETE, "Balanced as far as there is room")
        return record.given.kind == BALANCE

    def _count(self, found: Released) -> None:
        record, moment = self.record, time.monotonic()
        if record.pgs_moving:
            record.seconds_moving += moment - self._passed_at
        self._passed_at = moment
        paced = found.paced
        self._pace_memory = paced.memory if paced else b""
        record.automatic = paced.shown if paced and found.is_counted else None
        record.seconds_of_work = paced.seconds_of_work if paced and found.is_planned else None
        if not found.is_counted:
            return
        record.checked_at, record.pgs_moving = now(), found.pgs_moving
        record.bytes_moving, record.bytes_of_others = found.bytes_moving, found.bytes_of_others
        if found.is_planned:
            record.pgs_left, record.bytes_left = found.pgs_left, found.bytes_left
        record.bytes_released += found.bytes_released
        record.latency_ms = self._latency.latency_ms
        record.note_unpinned(found.unpinned)

    def _progress(self) -> str:
        moving = f"{self.record.pgs_moving} PGs are moving, and {self.record.pgs_left} wait"
        if self._latency.most is not None:
            moving += f"; the clients' latency limits it to {self._latency.most} at once"
        return f"{moving}. {self._sparing.remark}" if self._sparing.remark else moving

    def _await_change(self, states: object, cost: float, longest: float) -> None:
        """Until a PG or the OSD map changes. Passes take at most half of the time."""
        self._woken.wait(max(1.0, cost))
        deadline = time.monotonic() + longest
        while self._versions() == states:
            if self._woken.wait(0.25) or time.monotonic() > deadline:
                return

    def _versions(self) -> object:
        view = self._cluster.view
        return view.version(SyncType.PG_SUMMARY), view.version(SyncType.OSD_MAP)

    @property
    def _holds(self) -> list[Hold]:
        return self._dependencies.holds.of(self.record.fsid, self.record.holder.work)

    @property
    def _settings(self) -> list[Setting]:
        return self._dependencies.holds.settings_of(self.record.fsid, self.record.holder.work)

    def _with_limits(self, limits: list[BackfillLimit]) -> list[Setting]:
        others = [setting for setting in self._settings if not isinstance(setting, BackfillLimit)]
        return [*others, *limits]

    def _lift_finished_limits(self) -> None:
        """It does not wait for Ceph, because a paused cluster may get no commands."""
        if holds.limits_in(self._holds):
            settings = self._with_limits(
                self._sparing.while_paused(self._cluster.view, self._holds)
            )
            self._dependencies.holds.keep(self.record.fsid, self.record.holder, settings)

    def _take(self, wanted: list[Setting]) -> None:
        self._keep([*self._settings, *wanted])

    def _keep(self, settings: list[Setting]) -> None:
        """Hold exactly these settings, and wait until Ceph shows that. Raises NotExecuted."""
        self._dependencies.holds.keep(self.record.fsid, self.record.holder, settings)
        while pending := [hold for hold in self._holds if hold.is_pending]:
            for hold in pending:
                if hold.failure:
                    raise NotExecuted(hold.status)
            gevent.sleep(0.1)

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
        self.record.is_waiting = self.record.needs_person = False
        self.record.status = status
        self._save()

    def _waits_for(self, risks: list[Risk]) -> bool:
        """Wait a while if there are risks that nobody has accepted, and return whether there are."""
        self.record.risks = risks
        if not risks:
            return False
        details = ". ".join(risk.detail for risk in risks)
        is_lasting = any(risk.code != CANNOT_CHECK for risk in risks)
        codes = advised((risk.code, risk.accept) for risk in risks)
        options = " ".join(f"--accept-risk {shlex.quote(code)}" for code in codes)
        advice = f"To go on anyway, run `calamari movement resume {options}`"
        self._say(f"Waiting. {details}. {advice}", True, needs_person=is_lasting)
        self._woken.wait(LONGEST_PAUSE if is_lasting else RETRY)
        return True

    def _say_hindered(
        self, status: str, reasons: list[Reason], awaited: str = "The movement waits for some PGs"
    ) -> None:
        claims = self._dependencies.holds.work.claims(self.record.fsid)
        prospect = pg_waits.prospect_of(reasons, self._cluster.view.osd_map, claims)
        self._say(prospect.status(status, awaited), True, prospect.needs_person)

    def _say(self, status: str, is_waiting: bool = False, needs_person: bool = False) -> None:
        if status != self.record.status:
            self.record.status = status
            self.record.is_waiting, self.record.needs_person = is_waiting, needs_person
            self._save()

    def _wait(self, status: str, seconds: float) -> None:
        self._say(status, is_waiting=True)
        self._woken.wait(seconds)

    def _save(self, ledger: bytes | None = None) -> None:
        self._dependencies.save(self.record, ledger)
