"""Daemons: started, stopped, configured anew, and removed."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from ...errors import Conflict, NotFound
from ...osds.safety import ok_to_stop
from ...persistence.orchestrator import Errand
from ...resource import Caller
from ..reports import DaemonReport
from ..steps.errands import WORDS
from ..steps.monitors import quorum_without
from ..steps.step import on_host
from ..world import HostNow, World

if TYPE_CHECKING:
    from ...manager import Manager

INTERRUPTING = ("stop", "restart", "redeploy", "remove")


def find(world: World, name: str) -> tuple[HostNow, DaemonReport]:
    """Raises NotFound."""
    for host in world.hosts.values():
        for daemon in host.daemons(world.fsid):
            if daemon.name == name:
                return host, daemon
    raise NotFound.of("daemon", name)


def act(
    manager: Manager, fsid: str, name: str, action: str, caller: Caller, force: bool = False
) -> str:
    """Do it on the daemon's host; returns the request. Raises NotFound, Conflict."""
    world = manager.orchestrator.look(fsid)
    host, daemon = find(world, name)
    if not host.online:
        raise Conflict(f"{host.name} does not report, so nothing can be done there now")
    if not daemon.ours and action not in ("start", "stop", "restart"):
        raise Conflict(f"Calamari has not made {name}: it can be started, stopped and restarted")
    if action in INTERRUPTING and not force and (why := missed(manager, world, host, daemon)):
        raise Conflict(f"{why} (force: true does it all the same)", field="force")
    headline = f"{WORDS[action]} {name} on {host.name}"
    step = on_host(world, host, action, {"name": name}, headline, key="", about=name)
    return manager.requests.submit(fsid, step.plan, caller)


def send_on(manager: Manager, fsid: str, errands: Sequence[Errand]) -> None:
    """Have these done in their order, whoever crashes meanwhile."""
    cluster = manager.orchestrator.cluster(fsid)
    cluster.errands += [errand for errand in errands if errand not in cluster.errands]
    manager.orchestrator.save_cluster(cluster)


def missed(manager: Manager, world: World, host: HostNow, daemon: DaemonReport) -> str | None:
    """What would not be available without this daemon; None: nothing."""
    if daemon.state not in ("running", "starting"):
        return None
    if daemon.type == "mon" and not quorum_without(world, {host.name} | world.resting):
        return f"Without {daemon.name} the monitors are no majority, and the cluster stands still"
    if daemon.type == "osd":
        told = ok_to_stop(manager.cluster(world.fsid).view, [int(daemon.id)])
        return None if told.ok_to_stop else told.reason or "Data would not be available"
    return None


def commands_for(daemon: DaemonReport, online: bool) -> Sequence[str]:
    """What can be done with it now."""
    if not online:
        return ()
    running = daemon.state in ("running", "starting")
    names = ["restart", "stop"] if running else ["start"]
    return [*names, "reconfigure", "redeploy"] if daemon.ours else names
