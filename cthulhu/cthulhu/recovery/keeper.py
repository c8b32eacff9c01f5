"""RecoveryKeeper: takes the calls about recovery plans, and lists their work."""

from __future__ import annotations

import math
import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from uuid import uuid4

from calamari_api.inputs import UNSET, Unset
from calamari_api.resources import work
from calamari_api.resources.recovery_plan import (
    Kind,
    RecoveryDrill,
    RecoveryMove,
    RecoveryPlanCreate,
    RecoveryPlanUpdate,
    State,
)
from calamari_api.verdict import STATES

from ..base.hooks import Hooks, Listeners
from ..cluster.servers import ServerMonitor
from ..cluster.sync_objects import SyncObjects
from ..cluster.view import ClusterView
from ..errors import ClusterLimited, Conflict, Invalid, NotFound
from ..events.eventer import Eventer, Severity
from ..foreign_orchestrator.clusters import ForeignClusters
from ..monitoring.alerts.measures import Sampled
from ..persistence.store import Store
from ..requests.caller import Caller
from ..requests.user_request import UserRequest
from ..risk_check import require_accepted
from ..storage.rbd.specs import parse_namespace
from ..work.claims import HeldByWork, Work
from ..work.register import Source
from ..work.table import Table
from . import move_preview, outdated_images, rows, watched
from .deploying import Deployer
from .move_preview import Preview
from .operation import Operation
from .plan import RecoveryPlan
from .plan_loop import PlanLoop, Shared
from .reading import Reading

MAX_PLANS = 100


