"""Follower: keeps the rows of one cluster as its document says, around each pass of its reconciler."""

from __future__ import annotations

import json
from contextlib import suppress
from typing import TYPE_CHECKING

from ..clock import iso, now
from ..errors import CalamariError, Conflict
from ..events.eventer import Severity
from ..orchestrator import versions
from ..orchestrator.actions import hosts
from ..orchestrator.outlook import PlannedRow, outlook
from ..orchestrator.steps import deletion, locations
from ..orchestrator.watched import with_watched
from ..orchestrator.world import NO_SCHEDULE, HostNow, World
from ..persistence.orchestrator import Declaration, WantedCluster, WantedHost
from ..resource import Caller
from . import wishes
from .conditions import ConditionRow, conditions
from .config_drift import ConfigDrift
from .document import Document

if TYPE_CHECKING:
    from ..manager import Manager


class Follower:
    """Of one version. That is on disk before any row is, so a crash in between loses nothing."""

    def __init__(self, manager: Manager, row: Declaration) -> None:
        self.row = row
        self.document = Document(json.loads(row.document))
        self._manager = manager
        self._engine = manager.orchestrator
        self._caller = Caller(user=row.changed_by)
        self._config = ConfigDrift(self._engine, row.fsid)

    def wished(self, world: World) -> World:
        """With the hosts that could join now; nobody is asked."""
        manager, newcomers = self._manager, dict[str, HostNow]()
        missing = {spec.hostname for spec in self.document.hosts} - world.hosts.keys()
        for minion_id, report in list(manager.hosts.reports().items()) if missing else ():
            if (
                report.hostname in missing
                and report.manage
                and manager.hosts.is_in_contact(minion_id)
            ):
                with suppress(CalamariError):  # told as drift
                    newcomers[report.hostname] = self._engine.host_now(
                        hosts.newcomer(manager, minion_id, self._caller)
                    )
        return wishes.wished(world, self.row, self.document, newcomers, manager.declared.fsids())

    def write(self) -> None:
        """The rows of a new version; later those that have drifted, if the document says so."""
        world = self._engine.look(self.row.fsid)
        if deletion.is_due(world):
            return
        then, is_new = self.wished(world), not wishes.is_applied(world, self.row)
        begun = then.cluster.noted.items() - world.cluster.noted.items()
        if is_new or (self.document.cluster.drift == "repair" and not world.cluster.paused):
            for words in [] if is_new else self._repairable(world, then):
                self._manager.eventer.emit(
                    Severity.INFO, f"{self.row.name}: {words}, and is put back", fsid=world.fsid
                )
            try:
                self._write_rows(world, then)
            except Conflict:
                return  # a host returns amid a step of its draining, whose end brings the next pass
            if self._config.found:
                self._config.repair()
        cluster = world.cluster
        if is_new:
            cluster.upgrade, cluster.mgr_module = then.cluster.upgrade, then.cluster.mgr_module
            for name, value in (*begun, (wishes.APPLIED, str(self.row.version))):
                cluster.note(name, value)
        if is_new or cluster.policy != then.cluster.policy:
            cluster.policy = then.cluster.policy
            self._engine.save_cluster(cluster)
        if not cluster.paused:
            self._retire(cluster)
        if world.current:
            self._config.look()

    def write_again(self) -> bool:
        """As if this version were new. False: that would change nothing."""
        self._engine.note(self.row.fsid, wishes.APPLIED, None)
        world = self._engine.look(self.row.fsid)
        then = self.wished(world)
        changes = bool(self._repairable(world, then)) or then.cluster != world.cluster
        self.write()
        return changes

    def _write_rows(self, world: World, then: World) -> None:
        for row in list(wishes.differing(world, then)):
            if not isinstance(row, WantedHost):
                self._engine.save_service(row)
                continue
            # Into the row that there is now: another cluster may have changed it meanwhile
            host = self._manager.hosts.peek(row.name) or row
            if NO_SCHEDULE in host.labels and NO_SCHEDULE not in row.labels:
                hosts.stop_draining(self._manager, host, self._caller, wait=False)
            host.labels, host.location, host.addr = row.labels, row.location, row.addr
            host.clusters = list(dict.fromkeys([*host.clusters, world.fsid]))
            self._engine.save_host(host)

    def _retire(self, cluster: WantedCluster) -> None:
        """Hosts that the document no longer names are drained, then removed."""
        for name in cluster.policy.get("hosts", {}).keys() - {
            spec.hostname for spec in self.document.hosts
        }:
            host = self._manager.hosts.peek(name)
            if host is not None and not host.leaving and NO_SCHEDULE in host.labels:
                hosts.empty_osds(self._manager, host, self._caller)
                with suppress(Conflict):  # it still has daemons
                    if all(each.host != name for each in self._engine.removals(cluster.fsid)):
                        hosts.remove(self._manager, host, force=False)

    def _repairable(self, world: World, then: World) -> list[str]:
        rows = wishes.differing(world, then)
        found = [
            f"The {'host' if isinstance(row, WantedHost) else 'service'} {row.name}" for row in rows
        ]
        found += [f"The option {option}" for option in self._config.found]
        return [f"{what} is not as the document says" for what in found]

    def drift(self, world: World) -> list[str]:
        """All that differs, also what is never repaired."""
        if self.document.cluster.external or deletion.is_due(world):
            return []
        then, version = self.wished(world), self.document.cluster.ceph_version
        policy, seen = then.cluster.policy, with_watched(then, self._manager.servers)
        found = self._repairable(world, then)
        found += [
            f"The service {w.name} is not in the document"
            for w in world.services
            if w.name not in policy["services"]
        ]
        found += [
            f"The host {name} is not in the document"
            for name in world.hosts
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
        if version and not world.cluster.upgrade:
            found += [
                f"Ceph {it} runs, not {version}"
                for it in versions.running(seen)
                if versions.numbers(it) != versions.numbers(version)
            ]
        return found

    def standing(self, world: World) -> tuple[list[PlannedRow], list[ConditionRow]]:
        """What is left to do, and the conditions. What is not known for a while keeps its time."""
        external = self.document.cluster.external
        left = [] if external else outlook(world)
        waits = self._engine.reconciler(world.fsid).waits
        rows = conditions(
            with_watched(world, self._manager.servers), left, waits, self.row.version, external
        )
        for row in rows:
            if row.holds is not None:
                held, _, row.since = world.cluster.noted.get(row.type, "").partition(" ")
                if held != str(row.holds):
                    row.since = iso(now())
                    self._engine.note(world.fsid, row.type, f"{row.holds} {row.since}")
                    self._engine.tell(world.fsid)
        return left, rows
