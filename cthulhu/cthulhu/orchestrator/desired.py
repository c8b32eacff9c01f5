"""DesiredState: the clusters, services and OSD removals that users have asked for.

REST, `ceph orch` and declared clusters all write it here, and so cause the same requests.
"""

from __future__ import annotations

import logging

from ..aliases import ON_SUCCESS
from ..base.hooks import Listeners
from ..errors import CalamariError, NotFound
from ..persistence import orchestrator as table
from ..persistence.orchestrator import (
    DaemonAction,
    DesiredCluster,
    DesiredHost,
    DesiredService,
    OsdRemoval,
)
from ..persistence.store import Store
from ..rados.holds.keeper import Holds
from ..requests.user_request import State, UserRequest
from .hosts import HostInventory
from .snapshot import AppliedSpec
from .specs import ServiceSpec
from .steps.step import UPGRADE

log = logging.getLogger(__name__)


class DesiredState:
    """It is saved before a call returns. The listeners must not block."""

    def __init__(self, store: Store, hosts: HostInventory, holds: Holds) -> None:
        self.hosts = hosts
        self.on_save = Listeners[[str]]()
        """Anything of this cluster was saved."""
        self.on_item_change = Listeners[[str]]()
        """After that, if it was a service or an OSD removal."""
        self.on_removal_saved = Listeners[[OsdRemoval]]()
        self.on_finish = Listeners[[list[str]]]()
        """An upgrade, annotation or daemon action of these clusters was dropped."""
        self._store = store
        self.holds = holds
        self.work = holds.work
        self._clusters: dict[str, DesiredCluster] = {}
        self._services: dict[tuple[str, str], AppliedSpec] = {}
        self._removals: dict[tuple[str, int], OsdRemoval] = {}

    def __contains__(self, fsid: str) -> bool:
        return fsid in self._clusters

    def restore(self) -> None:
        for cluster in self._store.run(table.load, DesiredCluster):
            self._clusters[cluster.fsid] = cluster
        for service in self._store.run(table.load, DesiredService):
            try:
                self._services[service.fsid, service.name] = _read(service)
            except CalamariError as error:
                log.error("The service %s cannot be read: %s", service.name, error)
        for removal in self._store.run(table.load, OsdRemoval):
            self._removals[removal.fsid, removal.osd_id] = removal

    def fsids(self) -> list[str]:
        return sorted(self._clusters)

    def clusters(self) -> list[DesiredCluster]:
        return [self._clusters[fsid] for fsid in sorted(self._clusters)]

    def cluster(self, fsid: str) -> DesiredCluster:
        """Empty for an unknown cluster."""
        return self._clusters.get(fsid) or DesiredCluster(fsid)

    def save_cluster(self, cluster: DesiredCluster) -> None:
        self._store.run(table.save, cluster)
        self._clusters[cluster.fsid] = cluster
        self.on_save(cluster.fsid)

    def annotate(self, fsid: str, name: str, value: str | None) -> None:
        """Saved in the background, but before any later request."""
        self.cluster(fsid).annotate(name, value)
        self._store.later(table.save, self.cluster(fsid))

    def services(self, fsid: str) -> list[AppliedSpec]:
        return [applied for key, applied in sorted(self._services.items()) if key[0] == fsid]

    def service(self, fsid: str, name: str) -> AppliedSpec:
        """Raises NotFound."""
        try:
            return self._services[fsid, name]
        except KeyError:
            raise NotFound.of("service", name) from None

    def save_service(self, service: DesiredService) -> AppliedSpec:
        """Raises SpecInvalid."""
        applied = _read(service)
        self._store.run(table.save, service)
        self._services[service.fsid, service.name] = applied
        self._change(service.fsid)
        return applied

    def save_together(self, rows: list[DesiredHost | DesiredService]) -> None:
        """Write the rows to the database in one transaction, so that a crash loses none of them.
        The caller then saves each one."""
        self._store.run(table.save_all, rows)

    def removals(self, fsid: str) -> list[OsdRemoval]:
        return [removal for key, removal in sorted(self._removals.items()) if key[0] == fsid]

    def removal(self, fsid: str, osd_id: int) -> OsdRemoval:
        """Raises NotFound."""
        try:
            return self._removals[fsid, osd_id]
        except KeyError:
            raise NotFound.of("osd_removal", osd_id) from None

    def save_removal(self, removal: OsdRemoval) -> None:
        self._store.run(table.save, removal)
        self._removals[removal.fsid, removal.osd_id] = removal
        self.on_removal_saved(removal)
        self._change(removal.fsid)

    def drop_removal(self, removal: OsdRemoval) -> None:
        self._store.run(table.drop, removal)
        self._removals.pop((removal.fsid, removal.osd_id), None)
        self._change(removal.fsid)

    def save_host(self, host: DesiredHost) -> None:
        for fsid in host.clusters:
            if fsid not in self._clusters:
                self.save_cluster(DesiredCluster(fsid))
        self.hosts.save(host)
        for fsid in host.clusters:
            self.on_save(fsid)

    def finish(
        self, fsid: str, item: DesiredService | DesiredHost | OsdRemoval | list[DaemonAction] | str
    ) -> None:
        """Drop an item for which nothing is left to do in this cluster."""
        if isinstance(item, DesiredService):
            self._store.run(table.drop, item)
            self._services.pop((item.fsid, item.name), None)
        elif isinstance(item, OsdRemoval):
            self.drop_removal(item)
        elif not isinstance(item, DesiredHost):
            cluster = self.cluster(fsid)
            if item == UPGRADE:
                cluster.upgrade = None
            elif isinstance(item, str):
                cluster.annotate(item, None)
            else:
                cluster.daemon_actions = [it for it in cluster.daemon_actions if it not in item]
            self._store.run(table.save, cluster)
            self.on_finish([fsid])
        else:
            item.stopped = [daemon for daemon in item.stopped if daemon[0] != fsid]
            if item.deleting:
                item.clusters = [cluster for cluster in item.clusters if cluster != fsid]
            if item.deleting and not item.clusters:
                self.hosts.drop(item)
            else:
                self.hosts.save(item)

    def keep_mon_number(self, fsid: str, number: int) -> None:
        """Reserve the monitor's name, whether or not its deployment succeeds."""
        cluster = self.cluster(fsid)
        cluster.mons_made = max(cluster.mons_made, number + 1)
        self._store.run(table.save, cluster)
        self._clusters[fsid] = cluster

    def drop(self, fsid: str) -> None:
        for applied in self.services(fsid):
            self._store.run(table.drop, applied.service)
            del self._services[fsid, applied.name]
        for removal in self.removals(fsid):
            self._store.run(table.drop, removal)
            del self._removals[fsid, removal.osd_id]
        self.holds.forget_cluster(fsid)
        self.work.pauses.resume(fsid)
        if (cluster := self._clusters.pop(fsid, None)) is not None:
            self._store.run(table.drop, cluster)
        for host in self.hosts.all(fsid):
            host.clusters.remove(fsid)
            self.finish(fsid, host)

    def on_end(self, request: UserRequest) -> None:
        """Record what a step's success has changed. A step of an upgrade that fails pauses it."""
        fsid = request.record.fsid or ""
        if request.state is State.COMPLETE and ON_SUCCESS in request.plan.note:
            self.annotate(fsid, *request.plan.note[ON_SUCCESS])
        upgrade = self.cluster(fsid).upgrade
        if upgrade and request.state is not State.COMPLETE and request.plan.about[1:] == [UPGRADE]:
            why = request.record.error_message or request.record.status
            upgrade["paused"] = f"{request.plan.headline}: {why}"
            upgrade["paused_by"] = ""
            self._store.later(table.save, self.cluster(fsid))

    def _change(self, fsid: str) -> None:
        if fsid not in self._clusters:
            self.save_cluster(DesiredCluster(fsid))
        self.on_save(fsid)
        self.on_item_change(fsid)


def _read(service: DesiredService) -> AppliedSpec:
    """Raises SpecInvalid."""
    return AppliedSpec(service, ServiceSpec.from_json(service.spec))