class RecoveryKeeper:
    def __init__(
        self,
        store: Store,
        eventer: Eventer,
        foreign: ForeignClusters,
        servers: ServerMonitor,
    ) -> None:
        self._eventer = eventer
        self._engine = engine = foreign.engine
        self._servers = servers
        self.plans = Table(store, "recovery_plan", RecoveryPlan, lambda plan, _: None)
        self.operations = Table(store, str(work.Kind.RECOVERY), Operation, self._on_operation)
        self.after_judging = Listeners[[str]]()
        """A plan whose alert belongs to this cluster has been judged. It may block."""
        self._shared = Shared(
            self.plans,
            self.operations,
            engine.requests,
            engine.work,
            Deployer(foreign),
            self._view_of,
            self._last_contact_of,
            self._on_judged,
        )
        self._loops: dict[str, PlanLoop] = {}
        """By the name of the plan."""

    def register(self, hooks: Hooks) -> None:
        loaders = [self.plans.load, self.operations.load]
        self._engine.work.sources.append(
            Source(work.Kind.RECOVERY, self._list, self._fsids, loaders)
        )
        self._engine.work.on_pause.append(self._on_pause)
        self._engine.requests.on_end.append(self._on_request_end)
        hooks.on_start.append(self._resume)

    def _resume(self) -> None:
        for plan in self.plans.by_id.values():
            self._start(plan)

    def _start(self, plan: RecoveryPlan) -> PlanLoop:
        loop = self._loops[plan.name] = PlanLoop(plan, self._shared)
        loop.start()
        return loop

    def _view_of(self, plan: RecoveryPlan, fsid: str) -> ClusterView:
        """Return the cluster's view. A lost cluster may have been removed before the failover."""
        try:
            return self._engine.cluster_of(fsid).view
        except NotFound:
            return ClusterView(fsid, plan.cluster_names[fsid], SyncObjects(), self._servers)

    def _last_contact_of(self, fsid: str) -> float:
        """Return when the cluster last reported, even before a restart; 0 if that is not known."""
        try:
            age = self._engine.cluster_of(fsid).age
        except NotFound:
            return 0.0
        return 0.0 if age is None else math.floor(time.time() - age)

    # What others read

    def all(self) -> list[PlanLoop]:
        return [self._loops[name] for name in sorted(self._loops)]

    def get(self, name: str) -> PlanLoop:
        if name not in self._loops:
            raise NotFound.of("recovery_plan", name)
        return self._loops[name]

    def of_cluster(self, fsid: str) -> list[PlanLoop]:
        return [loop for loop in self.all() if fsid in loop.plan.fsids]

    def sampled(self, fsid: str) -> Sampled:
        """Return for the alert the state of each plan that has this cluster as its secondary."""
        loops = [loop for loop in self.all() if loop.plan.secondary == fsid]
        verdicts = {loop.plan.name: rows.verdict_of(loop) for loop in loops if loop.readiness}
        values = {name: float(STATES.index(verdict.state)) for name, verdict in verdicts.items()}
        reasons = {name: verdict.reason for name, verdict in verdicts.items()}
        return Sampled([loop.plan.name for loop in loops], values, {}, reasons=reasons)

    def _open_operations(self) -> list[Operation]:
        return [found for found in self.operations.by_id.values() if found.ended_at is None]

    def _fsids(self) -> set[str]:
        return {fsid for found in self._open_operations() for fsid in (found.fsid, found.other)}

    def _list(self, fsid: str) -> Iterator[Work]:
        for operation in self._open_operations():
            if fsid in (operation.fsid, operation.other):
                yield operation.as_work()

    # Plans

    def create(self, given: RecoveryPlanCreate, caller: Caller) -> PlanLoop:
        """Store a new plan. Raises Invalid and Conflict."""
        names = {}
        for field, fsid in {"primary": given.primary, "secondary": given.secondary}.items():
            with suppress(NotFound):
                if caller.has(fsid):
                    names[fsid] = self._engine.cluster_of(fsid).name
            if fsid not in names:
                raise Invalid(f"There is no cluster {fsid}", field=field)
        if len(names) < 2:
            raise Invalid("A plan needs two different clusters", field="secondary")
        if given.name in self._loops:
            raise Conflict(f"There is a plan {given.name} already", field="name")
        if len(self._loops) >= MAX_PLANS:
            raise Conflict(f"There can be at most {MAX_PLANS} plans")
        plan = RecoveryPlan(
            id=str(uuid4()),
            fsid=given.primary,
            created_at=time.time(),
            name=given.name,
            secondary=given.secondary,
            active=given.primary,
            cluster_names=names,
            namespaces=self._checked_namespaces(given.name, [*names], given.namespaces),
            excluded=given.excluded,
            directories=[*dict.fromkeys(given.directories)],
            zones=[*dict.fromkeys(given.zones)],
            target_age=given.target_age,
            drill_every=given.drill_every,
            drill_budget=given.drill_budget,
        )
        _check_contents(plan.namespaces, plan.directories, plan.zones)
        loop = self._loops[plan.name] = PlanLoop(plan, self._shared)  # the name is taken from now
        try:
            self.plans.save(plan)
        except Exception:  # a plan that was not stored must not keep its name
            del self._loops[plan.name]
            raise
        loop.start()
        return loop

    def update(self, loop: PlanLoop, given: RecoveryPlanUpdate, caller: Caller) -> None:
        plan = loop.plan
        _require_clusters(caller, plan.fsids)
        changes = given.given()
        if "namespaces" in changes:
            wanted = self._checked_namespaces(plan.name, plan.fsids, changes["namespaces"])
            changes["namespaces"] = wanted
        contents = ("namespaces", "directories", "zones")
        _check_contents(*(changes.get(name, getattr(plan, name)) for name in contents))
        selects = [name for name in ("namespaces", "excluded") if name in changes]
        if any(changes[name] != getattr(plan, name) for name in selects):
            self._make_way(loop)
        for name, value in changes.items():
            setattr(plan, name, value)
        loop.save()
        loop.invalidate()

    def delete(self, loop: PlanLoop, caller: Caller) -> None:
        _require_clusters(caller, loop.plan.fsids)
        self._make_way(loop)
        loop.stop()
        del self._loops[loop.plan.name]
        self.operations.drop(loop.operations)
        self.plans.drop([loop.plan])
        self._on_judged(loop.plan)

    def _checked_namespaces(self, name: str, fsids: Sequence[str], given: list[str]) -> list[str]:
        """Return them without repetitions. Raises Invalid, and Conflict if another plan has one."""
        try:
            found = sorted({str(parse_namespace(text)) for text in given})
        except NotFound as error:
            raise Invalid(error.detail, field="namespaces") from None
        for other in (loop.plan for loop in self.all()):
            common = sorted({*found} & {*other.namespaces})
            if common and other.name != name and {*fsids} & {*other.fsids}:
                raise Conflict(f"The plan {other.name} has {common[0]} already", field="namespaces")
        return found

    def check(self, loop: PlanLoop) -> None:
        loop.watch()
        loop.judge(loop.read())

    # Operations

    def preview(self, loop: PlanLoop, kind: Kind, to: str | Unset, specs: list[str]) -> Preview:
        """Read both clusters, and plan a move. Raises Invalid, and a 503 without an answer."""
        plan = loop.plan
        if to is not UNSET and to not in plan.fsids:
            names = " or ".join(plan.cluster_names.values())
            raise Invalid(f"Must be one of the plan's clusters: {names}", field="to")
        expected = to or outdated_images.failover_target(plan, plan.active)
        reading = loop.clusters.read_for_caller(expected if kind is Kind.FAILOVER else "")
        to = to or _default_target(kind, reading)
        return move_preview.preview(kind, reading, to, specs, loop.clusters.lost_at(plan.other(to)))

    def move(self, loop: PlanLoop, kind: Kind, given: RecoveryMove, caller: Caller) -> Operation:
        """Begin a switch, a failover or a failback. Raises as `preview`, and Conflict with its risks."""
        if kind is not Kind.FAILOVER:
            _require_clusters(caller, loop.plan.fsids)
            self._require_no_operation(loop)
        preview = self.preview(loop, kind, given.to, given.images)
        operation = loop.new_operation(kind, preview.headline, caller.user, preview.to)
        self._require_rights(operation, caller)
        require_accepted(given.override, preview.risks, field="accept_risks")
        if earlier := _finished_failover(loop, operation, preview):
            return earlier
        operation.accepted = given.accept_risks
        operation.turns = preview.turns
        if kind is Kind.FAILOVER and (other := loop.open_operation):
            self._abandon(loop, other, f"A failover by {caller.user} has replaced it")
        outdated_images.forget(loop.plan, preview.returning)
        return self._begin(loop, operation)

    def set_up(self, loop: PlanLoop, caller: Caller) -> Operation:
        operation = loop.new_set_up(caller.user)
        self._require_rights(operation, caller)
        self._make_way(loop)
        loop.plan.mirrors_new_images = True
        return self._begin(loop, operation)

    def drill(self, loop: PlanLoop, given: RecoveryDrill, caller: Caller) -> Operation:
        _require_clusters(caller, loop.plan.fsids)
        self._require_no_operation(loop)
        reading = loop.read()
        for site in reading.sites.values():
            site.require_read()
        budget = loop.plan.drill_budget if given.budget is UNSET else given.budget
        operation = loop.new_drill(reading, caller.user, given.images, budget)
        self._require_rights(operation, caller)
        return self._begin(loop, operation)

    def resume(self, loop: PlanLoop, caller: Caller) -> Operation:
        operation = self._open_operation(loop, caller)
        operation.halted = ""
        operation.failures = 0
        operation.retry_at = 0.0
        loop.save(operation)
        loop.wake()
        return operation

    def cancel(self, loop: PlanLoop, caller: Caller) -> Operation:
        """Let the operation end. A second call ends it at once, even if a cluster does not answer."""
        operation = self._open_operation(loop, caller)
        if operation.cancelled:
            require_accepted(caller.override, operation.risks_of_abandoning())
        if operation.cancelled or operation.kind in (Kind.SET_UP, Kind.DRILL):
            self._abandon(loop, operation, f"Cancelled by {caller.user}")
            return operation
        operation.cancelled = f"Cancelled by {caller.user}"
        loop.withdraw_requests(operation, even_if_sent=False)
        return self.resume(loop, caller)

    def _open_operation(self, loop: PlanLoop, caller: Caller) -> Operation:
        operation = loop.open_operation
        if operation is None:
            raise Conflict(f"The plan {loop.plan.name} has no operation that has not ended")
        _require_clusters(caller, operation.changed_clusters)
        return operation

    def _require_rights(self, operation: Operation, caller: Caller) -> None:
        _require_clusters(caller, operation.changed_clusters)
        for fsid in operation.changed_clusters:
            self._engine.cluster_of(fsid).require_writable()

    def _require_no_operation(self, loop: PlanLoop) -> None:
        other = loop.open_operation
        if other and not other.is_automatic:
            raise HeldByWork(
                f"{other.as_work().name} has not ended: follow it with `calamari recovery show`, "
                "or end it with `calamari recovery cancel`"
            )

    def _make_way(self, loop: PlanLoop) -> None:
        """End an automatic operation. Raises HeldByWork for one that a user has begun."""
        while other := loop.open_operation:
            self._require_no_operation(loop)
            self._abandon(loop, other, "A user's call has replaced it")

    def _begin(self, loop: PlanLoop, operation: Operation) -> Operation:
        self._make_way(loop)
        if self._loops.get(loop.plan.name) is not loop:
            raise NotFound.of("recovery_plan", loop.plan.name)
        loop.begin(operation)
        return operation

    def _abandon(self, loop: PlanLoop, operation: Operation, why: str) -> None:
        operation.cancelled = why
        operation.end(why)
        loop.withdraw_requests(operation, even_if_sent=True)
        loop.save(operation)
        loop.wake()

    # Changes

    def _on_pause(self, fsid: str) -> None:
        for loop in self.of_cluster(fsid):
            loop.wake()

    def _on_request_end(self, request: UserRequest) -> None:
        for loop in self.of_cluster(request.record.fsid or ""):
            if (operation := loop.open_operation) and request.id in operation.requests:
                loop.wake()

    def _on_judged(self, plan: RecoveryPlan) -> None:
        self._announce(plan.fsids)
        self.after_judging(plan.secondary)

    def _on_operation(self, new: Operation, old: Operation | None) -> None:
        self._announce((new.fsid, new.other))
        if old and old.state is new.state:
            return
        is_bad = new.has_failed
        if not new.is_automatic or is_bad:
            what = f"is {new.state}. {new.summary}" if old else f"has begun ({new.user})"
            severity = Severity.ERROR if is_bad else Severity.INFO
            self._eventer.emit(severity, f"'{new.headline}' {what}", fsid=new.fsid)

    def _announce(self, fsids: Sequence[str]) -> None:
        for fsid in fsids:
            with suppress(NotFound):
                self._engine.cluster_of(fsid).view.announce(["recovery_plan", "work"])


