"""All versions of the specs of all declared clusters."""

from __future__ import annotations

import json
import logging
from typing import Any
from uuid import uuid4

import gevent
import msgspec
from gevent.lock import RLock

from calamari_api.resources.cluster_spec import Application
from calamari_api.resources.host import HostUpdate
from calamari_api.resources.work import Kind

from ..base.clock import now
from ..base.hooks import Hooks
from ..cluster.view import ClusterView
from ..errors import CalamariError, ClusterUnavailable, Conflict, Invalid, NotFound
from ..events.eventer import Eventer, Severity
from ..mgr import installing
from ..orchestrator.actions import clusters, hosts, options, outcome
from ..orchestrator.actions.services import with_secrets
from ..orchestrator.engine import Engine
from ..orchestrator.share import Share
from ..orchestrator.snapshot import ClusterSnapshot
from ..orchestrator.specs.files import read_document
from ..orchestrator.specs.record import named
from ..orchestrator.steps import bootstrap, deletion, settings, without_maps
from ..orchestrator.unmanaged_hosts import with_unmanaged
from ..persistence import orchestrator as table
from ..persistence.orchestrator import Declaration, DesiredCluster, Policy
from ..persistence.store import Store
from ..requests.caller import Caller
from ..requests.user_request import UserRequest
from ..work.claims import Work
from ..work.register import Source
from . import by_hand, kept, limits, validation
from .controller import SpecController
from .desired_state import APPLIED
from .document import Document
from .fields import require
from .plan import PlanChanged, SpecPlan, plan_of
from .risks import Judgement, judged
from .shown_plans import Draft, ShownPlans
from .storage import controller as storage
from .storage import present_values
from .storage.entry import EXPORT
from .storage.kinds import KINDS
from .storage.plan import StoragePlan, plan_storage

log = logging.getLogger(__name__)

KEPT_VERSIONS = 100
RETRY_SECONDS = 10.0
ANNOTATIONS = APPLIED, storage.ANNOTATION, kept.ANNOTATION, present_values.ANNOTATION
NETWORKS = ("public_network", "cluster_network")
"""The options that `networks` sets; only a monitor could check addresses."""


