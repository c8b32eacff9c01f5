"""What Calamari does with the daemons of each cluster, and what it waits for."""

from __future__ import annotations

from calamari_api.inputs import UNSET
from calamari_api.resources import orchestrator as api
from cthulhu.errors import CommandNotValid, NotFound
from cthulhu.foreign_orchestrator.status import ForeignStatus
from cthulhu.manager import Manager
from cthulhu.mgr import installing
from cthulhu.orchestrator.actions import available, clusters, daemons, upgrades
from cthulhu.orchestrator.steps.interruptions import limit_of
from cthulhu.persistence.orchestrator import DesiredCluster
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.ctl_commands import CtlResource
from cthulhu.resources.shared.dispatch import or_foreign


@or_foreign(ForeignStatus)
class OrchestratorResource(CtlResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[api.OrchestratorRow]:
        known = manager.orchestrator.desired.clusters()
        return [_row(manager, each) for each in known if manager.hosts.all(each.fsid)]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> api.OrchestratorRow:
        return _row(manager, _find(manager, identifier))

    def detail(
        self, manager: Manager, fsid: str | None, identifier: str, name: str, query: Query
    ) -> api.CephVersionsRow:
        """`versions`: those of Ceph that the hosts' package sources offer."""
        if name != "versions":
            raise NotFound.of(self.name, f"{identifier}/{name}")
        return available.row_of(manager.orchestrator, _find(manager, identifier).fsid)

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: api.OrchestratorUpdate,
        caller: Caller,
    ) -> Result:
        engine, found = manager.orchestrator, _find(manager, identifier).fsid
        if attributes.max_parallel_osds is not UNSET:
            daemons.set_max_parallel_osds(engine, found, attributes.max_parallel_osds)
        if attributes.paused is not UNSET:
            clusters.set_paused(engine, found, attributes.paused, caller)
        return Result(200, self.get(manager, fsid, identifier))

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: api.StartUpgrade
        | api.InstallModule
        | api.ClusterGiveUp
        | api.LoginTicket
        | None,
        caller: Caller,
    ) -> Result:
        """`retry` ends all backoffs. `link` (calamari-ctl) and `redeem` (`/enter`) have no URL."""
        if isinstance(arguments, api.LoginTicket):
            fsid, page = manager.modules.tickets.redeem(arguments.token)
            return Result(200, {"fsid": fsid, "page": page})
        fsid = _find(manager, identifier).fsid
        if command == "link":
            return Result(200, installing.link(manager.modules, fsid))
        if isinstance(arguments, api.ClusterGiveUp):
            clusters.give_up(manager.orchestrator, fsid, arguments.override)
            return Result(204)
        if isinstance(arguments, api.InstallModule):
            installing.install(manager.modules, fsid, arguments.replace_backend)
        elif command == "remove_module":
            installing.remove(manager.modules, fsid)
        elif isinstance(arguments, api.StartUpgrade):
            upgrades.start(manager.orchestrator, fsid, arguments)
        elif command in ("pause_upgrade", "resume_upgrade", "stop_upgrade"):
            upgrades.control(
                manager.orchestrator, fsid, command.removesuffix("_upgrade"), caller.user
            )
        elif command == "retry":
            manager.orchestrator.reconciler(fsid).retry_now()
        else:
            raise CommandNotValid(f"{command} not valid on {identifier}")
        return Result(200, _row(manager, _find(manager, fsid)))


def _find(manager: Manager, fsid: str) -> DesiredCluster:
    if fsid not in {each.fsid for each in manager.orchestrator.desired.clusters()}:
        manager.cluster(fsid)
    return manager.orchestrator.cluster(fsid)


def _row(manager: Manager, cluster: DesiredCluster) -> api.OrchestratorRow:
    snapshot = manager.orchestrator.snapshot(cluster.fsid)
    waits = manager.orchestrator.reconciler(cluster.fsid).waiting
    return api.OrchestratorRow(
        id=cluster.fsid,
        name=snapshot.name,
        paused=snapshot.paused,
        max_parallel_osds=limit_of(cluster),
        hosts=len(snapshot.hosts),
        hosts_offline=sum(not host.online for host in snapshot.hosts.values()),
        upgrade=upgrades.row_of(manager.orchestrator, snapshot),
        mgr_module=installing.row_of(manager.modules, snapshot),
        waiting=[
            api.WaitRow(it.about, it.why, *waits.times(it.about), it.queued) for it in waits.current
        ],
        working=clusters.work_rows(manager.orchestrator, cluster.fsid),
        commands=[*api.RESOURCE.commands, "update"],
        creates=["host", "service", "osd_removal"],
    )


RESOURCE = OrchestratorResource()
