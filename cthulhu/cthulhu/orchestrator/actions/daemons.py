"""Daemons: started, stopped, configured anew, and removed."""

from __future__ import annotations

from collections.abc import Sequence

from ...errors import Conflict, NotFound
from ...osds.safety import ok_to_stop
from ...persistence.orchestrator import DaemonAction
from ...requests.caller import Caller
from ..engine import Engine
from ..reports import DaemonReport
from ..snapshot import ClusterSnapshot, HostState
from ..steps.daemon_actions import WORDS
from ..steps.monitors import quorum_without
from ..steps.step import on_host

INTERRUPTING = ("stop", "restart", "redeploy", "remove")


def find(snapshot: ClusterSnapshot, name: str) -> tuple[HostState, DaemonReport]:
    """Raises NotFound."""
    for host in snapshot.hosts.values():
        for daemon in host.daemons(snapshot.fsid):
            if daemon.name == name:
                return host, daemon
    raise NotFound.of("daemon", name)


def act(
    engine: Engine, fsid: str, name: str, action: str, caller: Caller, force: bool = False
) -> str:
    """Do it on the daemon's host; returns the request. Raises NotFound, Conflict."""
    snapshot = engine.snapshot(fsid)
    host, daemon = find(snapshot, name)
    if not host.online:
        raise Conflict(f"{host.name} does not report, so nothing can be done there now")
    if not daemon.ours and action not in ("start", "stop", "restart"):
        raise Conflict(f"Calamari has not made {name}: it can be started, stopped and restarted")
    if action in INTERRUPTING and not force and (why := missed(engine, snapshot, host, daemon)):
        raise Conflict(f"{why} (force: true does it all the same)", field="force")
    headline = f"{WORDS[action]} {name} on {host.name}"
    step = on_host(snapshot, host, action, {"name": name}, headline, key="", about=name)
    return engine.requests.submit(fsid, step.plan, caller)


def enqueue(engine: Engine, fsid: str, errands: Sequence[DaemonAction]) -> None:
    """Have these done in their order, whoever crashes meanwhile."""
    cluster = engine.cluster(fsid)
    cluster.daemon_actions += [errand for errand in errands if errand not in cluster.daemon_actions]
    engine.save_cluster(cluster)


def missed(
    engine: Engine, snapshot: ClusterSnapshot, host: HostState, daemon: DaemonReport
) -> str | None:
    """What would not be available without this daemon; None: nothing."""
    if daemon.state not in ("running", "starting"):
        return None
    if daemon.type == "mon" and not quorum_without(snapshot, {host.name} | snapshot.in_maintenance):
        return f"Without {daemon.name} the monitors are no majority, and the cluster stands still"
    if daemon.type == "osd":
        told = ok_to_stop(engine.cluster_of(snapshot.fsid).view, [int(daemon.id)])
        return None if told.ok_to_stop else told.reason or "Data would not be available"
    return None


def commands_for(daemon: DaemonReport, online: bool) -> Sequence[str]:
    """What can be done with it now."""
    if not online:
        return ()
    running = daemon.state in ("running", "starting")
    names = ["restart", "stop"] if running else ["start"]
    return [*names, "reconfigure", "redeploy"] if daemon.ours else names
