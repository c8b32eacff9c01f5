"""Keeps a cluster's desired state in line with its spec, around each reconciler pass."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import replace

from calamari_api.resources.cluster_spec import ConditionRow, PlannedRow
from calamari_api.resources.work import Kind, State
from calamari_api.risks import Risk

from ..base.clock import iso, now
from ..errors import CalamariError, Conflict
from ..events.eventer import Eventer, Severity
from ..orchestrator import versions
from ..orchestrator.actions import hosts
from ..orchestrator.engine import Engine
from ..orchestrator.pending_changes import pending_changes
from ..orchestrator.snapshot import NO_SCHEDULE, ClusterSnapshot, HostState
from ..orchestrator.steps import deletion, locations, settings, without_maps
from ..orchestrator.unmanaged_hosts import with_unmanaged
from ..persistence.orchestrator import Declaration, DesiredCluster, DesiredHost, DesiredService
from ..requests.caller import Caller
from ..work.claims import Work
from . import desired_state, kept
from .conditions import conditions
from .config_drift import ConfigDrift
from .document import Document
from .risks import added_risks, why_waiting
from .storage.controller import StorageController

Row = DesiredHost | DesiredService


class SpecController:
    """For one version of a spec, which is saved before any row so that a crash loses nothing."""

    def __init__(
        self,
        row: Declaration,
        engine: Engine,
        eventer: Eventer,
        fsids: Callable[[], dict[str, str]],
    ) -> None:
        self.row = row
        self.document = Document(json.loads(row.document), stored=True)
        self._engine = engine
        self._eventer = eventer
        self._fsids = fsids
        self._caller = Caller(user=row.changed_by)
        self.config = ConfigDrift(self._engine, row.fsid)
        self.repairs = self.document.cluster.drift == "repair"
        self.storage = StorageController(row, self.document.storage, self.repairs, engine, eventer)
        self._unrepaired: dict[str, str] = {}
        """For each host, service and option that has drifted, why its repair needs a person."""

    def desired_snapshot(self, snapshot: ClusterSnapshot) -> ClusterSnapshot:
        """Includes the hosts that could join now. Queries no host."""
        candidates = dict[str, HostState]()
        missing = self.document.hostnames - snapshot.hosts.keys()
        for minion_id, report in list(self._engine.hosts.reports().items()) if missing else ():
            if (
                report.hostname in missing
                and report.manage
                and self._engine.hosts.is_in_contact(minion_id)
            ):
                with suppress(CalamariError):  # reported as drift
                    candidates[report.hostname] = self._engine.hosts.state_of(
                        hosts.candidate(self._engine, minion_id, self._caller)
                    )
        return desired_state.desired_snapshot(
            snapshot, self.row, self.document, candidates, self._fsids()
        )

    def drafted_snapshot(self, snapshot: ClusterSnapshot) -> ClusterSnapshot:
        """Return the snapshot that applying this draft gives, which also reverts drifted options."""
        target = self.desired_snapshot(snapshot)
        for option in self.config.found:
            target.cluster.annotate(settings.KEY + option, "")
        return target

    def write(self) -> None:
        """Write the rows of a new version; later, with `drift: repair`, those that have drifted."""
        snapshot = self._engine.snapshot(self.row.fsid)
        if deletion.is_due(snapshot):
            return
        target = self.desired_snapshot(snapshot)
        is_new = not desired_state.is_applied(snapshot, self.row)
        begun = target.cluster.annotations.items() - snapshot.cluster.annotations.items()
        rows, options = list(desired_state.differing(snapshot, target)), self.config.found
        if is_new:
            self._unrepaired = {}
            self._engine.annotate(snapshot.fsid, kept.ANNOTATION, None)
        elif self.repairs and not snapshot.paused:
            rows, options = self._without_risks(snapshot, target)
            for name in _names(rows, options):
                message = f"{self.row.name}: {_differs(name)}; repairing it"
                self._eventer.emit(Severity.INFO, message, fsid=snapshot.fsid)
        else:
            rows, options = [], []
        try:
            self._write_rows(snapshot, rows)
        except Conflict:
            return  # a draining step of a re-added host is running; its end starts a pass
        self.config.repair(options)
        cluster = snapshot.cluster
        if is_new:
            cluster.upgrade, cluster.mgr_module = target.cluster.upgrade, target.cluster.mgr_module
            for name, value in (*begun, (desired_state.APPLIED, str(self.row.version))):
                cluster.annotate(name, value)
        if is_new or cluster.policy != target.cluster.policy:
            cluster.policy = target.cluster.policy
            self._engine.desired.save_cluster(cluster)
        if not snapshot.paused and not without_maps.is_due(snapshot):
            self._remove_dropped_hosts(cluster)
        if snapshot.current:
            self.config.check()

    def reapply(self) -> bool:
        """Apply this version as if it were new. Returns whether that changed anything."""
        self._engine.annotate(self.row.fsid, desired_state.APPLIED, None)
        snapshot = self._engine.snapshot(self.row.fsid)
        target = self.desired_snapshot(snapshot)
        changes = bool(self._repairable(snapshot, target)) or target.cluster != snapshot.cluster
        self.write()
        return changes

    def _without_risks(
        self, snapshot: ClusterSnapshot, target: ClusterSnapshot
    ) -> tuple[list[Row], list[str]]:
        """Return the rows and options that may be repaired, and note why the others may not."""
        rows, options, unrepaired = [], [], {}

        def may_repair(name: str, risks: list[Risk]) -> bool:
            if kept.is_kept(snapshot.cluster, name):
                unrepaired[name] = kept.WHY
            elif risks:
                unrepaired[name] = why_waiting(risks)
            return name not in unrepaired

        repaired = snapshot  # two repairs can be harmless alone, and not together
        for row in desired_state.differing(snapshot, target):
            after = _with_row(repaired, target, row)
            if may_repair(name_of(row), added_risks(repaired, pending_changes(after))):
                rows.append(row)
                repaired = after
        for option in self.config.found:
            if may_repair(f"option {option}", self.config.risks.get(option, [])):
                options.append(option)
        self._unrepaired = unrepaired
        return rows, options

    def work(self) -> list[Work]:
        """Return the repairs of hosts, services and options that need a person, for the register."""
        reasons = [f"{_differs(name)}. {why}" for name, why in self._unrepaired.items()]
        if not reasons:
            return []
        work = Work(
            kind=Kind.DEPLOYMENT,
            object=f"cluster spec {self.row.name}",
            headline=f"Drift repair of the cluster spec {self.row.name}",
            state=State.NEEDS_PERSON,
            status=". ".join(reasons[:3]),
            needs_ending=False,
        )
        return [work]

    def _write_rows(self, snapshot: ClusterSnapshot, rows: Iterable[Row]) -> None:
        for row in rows:
            if not isinstance(row, DesiredHost):
                self._engine.desired.save_service(row)
                continue
            # Update the current row: another cluster may have changed it meanwhile
            host = self._engine.hosts.peek(row.name) or row
            if NO_SCHEDULE in host.labels and NO_SCHEDULE not in row.labels:
                hosts.stop_draining(self._engine, host, self._caller, wait=False)
            host.labels, host.location, host.addr = row.labels, row.location, row.addr
            host.clusters = list(dict.fromkeys([*host.clusters, snapshot.fsid]))
            self._engine.desired.save_host(host)

    def _remove_dropped_hosts(self, cluster: DesiredCluster) -> None:
        """Drain, then remove, the hosts that the spec no longer lists."""
        for name in cluster.policy.get("hosts", {}).keys() - self.document.hostnames:
            host = self._engine.hosts.peek(name)
            if host is not None and not host.deleting and NO_SCHEDULE in host.labels:
                hosts.drain_osds(self._engine, host, self._caller)
                with suppress(Conflict):  # it still has daemons
                    if all(
                        each.host != name for each in self._engine.desired.removals(cluster.fsid)
                    ):
                        hosts.remove(self._engine, host)

    def _repairable(self, snapshot: ClusterSnapshot, target: ClusterSnapshot) -> list[str]:
        names = _names(desired_state.differing(snapshot, target), self.config.found)
        return [". ".join(filter(None, [_differs(it), self._unrepaired.get(it)])) for it in names]

    def drift(self, snapshot: ClusterSnapshot) -> list[str]:
        """All differences from the spec, including those that are never repaired."""
        if deletion.is_due(snapshot):
            return []
        if self.document.cluster.external:
            return self.storage.status().drift
        target, version = self.desired_snapshot(snapshot), self.document.cluster.ceph_version
        policy, seen = target.cluster.policy, with_unmanaged(target, self._engine.hosts.servers)
        found = self._repairable(snapshot, target)
        found += [
            f"The service {w.name} is not in the cluster spec"
            for w in snapshot.services
            if w.name not in policy["services"]
        ]
        found += [
            f"The host {name} is not in the cluster spec"
            for name in snapshot.hosts
            if name not in policy["hosts"]
        ]
        found += [
            f"The host {h.hostname} is not in the cluster"
            for h in self.document.hosts
            if h.hostname not in seen.hosts
        ]
        found += [
            f"The host {host.name} is not in {locations.describe(target, host)} in the CRUSH map"
            for host in locations.misplaced(target)
        ]
        if version and not snapshot.cluster.upgrade:
            found += [
                f"Ceph {it} runs, not {version}"
                for it in versions.running(seen)
                if versions.numbers(it) != versions.numbers(version)
            ]
        return found + self.storage.status().drift

    def status(self, snapshot: ClusterSnapshot) -> tuple[list[PlannedRow], list[ConditionRow]]:
        """Pending steps and conditions. A condition keeps its timestamp while it is unknown."""
        external = self.document.cluster.external
        left = [] if external else pending_changes(snapshot)
        storage = None
        if self.document.storage and not deletion.is_due(snapshot):
            storage = self.storage.status()
            left += storage.left
        waits = self._engine.reconciler(snapshot.fsid).waits
        seen = with_unmanaged(snapshot, self._engine.hosts.servers)
        rows = conditions(seen, left, waits, self.row.version, external, storage)
        for row in rows:
            if row.holds is not None:
                held, _, row.since = snapshot.cluster.annotations.get(row.type, "").partition(" ")
                if held != str(row.holds):
                    row.since = iso(now())
                    self._engine.annotate(snapshot.fsid, row.type, f"{row.holds} {row.since}")
                    self._engine.notify(snapshot.fsid)
        return left, rows


def name_of(row: Row) -> str:
    return f"{'host' if isinstance(row, DesiredHost) else 'service'} {row.name}"


def _names(rows: Iterable[Row], options: Iterable[str]) -> list[str]:
    return [*map(name_of, rows), *(f"option {option}" for option in options)]


def _differs(name: str) -> str:
    return f"The {name} differs from the cluster spec"


def _with_row(snapshot: ClusterSnapshot, target: ClusterSnapshot, row: Row) -> ClusterSnapshot:
    """Return the snapshot with one host or service as it is in `target`."""
    if isinstance(row, DesiredHost):
        hosts = {**snapshot.hosts, row.name: target.hosts[row.name]}
        return replace(snapshot, hosts=dict(sorted(hosts.items())))
    services = [applied for applied in snapshot.services if applied.name != row.name]
    services += [applied for applied in target.services if applied.name == row.name]
    return replace(snapshot, services=sorted(services, key=lambda applied: applied.name))
