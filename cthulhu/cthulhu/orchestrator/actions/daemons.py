"""Deploying, starting, stopping, reconfiguring and removing daemons."""

from __future__ import annotations

from collections.abc import Sequence

from ...errors import Conflict, Invalid
from ...osds.safety import ok_to_stop
from ...persistence.orchestrator import DaemonAction
from ...requests.caller import Caller
from ..engine import Engine
from ..reports import DaemonReport
from ..scheduler import schedule
from ..snapshot import ClusterSnapshot, HostState
from ..specs import ServiceSpec
from ..steps.monitors import quorum_without
from ..steps.step import on_daemon
from ..unmanaged_hosts import with_unmanaged
from . import services
from .lookup import find_daemon, require_managed, require_online

INTERRUPTING = ("stop", "restart", "redeploy", "remove")
ESSENTIAL = ("mon", "mgr", "osd")


def act(
    engine: Engine, fsid: str, name: str, action: str, caller: Caller, force: bool = False
) -> str:
    """Returns the request. Raises NotFound, Conflict."""
    snapshot = engine.snapshot(fsid)
    host, daemon = _controllable(with_unmanaged(snapshot, engine.hosts.servers), name)
    if not daemon.ours and action not in ("start", "stop", "restart"):
        raise Conflict(
            f"Calamari did not deploy {name}: it can only be started, stopped and restarted"
        )
    if (
        action in INTERRUPTING
        and not force
        and (why := why_not_stop(engine, snapshot, host, daemon))
    ):
        raise Conflict(f"{why} (set force: true to override)", field="force")
    step = on_daemon(snapshot, host, action, name, key="")
    return engine.requests.submit(fsid, step.plan, caller)


def act_on_all(
    engine: Engine, fsid: str, names: Sequence[str], action: str, caller: Caller
) -> list[str]:
    """As `act`; all names are looked up before the first request."""
    snapshot = engine.full_snapshot(fsid)
    for name in names:
        _controllable(snapshot, name)
    return [act(engine, fsid, name, action, caller) for name in names]


def _controllable(snapshot: ClusterSnapshot, name: str) -> tuple[HostState, DaemonReport]:
    host, daemon = find_daemon(snapshot, name)
    require_managed(host)
    require_online(host)
    return host, daemon


def check_service_action(service: str, action: str) -> None:
    """Raises Invalid."""
    if action == "stop" and service.partition(".")[0] in ESSENTIAL:
        raise Invalid(f"Stopping {service} would stop the cluster. Stop single daemons")


def members(engine: Engine, fsid: str, service: str) -> Sequence[tuple[HostState, DaemonReport]]:
    """Raises Invalid when there are none."""
    if found := engine.snapshot(fsid).daemons(service):
        return found
    raise Invalid(f"There are no daemons of {service} on managed hosts")


def roll(engine: Engine, fsid: str, service: str, verb: str) -> list[DaemonAction]:
    """One daemon after the other, each as soon as it is ok to stop. Raises Invalid."""
    actions = [
        DaemonAction(verb=verb, service=service, host=host.name, daemon=daemon.name, pid=daemon.pid)
        for host, daemon in members(engine, fsid, service)
    ]
    return _enqueue(engine, fsid, actions)


def deploy(engine: Engine, fsid: str, given: ServiceSpec, caller: Caller) -> list[DaemonAction]:
    """One daemon on each host of the placement that has none. An unknown service is stored as
    unmanaged. Raises Invalid, Conflict."""
    snapshot, spec = engine.snapshot(fsid), services.checked(given.to_json())
    name = spec.service_name()
    known = snapshot.service(name)
    if known is not None and not known.spec.unmanaged:
        raise Conflict(
            f"{name} is managed: change its placement instead, or apply it with --unmanaged first"
        )
    services.check_hosts(snapshot, spec)
    services.refuse_previews([spec])
    places = schedule(snapshot, spec)
    there = {host.name for host, _ in snapshot.daemons(name)}
    hosts = [place.host.name for place in places.chosen if place.host.name not in there]
    if not hosts:
        raise Invalid(places.why or f"Each of these hosts has a daemon of {name}")
    if known is None:
        services.store(
            engine, fsid, services.checked({**spec.to_json(), "unmanaged": True}), caller
        )
    actions = [
        DaemonAction(verb="create", service=name, host=host, spec=spec.to_json()) for host in hosts
    ]
    return _enqueue(engine, fsid, actions)


def _enqueue(engine: Engine, fsid: str, actions: list[DaemonAction]) -> list[DaemonAction]:
    """Store the actions, so that they run in order even after a restart."""
    cluster = engine.cluster(fsid)
    cluster.daemon_actions += [it for it in actions if it not in cluster.daemon_actions]
    engine.save_cluster(cluster)
    return actions


def why_not_stop(
    engine: Engine, snapshot: ClusterSnapshot, host: HostState, daemon: DaemonReport
) -> str | None:
    """What would be unavailable without this daemon, or None."""
    if daemon.state not in ("running", "starting"):
        return None
    if daemon.type == "mon" and not quorum_without(snapshot, {host.name} | snapshot.in_maintenance):
        return f"Without {daemon.name} the monitors would lose quorum"
    if daemon.type == "osd":
        verdict = ok_to_stop(engine.cluster_of(snapshot.fsid).view, [int(daemon.id)])
        return None if verdict.ok_to_stop else verdict.reason or "Data would not be available"
    return None


def commands_for(host: HostState, daemon: DaemonReport) -> Sequence[str]:
    if not (host.online and host.managed):
        return ()
    running = daemon.state in ("running", "starting")
    names = ["restart", "stop"] if running else ["start"]
    return [*names, "reconfigure", "redeploy"] if daemon.ours else names