def _default_target(kind: Kind, reading: Reading) -> str:
    """Return where a move goes by the roles of the images, whichever cluster answers."""
    plan = reading.plan
    if kind is Kind.FAILBACK:
        return reading.outdated or plan.fsid
    if kind is Kind.FAILOVER:
        return outdated_images.failover_target(plan, reading.active)
    return plan.other(reading.active)


def _finished_failover(loop: PlanLoop, repeated: Operation, preview: Preview) -> Operation | None:
    """Return the last operation if it is this failover, and has left nothing to do."""
    last = loop.operations[-1] if loop.operations else None
    if last is None or last.state is not State.COMPLETE or last.fsid != repeated.fsid:
        return None
    is_done = all(turn.is_over for turn in preview.turns)
    return last if is_done and last.kind is repeated.kind is Kind.FAILOVER else None


def _require_clusters(caller: Caller, fsids: Sequence[str]) -> None:
    if not all(map(caller.has, fsids)):
        raise ClusterLimited("This needs the right in each cluster of the plan that it changes")


def _check_contents(namespaces: list[str], directories: list[str], zones: list[str]) -> None:
    if not (namespaces or directories or zones):
        raise Invalid("A plan needs a namespace, a directory or a zone", field="namespaces")
    watched.check_names(directories, zones)
