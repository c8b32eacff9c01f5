"""PlanLoop: the greenlets of one plan. They advance the plan's operation, and judge its readiness.

Failovers have a greenlet of their own, because a judgement can wait long for a manager.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from uuid import uuid4

import gevent
from gevent.event import Event

from calamari_api.resources.recovery_plan import MOVES, Kind, ReadinessCheck

from ..base.timers import scaled
from ..cluster.view import ClusterView
from ..errors import CalamariError, NotFound
from ..requests.caller import Caller
from ..requests.collection import RequestCollection
from ..storage.rbd import mirror_gate
from ..work.register import Register
from ..work.table import Table
from . import drill, obstacles, outdated_images, prerequisites, readiness, set_up, watched
from .deploying import Deployer
from .moving import Moving, note_wait_for_request
from .operation import AUTOMATIC, Operation
from .plan import RecoveryPlan
from .plan_clusters import PlanClusters
from .readiness import Readiness
from .reading import Reading
from .run import Run, count_images

log = logging.getLogger(__name__)

JUDGE_EVERY_SECONDS = scaled(30.0)
LOOK_EVERY_SECONDS = scaled(3.0)
"""A loss of contact or blocked I/O is judged so soon."""
WATCH_EVERY_SECONDS = scaled(60.0)
MIN_PAUSE_SECONDS = 0.5
MAX_PAUSE_SECONDS = 10.0
"""The pause between two passes of an operation grows up to this while nothing changes."""
RETRY_SECONDS = 10.0
MAX_FAILURES = 3
AUTOMATIC_EVERY_SECONDS = scaled(300.0)
"""An automatic set-up or clean-up that has left something undone is repeated after this time."""
KEPT_OPERATIONS = 20


@dataclass(frozen=True)
class Shared:
    """What the loops of all plans use."""

    plans: Table[RecoveryPlan]
    operations: Table[Operation]
    requests: RequestCollection
    work: Register
    deployer: Deployer
    view_of: Callable[[RecoveryPlan, str], ClusterView]
    last_contact_of: Callable[[str], float]
    on_judged: Callable[[RecoveryPlan], None]


class PlanLoop:
    def __init__(self, plan: RecoveryPlan, shared: Shared) -> None:
        self.plan = plan
        self.clusters = PlanClusters(plan, shared.view_of, shared.last_contact_of)
        self.readiness: Readiness | None = None
        self._prerequisites: list[ReadinessCheck] = []
        self._shared = shared
        self._woken = Event()
        self._failover_woken = Event()
        self._greenlets: list[gevent.Greenlet[..., None]] = []
        self._judged_at = self._changed_at = self._automatic_at = float("-inf")
        """Monotonic seconds."""
        self._judged_state: object = None
        """What `clusters.state_in_maps` returned at the last judgement."""

    def start(self) -> None:
        self._greenlets = [
            gevent.spawn(self._loop, self._pass, self._woken),
            gevent.spawn(self._loop, self._pass_of_failover, self._failover_woken),
            gevent.spawn(self._watch_loop),
        ]

    def stop(self) -> None:
        gevent.killall(self._greenlets)

    def wake(self) -> None:
        self._changed_at = time.monotonic()
        self._woken.set()
        self._failover_woken.set()

    def invalidate(self) -> None:
        """Forget the readiness, because the plan has changed."""
        self.readiness = None
        self._judged_at = self._automatic_at = float("-inf")
        self.wake()

    # Operations

    @property
    def operations(self) -> list[Operation]:
        """Return the plan's operations, oldest first."""
        found = self._shared.operations.by_id.values()
        return [operation for operation in found if operation.plan == self.plan.id]

    def stored_operations(self, count: int = KEPT_OPERATIONS) -> list[Operation]:
        """Return the last ones as they are on disk, newest first. A crash must not take back an end."""
        return self._shared.operations.stored_states(self.operations[::-1][:count])

    @property
    def open_operation(self) -> Operation | None:
        return next((found for found in self.operations if found.ended_at is None), None)

    def new_operation(self, kind: Kind, headline: str, user: str, to: str = "") -> Operation:
        fsid = to or self.plan.fsid
        return Operation(
            id=str(uuid4()),
            fsid=fsid,
            other=self.plan.other(fsid),
            created_at=time.time(),
            plan=self.plan.id,
            kind=kind,
            headline=headline,
            user=user,
            is_automatic=False,
        )

    def new_set_up(self, user: str) -> Operation:
        return self.new_operation(Kind.SET_UP, f"Setting up the plan {self.plan.name}", user)

    def new_drill(self, reading: Reading, user: str, specs: list[str], budget: int) -> Operation:
        turns = drill.choose(reading, specs, budget)
        headline = f"Drill of {count_images(len(turns))} of the plan {self.plan.name}"
        operation = self.new_operation(Kind.DRILL, headline, user)
        operation.turns = turns
        return operation

    def begin(self, operation: Operation) -> None:
        """Store a new operation. The caller has just seen that no other one is open."""
        if operation.kind is Kind.DRILL:
            self.plan.drill_began_at = operation.created_at
        listed = self._shared.operations.by_id
        listed[operation.id] = operation  # another call must see it while it is written
        try:
            self.save(operation)
        except Exception:  # an operation that was not stored must not run
            del listed[operation.id]
            raise
        ended = [found for found in self.operations if found.ended_at]
        # Automatic ones are frequent, and must not displace the record of a failover
        ended.sort(key=lambda found: (not found.is_automatic, found.created_at))
        self._shared.operations.drop(ended[: max(0, len(ended) + 1 - KEPT_OPERATIONS)])
        self.wake()

    def save(self, operation: Operation | None = None) -> None:
        self._shared.plans.save(self.plan)
        if operation:
            self._shared.operations.save(operation)

    def withdraw_requests(self, operation: Operation, even_if_sent: bool) -> None:
        """Cancel the requests that have not begun, and those that only wait for rbd-mirror."""
        for identifier in operation.requests:
            with suppress(NotFound):
                if even_if_sent or self._shared.requests.get(identifier).phase in (
                    "new",
                    "verifying",
                ):
                    self._shared.requests.cancel(identifier)

    def why_paused(self, operation: Operation) -> str:
        """Return the pause that holds the operation. Only a restore can hold a failover."""
        for fsid in operation.changed_clusters:
            pause = self._shared.work.pauses.of(fsid)
            if pause is None:
                continue
            is_from_backup = pause.after_restore and operation.created_at < pause.created_at
            if is_from_backup or operation.kind is not Kind.FAILOVER:
                return f"{pause} (cluster {self.plan.cluster_names[fsid]})"
        return ""

    # Reading

    def read(self) -> Reading:
        """Read both clusters for a call."""
        return self.clusters.read_for_caller()

    def judge(self, reading: Reading) -> None:
        """Check the prerequisites, which needs further queries, and assess a reading."""
        self._judged_at = time.monotonic()
        found = prerequisites.checks(reading, self._shared.deployer) if self.plan.namespaces else []
        self._prerequisites = found
        newest = self.readiness.reading if self.readiness else reading
        self._assess(newest if newest.at > reading.at else reading)

    def _assess(self, reading: Reading) -> None:
        """Judge the images, and store what a failover would need of them."""
        plan = self.plan
        outdated_images.note(reading)
        self.readiness = readiness.assess(
            reading, self._prerequisites, self.open_operation, self.readiness
        )
        plan.lost_at = {fsid: self.clusters.lost_at(fsid) for fsid in self.clusters.lost}
        plan.active = reading.active
        plan.cluster_names = {fsid: site.name for fsid, site in reading.sites.items()}
        sites = reading.sites.values()
        plan.not_mirrored = {site.fsid: reading.not_mirrored_specs(site) for site in sites}
        if not any(site.why_unread for site in sites):
            kept = plan.verified.keys() & reading.mirrored.keys()
            plan.verified = {global_id: plan.verified[global_id] for global_id in sorted(kept)}
        if plan.id in self._shared.plans.by_id:  # it may have been deleted meanwhile
            self.save()
            self._shared.on_judged(plan)

    def watch(self) -> None:
        """Read the ages of the directories and zones."""
        primary, secondary = self.clusters.views
        self.plan.directory_copies = watched.read_directories(self.plan, primary, secondary)
        self.plan.zone_copies = watched.read_zones(self.plan, primary, secondary)

    def _watch_loop(self) -> None:
        """It is apart from the passes, so that a file system which hangs delays no failover."""
        while True:
            try:
                self.watch()
            except Exception:  # the next reading may work
                log.exception("Watching the recovery plan %s", self.plan.name)
            gevent.sleep(WATCH_EVERY_SECONDS)

    # Passes

    def _loop(self, take_pass: Callable[[], float], woken: Event) -> None:
        while True:
            woken.clear()
            try:
                pause = take_pass()
            except Exception:  # an operation must still end one day
                log.exception("A pass over the recovery plan %s", self.plan.name)
                pause = MAX_PAUSE_SECONDS
            woken.wait(pause)

    def _pass(self) -> float:
        """Judge the plan, and advance an operation that is no failover. Return the next pause."""
        operation = self.open_operation
        if operation and operation.kind is Kind.FAILOVER:
            operation = None
        state = self.clusters.state_in_maps()
        is_old = time.monotonic() - self._judged_at >= JUDGE_EVERY_SECONDS
        is_due = is_old or state != self._judged_state
        may_advance = operation is not None and self._settle(operation)
        if operation:
            self.save(operation)
        if not (may_advance or is_due):
            return MAX_PAUSE_SECONDS if operation else LOOK_EVERY_SECONDS
        reading = self.clusters.read()
        has_more = False
        if operation:
            _follow_renames(operation, reading)
        if operation and may_advance and operation.ended_at is None:
            has_more = self._advance(operation, reading)
        if is_due or (operation and operation.ended_at):
            self._judged_state = state
            self.judge(reading)
        if operation is None:
            self._begin_automatic(reading)
        return 0.0 if has_more else self._pause_after(reading)

    def _pass_of_failover(self) -> float:
        """Advance a failover, if there is one. Return the seconds until the next pass."""
        operation = self.open_operation
        if operation is None or operation.kind is not Kind.FAILOVER:
            return MAX_PAUSE_SECONDS
        may_advance = self._settle(operation)
        self.save(operation)
        if not may_advance:
            return MAX_PAUSE_SECONDS
        reading = self.clusters.read(failover_to=operation.fsid)
        _follow_renames(operation, reading)
        outdated_images.note(reading)  # a repeated failover takes its direction from them
        if operation.ended_at is None:
            self._advance(operation, reading)
        if operation.ended_at:
            self._judged_at = float("-inf")
            self._woken.set()
        return self._pause_after(reading)

    def _pause_after(self, reading: Reading) -> float:
        quiet = time.monotonic() - self._changed_at
        # While it only waits, its readings must leave time to rbd-mirror and to other queries
        pause = max(MIN_PAUSE_SECONDS + quiet / 10, time.time() - reading.at)
        return min(MAX_PAUSE_SECONDS, pause)

    def _settle(self, operation: Operation) -> bool:
        """Take over the outcomes of its requests. Return whether it may take a step."""
        for identifier in [*operation.requests]:
            try:
                request = self._shared.requests.get(identifier)
            except NotFound:  # it was never submitted
                request = None
            if request and request.state != "complete":
                continue
            operation.requests = [other for other in operation.requests if other != identifier]
            if request and request.phase == "complete":
                operation.failures = 0
            elif request and (request.phase == "failed" or not operation.cancelled):
                self._note_failure(operation, request.error_message or request.status)
        if not operation.cancelled and (why := self.why_paused(operation)):
            operation.status = why
            return False
        if operation.halted or time.time() < operation.retry_at:
            return False
        # The end of a request wakes the loop. A resync takes too long to wait for it
        under_way = self._shared.requests.unfinished()
        own = [request for request in under_way if request.id in operation.requests]
        awaited = [request for request in own if request.plan.kind != mirror_gate.RESYNC]
        if awaited and operation.kind in MOVES:
            view = self._shared.view_of(self.plan, awaited[0].record.fsid or operation.fsid)
            note_wait_for_request(operation, awaited[0], obstacles.in_maps(self.plan, view))
        return not awaited

    def _note_failure(self, operation: Operation, why: str) -> None:
        if time.time() >= operation.retry_at:  # requests that fail together count once
            operation.failures += 1
        operation.retry_at = time.time() + RETRY_SECONDS
        operation.status = f"Trying again: {why}"
        if operation.failures >= MAX_FAILURES:
            operation.halted = (
                f"It has failed {operation.failures} times: {why}. Resume or cancel it"
            )

    def _advance(self, operation: Operation, reading: Reading) -> bool:
        """Take the operation's next steps. Return whether the next pass can do more at once."""
        run = Run(operation, reading, self._shared.requests, lambda: self.save(operation))
        progress = operation.as_work().progress
        has_more = False
        try:
            if operation.kind is Kind.DRILL:
                has_more = drill.Drilling(run).advance()
            elif operation.kind is Kind.SET_UP:
                set_up.advance(run, self._shared.deployer)
            else:
                Moving(run).advance()
        except CalamariError as error:
            self._note_failure(operation, error.detail)
        has_progress = operation.as_work().progress != progress
        if has_progress:
            self._changed_at = time.monotonic()
        # Whoever sees the operation's end must not get the images' state from before it
        is_newest = self.readiness is not None and self.readiness.reading.at <= reading.at
        if is_newest and (has_progress or operation.ended_at):
            self._assess(reading)
        self.save(operation)
        return has_more

    def _begin_automatic(self, reading: Reading) -> None:
        """Mirror new images, begin a drill that is due, or remove what an earlier one has left."""
        plan = self.plan
        is_paused = any(map(self._shared.work.pauses.of, plan.fsids))
        is_read = not any(site.why_unread for site in reading.sites.values())
        if is_paused or not is_read or self.open_operation:
            return
        last_drill = plan.drill_began_at or plan.created_at
        may_repeat = time.monotonic() - self._automatic_at >= AUTOMATIC_EVERY_SECONDS
        if plan.mirrors_new_images and may_repeat and set_up.has_new_images(reading):
            self._automatic_at = time.monotonic()
            self._begin_unasked(self.new_set_up(AUTOMATIC))
        elif plan.drill_every and reading.mirrored and time.time() - last_drill >= plan.drill_every:
            self._begin_unasked(self.new_drill(reading, AUTOMATIC, [], plan.drill_budget))
        elif may_repeat:
            for site, removal in drill.clean_up(reading):
                self._automatic_at = time.monotonic()
                with suppress(CalamariError):
                    self._shared.requests.submit(site.fsid, removal, Caller(user=AUTOMATIC))

    def _begin_unasked(self, operation: Operation) -> None:
        operation.is_automatic = True
        self.begin(operation)


def _follow_renames(operation: Operation, reading: Reading) -> None:
    """Give each image its present name, by which the operation holds it."""
    for turn in operation.open_turns:
        if image := reading.mirrored.get(turn.global_id):
            turn.spec = image.spec