class Registry:
    def __init__(self, store: Store, eventer: Eventer, engine: Engine) -> None:
        self._store = store
        self._eventer = eventer
        self.engine = engine
        self._versions: dict[str, list[Declaration]] = {}
        self._controllers: dict[str, SpecController] = {}
        self.shown_plans = ShownPlans()
        self._writing = RLock()
        """Held only during database writes, never while waiting for a host."""

    def register(self, hooks: Hooks) -> None:
        hooks.on_restore.append(self.restore)
        hooks.on_start.append(self.start)
        self.engine.work.sources += [
            Source(kind, work, self.engine.desired.fsids, has_claims=False)
            for kind, work in (
                (Kind.DECLARED_STORAGE, self._storage_work),
                (Kind.DEPLOYMENT, self._repair_work),
            )
        ]
        self.engine.requests.on_end.append(self._on_end)
        hooks.on_cluster_added.append(lambda _: self.name_clusters())
        self.engine.before_change.append(self._before_change)
        self.engine.before_keeping_osd.append(
            lambda removal: by_hand.check_keeping(self.engine, self.of(removal.fsid), removal)
        )
        self.engine.on_drop.append(self.release)
        self.engine.before_pass.append(self._before_pass)
        self.engine.after_pass.append(self._after_pass)

    def restore(self) -> None:
        for row in self._store.run(table.load, Declaration):
            self._versions.setdefault(row.name, []).append(row)
        for name, rows in self._versions.items():
            try:
                self._controllers[name] = SpecController(
                    rows[-1], self.engine, self._eventer, self.fsids
                )
            except CalamariError as error:
                log.error("The cluster spec of %s cannot be read: %s", name, error)
        self.name_clusters()

    def start(self) -> None:
        for controller in self._controllers.values():
            controller.storage.start()
            if present_values.ANNOTATION in self.engine.cluster(controller.row.fsid).annotations:
                gevent.spawn(self._write_in_exports, controller.row.fsid)

    def _write_in_exports(self, fsid: str) -> None:
        """Wait until the cluster tells its exports, and then correct the spec's versions."""
        while True:
            try:
                exports = KINDS[EXPORT].read(self.engine.cluster_of(fsid).view, ())
                break
            except CalamariError:
                if self.of(fsid) is None:
                    return
                gevent.sleep(RETRY_SECONDS)
        with self._writing:
            former, assumed = self.of(fsid), self.engine.cluster(fsid).annotations
            if former is None or present_values.ANNOTATION not in assumed:
                return
            rows = self._versions[former.row.name]
            changed = present_values.corrected(rows, assumed[present_values.ANNOTATION], exports)
            by_version = {row.version: row for row in changed}
            self._store.run(table.save_all, list(by_version.values()))
            rows[:] = [by_version.get(row.version, row) for row in rows]
            self.engine.annotate(fsid, present_values.ANNOTATION, None)
            if rows[-1] is not former.row:
                former.storage.stop()
                controller = SpecController(rows[-1], self.engine, self._eventer, self.fsids)
                self._controllers[former.row.name] = controller
                controller.storage.start()

    def _storage_work(self, fsid: str) -> list[Work]:
        return controller.storage.work() if (controller := self.of(fsid)) else []

    def _repair_work(self, fsid: str) -> list[Work]:
        return controller.work() if (controller := self.of(fsid)) else []

    def all(self) -> list[SpecController]:
        return [self._controllers[name] for name in sorted(self._controllers)]

    def get(self, name: str) -> SpecController:
        """Raises NotFound."""
        if name not in self._controllers:
            raise NotFound.of("cluster_spec", name)
        return self._controllers[name]

    def versions(self, name: str) -> list[Declaration]:
        """Oldest first."""
        return self._versions.get(name, [])

    def fsids(self) -> dict[str, str]:
        return {name: rows[-1].fsid for name, rows in self._versions.items()}

    def name_clusters(self) -> None:
        """Name each cluster after its spec, or else after its ceph.conf."""
        names = {fsid: name for name, fsid in self.fsids().items()}
        for cluster in self.engine.monitors.all():
            cluster.view.name = names.get(cluster.fsid, cluster.view.own_name)

    def draft_reversion(self, name: str, version: int, caller: Caller) -> Draft:
        """An earlier version as the next one. Raises NotFound, and as `draft`."""
        self.get(name)
        for row in self.versions(name):
            if row.version == version:
                return self.draft(name, json.loads(row.document), caller, f"revert to {version}")
        raise Invalid(f"{name} has no such version", field="version")

    def draft(self, name: str, given: Any, caller: Caller, source: str = "") -> Draft:
        """Stores nothing. `source` stands for `given` in the plan's id. Raises Invalid, Conflict,
        ClusterUnavailable."""
        try:
            return self._draft(name, given, caller, source)
        except Invalid as error:  # a spec is edited as one text, so the message names the field
            error.detail = f"{error.field}: {error.detail}" if error.field else error.detail
            raise

    def _draft(self, name: str, given: Any, caller: Caller, source: str) -> Draft:
        former = next(reversed(self.versions(name)), None)
        asked = {"name": name, **named(read_document(given) if isinstance(given, str) else given)}
        data = with_secrets(asked, json.loads(former.document)) if former else asked
        document = Document(data)
        top = document.cluster
        require(top.name, "name", "This key has no value", "Give the cluster's name")
        require(
            top.name == name, "name", f"This is the cluster spec of {top.name}", f"Call it {name}"
        )
        fsid = former.fsid if former else top.fsid or str(uuid4())
        if caller.clusters is not None:
            limits.check(Share(self.engine.hosts, caller.clusters), fsid, document, self.fsids())
        require(top.fsid in (None, fsid), "fsid", f"{name} is the cluster {fsid}", "Keep that fsid")
        present = self._controllers.get(name)
        if present and top.external != present.document.cluster.external:
            raise Conflict(f"Release {name} first", field="external")
        require(
            former or self._is_known(fsid) or top.external or not top.fsid,
            "fsid",
            "No host reports this cluster",
            "Leave it out to create a new cluster",
        )
        version, text = former.version + 1 if former else 1, json.dumps(data, default=str)
        row = Declaration(name, version, fsid, text, [], now(), caller.user)
        require(
            "\\u0000" not in row.document, "document", "It contains a NUL character", "Remove it"
        )
        self._check_free(row)
        controller = SpecController(row, self.engine, self._eventer, self.fsids)
        controller.config.take(present.config.found if present else ())
        notes, judgement = list[str](), Judgement()
        if not top.external:
            snapshot = self._snapshot(row)
            notes = self._validate(snapshot, controller, caller)
            target = controller.drafted_snapshot(snapshot)
            dropped = self._dropped_hosts(snapshot, controller)
            judgement = judged(self.engine, snapshot, target, dropped)
        source = f"{name} {version} {source or json.dumps(asked, default=str)}"
        view = self.engine.cluster_of(fsid).view if self._is_known(fsid) else None
        before = present.document.storage if present else {}
        planned = plan_storage(self.engine.guard, view, controller.document.storage, before)
        if present and _is_same(present.row, row):
            planned.leave_out_accepted(present.storage.accepted)
        plan = self._plan(controller, source, planned, judgement)
        return Draft(controller, plan, [*notes, *judgement.notes], planned, judgement)

    def _dropped_hosts(self, snapshot: ClusterSnapshot, controller: SpecController) -> set[str]:
        former = self._controllers.get(controller.row.name)
        before = former.document.hostnames if former else snapshot.cluster.policy.get("hosts", {})
        return set(before) - controller.document.hostnames

    def _is_known(self, fsid: str) -> bool:
        return any(cluster.fsid == fsid for cluster in self.engine.monitors.all())

    def require_writable(self, fsid: str) -> None:
        """Raises MissingCap: a spec would change a read-only cluster once its key allows that."""
        if self._is_known(fsid):
            self.engine.cluster_of(fsid).require_writable()

    def _snapshot(self, row: Declaration) -> ClusterSnapshot:
        """Raises ClusterUnavailable if a plan would leave out steps."""
        if row.version == 1 and not self._is_known(row.fsid):
            return ClusterSnapshot(row.fsid, row.name, DesiredCluster(row.fsid), {})
        snapshot = self.engine.snapshot(row.fsid)
        if row.version > 1 and without_maps.is_due(snapshot) and not bootstrap.is_due(snapshot):
            raise ClusterUnavailable(f"{without_maps.WHY}, and a plan for {row.name} needs them")
        return snapshot

    def _plan(
        self, controller: SpecController, source: str, planned: StoragePlan, judgement: Judgement
    ) -> SpecPlan:
        row, document = controller.row, controller.document
        if document.cluster.external:
            return SpecPlan(source, planned)
        snapshot = self._snapshot(row)
        dropped = self._dropped_hosts(snapshot, controller)
        names = {fsid: name for name, fsid in self.fsids().items()}
        target = controller.drafted_snapshot(snapshot)
        return plan_of(source, snapshot, target, document, dropped, names, planned, judgement.risks)

    def _check_free(self, row: Declaration, overtaken: type[Conflict] = Conflict) -> None:
        for name, fsid in self.fsids().items():
            if fsid == row.fsid and name != row.name:
                raise Conflict(f"This cluster is already declared as {name}", field="fsid")
        if deletion.DELETING in self.engine.cluster(row.fsid).annotations:
            raise Conflict(f"{row.name} is being deleted")
        if any(each.version >= row.version for each in self.versions(row.name)):
            raise overtaken(f"{row.name} was changed meanwhile: reload it")

    def _validate(
        self, snapshot: ClusterSnapshot, controller: SpecController, caller: Caller
    ) -> list[str]:
        """Returns notes on what could not be checked."""
        document = controller.document
        seen = with_unmanaged(snapshot, self.engine.hosts.servers)
        for at, spec in enumerate(document.hosts):
            known = seen.hosts.get(spec.hostname)
            try:
                host = (
                    known.desired if known else hosts.candidate(self.engine, spec.hostname, caller)
                )
                hosts.check(host, HostUpdate(labels=spec.labels))
            except CalamariError as error:
                error.field = f"hosts[{at}]"
                raise
            require(
                known or host.name == spec.hostname,
                f"hosts[{at}]",
                "Ceph knows hosts by their short names",
                f"Write {host.name}",
            )
        target = controller.desired_snapshot(snapshot)
        others = {
            it.row.name: it.document for it in self.all() if it.row.name != controller.row.name
        }
        validation.check(seen, target, document, others)
        if snapshot.mons and target.cluster.mgr_module != snapshot.cluster.mgr_module:
            installing.check(self.engine, target, replace=False)
        config = {
            who: {name: value for name, value in given.items() if name not in NETWORKS}
            for who, given in document.config.items()
        }
        return options.check(self.engine, target, document.services, config)

    def declare(self, draft: Draft, given: Application) -> bool:
        """Return whether anything changed. An identical spec only repairs drift. Raises Conflict,
        and as `SpecPlan.admit`."""
        controller, store = draft.controller, self._store
        row = controller.row
        self.require_writable(row.fsid)
        draft = self.shown_plans.as_reviewed(draft, given)
        with self._writing:
            self._check_free(row, PlanChanged if given.plan_id else Conflict)
            # Again, because the draft has waited for hosts, and this call for the lock
            plan = self._plan(controller, draft.plan.source, draft.storage, draft.judgement)
            override = plan.admit(given)
            accepted = plan.storage.accepted(override)
            row.plan = msgspec.to_builtins(plan.steps)
            former = self._controllers.get(row.name)
            if former and _is_same(former.row, row):
                former.config.take(controller.config.found)
                # In this order, because `reapply` waits until the annotations are stored
                changes = former.storage.apply(plan.steps, accepted) | former.reapply()
                outcome.keep(self.engine, row.fsid, draft.judgement.later, override)
                return changes
            self.engine.desired.save_cluster(self.engine.cluster(row.fsid))
            store.run(table.save, row)
            versions = self._versions.setdefault(row.name, [])
            versions.append(row)
            self._controllers[row.name] = controller
            if former:
                former.storage.stop()
            controller.storage.start(accepted)
            self.name_clusters()
            if len(versions) > KEPT_VERSIONS:
                store.later(table.drop, versions.pop(0))
            controller.write()
            outcome.keep(self.engine, row.fsid, draft.judgement.later, override)
        message = f"{row.changed_by} has declared version {row.version} of {row.name}"
        self._eventer.emit(Severity.INFO, message, fsid=row.fsid)
        self.engine.notify(row.fsid)
        return True

    def release(self, fsid: str) -> None:
        """Drop the cluster's spec, if any. The cluster and its options stay as they are."""
        with self._writing:
            for name in [name for name, each in self.fsids().items() if each == fsid]:
                if controller := self._controllers.pop(name, None):
                    controller.storage.stop()
                for row in self._versions.pop(name):
                    self._store.run(table.drop, row)
                cluster = self.engine.cluster(fsid)
                for who, given in cluster.policy.get("config", {}).items():
                    for option in given:
                        cluster.annotate(f"{settings.KEY}{who} {option}", None)
                for annotation in ANNOTATIONS:
                    cluster.annotate(annotation, None)
                cluster.policy = Policy()
                self.engine.desired.save_cluster(cluster)
                self.engine.notify(fsid)
            self.name_clusters()

    def of(self, fsid: str) -> SpecController | None:
        return next((each for each in self._controllers.values() if each.row.fsid == fsid), None)

    def _before_change(self, target: ClusterSnapshot) -> None:
        if (controller := self.of(target.fsid)) and controller.repairs:
            by_hand.check_rows(self.engine, controller, target)

    def check_call(self, view: ClusterView, call: by_hand.Call) -> None:
        """Raise Conflict if the cluster's spec would undo a call that has become this plan."""
        if (controller := self.of(view.fsid)) and controller.repairs:
            by_hand.check_call(self.engine, controller, view, call)

    def _on_end(self, request: UserRequest) -> None:
        if controller := self.of(request.record.fsid or ""):
            controller.storage.on_end(request)

    def _before_pass(self, fsid: str) -> None:
        with self._writing:
            if controller := self.of(fsid):
                controller.write()

    def _after_pass(self, fsid: str) -> None:
        controller = self.of(fsid)
        if controller is None and deletion.DELETING not in self.engine.cluster(fsid).annotations:
            return
        snapshot = self.engine.snapshot(fsid)
        if deletion.is_due(snapshot) and deletion.is_done(snapshot):
            gevent.spawn(self._end, snapshot).join()  # which ends this greenlet
        elif controller is not None:
            controller.status(snapshot)

    def _end(self, snapshot: ClusterSnapshot) -> None:
        clusters.drop(self.engine, snapshot.fsid)
        self._eventer.emit(Severity.INFO, f"The cluster {snapshot.name} is deleted")


def _is_same(one: Declaration, other: Declaration) -> bool:
    return bool(json.loads(one.document) == json.loads(other.document))
