"""SpecController: keeps the rows of one cluster as its document says, around each pass of its reconciler."""

from __future__ import annotations

import json
from collections.abc import Callable
from contextlib import suppress

from ..clock import iso, now
from ..errors import CalamariError, Conflict
from ..events.eventer import Eventer, Severity
from ..orchestrator import versions
from ..orchestrator.actions import hosts
from ..orchestrator.engine import Engine
from ..orchestrator.pending_changes import PlannedRow, pending_changes
from ..orchestrator.snapshot import NO_SCHEDULE, ClusterSnapshot, HostState
from ..orchestrator.steps import deletion, locations
from ..orchestrator.unmanaged_hosts import with_unmanaged
from ..persistence.orchestrator import Declaration, DesiredCluster, DesiredHost
from ..requests.caller import Caller
from . import desired_state
from .conditions import ConditionRow, conditions
from .config_drift import ConfigDrift
from .document import Document


class SpecController:
    """Of one version. That is on disk before any row is, so a crash in between loses nothing."""

    def __init__(
        self,
        row: Declaration,
        engine: Engine,
        eventer: Eventer,
        fsids: Callable[[], dict[str, str]],
    ) -> None:
        self.row = row
        self.document = Document(json.loads(row.document))
        self._engine = engine
        self._eventer = eventer
        self._fsids = fsids
        self._caller = Caller(user=row.changed_by)
        self._config = ConfigDrift(self._engine, row.fsid)

    def wished(self, snapshot: ClusterSnapshot) -> ClusterSnapshot:
        """With the hosts that could join now; nobody is asked."""
        newcomers = dict[str, HostState]()
        missing = {spec.hostname for spec in self.document.hosts} - snapshot.hosts.keys()
        for minion_id, report in list(self._engine.hosts.reports().items()) if missing else ():
            if (
                report.hostname in missing
                and report.manage
                and self._engine.hosts.is_in_contact(minion_id)
            ):
                with suppress(CalamariError):  # told as drift
                    newcomers[report.hostname] = self._engine.host_state(
                        hosts.newcomer(self._engine, minion_id, self._caller)
                    )
        return desired_state.wished(snapshot, self.row, self.document, newcomers, self._fsids())

    def write(self) -> None:
        """The rows of a new version; later those that have drifted, if the document says so."""
        snapshot = self._engine.snapshot(self.row.fsid)
        if deletion.is_due(snapshot):
            return
        then, is_new = self.wished(snapshot), not desired_state.is_applied(snapshot, self.row)
        begun = then.cluster.annotations.items() - snapshot.cluster.annotations.items()
        if is_new or (self.document.cluster.drift == "repair" and not snapshot.cluster.paused):
            for words in [] if is_new else self._repairable(snapshot, then):
                self._eventer.emit(
                    Severity.INFO, f"{self.row.name}: {words}; repairing it", fsid=snapshot.fsid
                )
            try:
                self._write_rows(snapshot, then)
            except Conflict:
                return  # a host returns amid a step of its draining, whose end brings the next pass
            if self._config.found:
                self._config.repair()
        cluster = snapshot.cluster
        if is_new:
            cluster.upgrade, cluster.mgr_module = then.cluster.upgrade, then.cluster.mgr_module
            for name, value in (*begun, (desired_state.APPLIED, str(self.row.version))):
                cluster.note(name, value)
        if is_new or cluster.policy != then.cluster.policy:
            cluster.policy = then.cluster.policy
            self._engine.save_cluster(cluster)
        if not cluster.paused:
            self._retire(cluster)
        if snapshot.current:
            self._config.check()

    def write_again(self) -> bool:
        """As if this version were new. False: that would change nothing."""
        self._engine.note(self.row.fsid, desired_state.APPLIED, None)
        snapshot = self._engine.snapshot(self.row.fsid)
        then = self.wished(snapshot)
        changes = bool(self._repairable(snapshot, then)) or then.cluster != snapshot.cluster
        self.write()
        return changes

    def _write_rows(self, snapshot: ClusterSnapshot, then: ClusterSnapshot) -> None:
        for row in list(desired_state.differing(snapshot, then)):
            if not isinstance(row, DesiredHost):
                self._engine.save_service(row)
                continue
            # Into the row that there is now: another cluster may have changed it meanwhile
            host = self._engine.hosts.peek(row.name) or row
            if NO_SCHEDULE in host.labels and NO_SCHEDULE not in row.labels:
                hosts.stop_draining(self._engine, host, self._caller, wait=False)
            host.labels, host.location, host.addr = row.labels, row.location, row.addr
            host.clusters = list(dict.fromkeys([*host.clusters, snapshot.fsid]))
            self._engine.save_host(host)

    def _retire(self, cluster: DesiredCluster) -> None:
        """Hosts that the document no longer names are drained, then removed."""
        for name in cluster.policy.get("hosts", {}).keys() - {
            spec.hostname for spec in self.document.hosts
        }:
            host = self._engine.hosts.peek(name)
            if host is not None and not host.deleting and NO_SCHEDULE in host.labels:
                hosts.empty_osds(self._engine, host, self._caller)
                with suppress(Conflict):  # it still has daemons
                    if all(each.host != name for each in self._engine.removals(cluster.fsid)):
                        hosts.remove(self._engine, host, force=False)

    def _repairable(self, snapshot: ClusterSnapshot, then: ClusterSnapshot) -> list[str]:
        rows = desired_state.differing(snapshot, then)
        found = [
            f"The {'host' if isinstance(row, DesiredHost) else 'service'} {row.name}"
            for row in rows
        ]
        found += [f"The option {option}" for option in self._config.found]
        return [f"{what} differs from the cluster spec" for what in found]

    def drift(self, snapshot: ClusterSnapshot) -> list[str]:
        """All that differs, also what is never repaired."""
        if self.document.cluster.external or deletion.is_due(snapshot):
            return []
        then, version = self.wished(snapshot), self.document.cluster.ceph_version
        policy, seen = then.cluster.policy, with_unmanaged(then, self._engine.hosts.servers)
        found = self._repairable(snapshot, then)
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
            f"The host {host.name} is not in {locations.words(then, host)} in the CRUSH map"
            for host in locations.misplaced(then)
        ]
        if version and not snapshot.cluster.upgrade:
            found += [
                f"Ceph {it} runs, not {version}"
                for it in versions.running(seen)
                if versions.numbers(it) != versions.numbers(version)
            ]
        return found

    def standing(self, snapshot: ClusterSnapshot) -> tuple[list[PlannedRow], list[ConditionRow]]:
        """What is left to do, and the conditions. What is not known for a while keeps its time."""
        external = self.document.cluster.external
        left = [] if external else pending_changes(snapshot)
        waits = self._engine.reconciler(snapshot.fsid).waits
        rows = conditions(
            with_unmanaged(snapshot, self._engine.hosts.servers),
            left,
            waits,
            self.row.version,
            external,
        )
        for row in rows:
            if row.holds is not None:
                held, _, row.since = snapshot.cluster.annotations.get(row.type, "").partition(" ")
                if held != str(row.holds):
                    row.since = iso(now())
                    self._engine.note(snapshot.fsid, row.type, f"{row.holds} {row.since}")
                    self._engine.tell(snapshot.fsid)
        return left, rows
