"""What Calamari does with the daemons of each cluster, and what it waits for."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import msgspec

from cthulhu.errors import CommandNotValid, NotFound
from cthulhu.formats import Uuid
from cthulhu.mgr import installing
from cthulhu.orchestrator.actions import available, upgrades
from cthulhu.orchestrator.actions.available import CephVersionsRow as CephVersionsRow
from cthulhu.orchestrator.command_lines import TypedResource
from cthulhu.orchestrator.world import World
from cthulhu.persistence.orchestrator import WantedCluster
from cthulhu.resource import Caller, Query, Result

if TYPE_CHECKING:
    from cthulhu.manager import Manager


class WaitRow(msgspec.Struct):
    """Something that is not as it is wanted, and why nothing is done about it now."""

    about: str
    """A service, host or daemon; empty: everything"""
    why: str


class WorkRow(msgspec.Struct):
    """A request that is under way."""

    request: Uuid
    headline: str
    status: str


class OrchestratorRow(msgspec.Struct):
    """A cluster whose daemons Calamari runs."""

    id: str
    """fsid"""
    name: str
    paused: bool
    """Nothing is begun; what is under way goes on"""
    hosts: int
    hosts_offline: int
    waiting: list[WaitRow]
    working: list[WorkRow]
    upgrade: upgrades.UpgradeRow | None
    mgr_module: installing.BackendRow


class OrchestratorResource(TypedResource):
    name = "orchestrator"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[OrchestratorRow]:
        clusters = manager.orchestrator.clusters()
        return [_row(manager, each) for each in clusters if manager.hosts.all(each.fsid)]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> OrchestratorRow:
        return _row(manager, _find(manager, identifier))

    def detail(
        self, manager: Manager, fsid: str | None, identifier: str, name: str, query: Query
    ) -> CephVersionsRow:
        """`versions`: those of Ceph that the hosts' package sources offer."""
        if name != "versions":
            raise NotFound.of(self.name, f"{identifier}/{name}")
        return available.row_of(manager, _find(manager, identifier).fsid)

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: dict[str, Any],
        caller: Caller,
    ) -> Result:
        cluster = _find(manager, identifier)
        cluster.paused = bool(attributes["paused"])
        manager.orchestrator.save_cluster(cluster)
        return Result(200, _row(manager, cluster))

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: dict[str, Any],
        caller: Caller,
    ) -> Result:
        """`retry`: what has failed is tried again at once. `link` and `redeem` have no URL in the
        API: calamari-ctl and `/enter` call them."""
        if command == "redeem":
            return Result(200, {"page": manager.modules.tickets.redeem(arguments["token"])})
        fsid = _find(manager, identifier).fsid
        if command == "link":
            return Result(200, installing.link(manager, fsid))
        if command == "install_module":
            installing.install(manager, fsid, bool(arguments.get("replace_backend")))
        elif command == "remove_module":
            installing.remove(manager, fsid)
        elif command == "start_upgrade":
            upgrades.start(manager, fsid, arguments)
        elif command in ("pause_upgrade", "resume_upgrade", "stop_upgrade"):
            upgrades.steer(manager, fsid, command.removesuffix("_upgrade"), caller.user)
        elif command == "retry":
            manager.orchestrator.reconciler(fsid).start_afresh()
        else:
            raise CommandNotValid(f"{command} not valid on {identifier}")
        return Result(200, _row(manager, _find(manager, fsid)))


def _find(manager: Manager, fsid: str) -> WantedCluster:
    if fsid not in {each.fsid for each in manager.orchestrator.clusters()}:
        manager.cluster(fsid)
    return manager.orchestrator.cluster(fsid)


def _row(manager: Manager, cluster: WantedCluster) -> OrchestratorRow:
    world: World = manager.orchestrator.look(cluster.fsid)
    return OrchestratorRow(
        id=cluster.fsid,
        name=world.name,
        paused=cluster.paused,
        hosts=len(world.hosts),
        hosts_offline=sum(not host.online for host in world.hosts.values()),
        upgrade=upgrades.row_of(manager, world),
        mgr_module=installing.row_of(manager, world),
        waiting=[
            WaitRow(wait.about, wait.why)
            for wait in manager.orchestrator.reconciler(cluster.fsid).waits
        ],
        working=[
            WorkRow(request.id, request.plan.headline, request.record.status)
            for request in manager.requests.under_way(cluster.fsid)
        ],
    )


RESOURCE = OrchestratorResource()
