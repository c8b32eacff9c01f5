"""Queued one-off actions: deploying a daemon, or a rolling restart of a service."""

from __future__ import annotations

from collections.abc import Iterator

from ...persistence.orchestrator import DaemonAction
from ..scheduler import Place
from ..snapshot import AppliedSpec, ClusterSnapshot
from ..specs import ServiceSpec
from . import daemons, monitors
from .interruptions import key_of, when_safe
from .step import Finding, Finished, Wait, on_daemon


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    """Only the first action of each service, so that a failure does not spread."""
    first = {action["service"]: action for action in reversed(snapshot.cluster.daemon_actions)}
    for action in first.values():
        yield from (_create if action["verb"] == "create" else _restart)(snapshot, action)


def _create(snapshot: ClusterSnapshot, action: DaemonAction) -> Iterator[Finding]:
    known, host = snapshot.service(action["service"]), snapshot.hosts.get(action["host"])
    there = {(home.name, daemon.id) for home, daemon in snapshot.daemons(action["service"])}
    if f"{action['service']} on {action['host']}" in snapshot.in_progress:
        return  # the deployment may still be rolled back
    if not known or known.service.deleting or not host or host.name in dict(there):
        yield Finished(action)
        return
    applied = AppliedSpec(known.service, ServiceSpec.from_json(action["spec"]))
    asked = {each.hostname: each for each in applied.spec.placement.hosts or ()}
    place = Place(host, asked.get(host.name))
    if applied.name != "mon":
        yield from daemons.create(snapshot, applied, place, daemons.free_id(applied, place, there))
    elif (
        snapshot.current
        and all(mon.in_quorum for mon in snapshot.mons)
        and not monitors.joining(snapshot)
    ):
        yield from monitors.add(snapshot, place)
    else:
        yield Wait("mon", "No monitor is added until all others are in the quorum")


def _restart(snapshot: ClusterSnapshot, action: DaemonAction) -> Iterator[Finding]:
    name, verb = action["daemon"], action["verb"]
    daemon = snapshot.daemon(action["host"], name)
    if daemon is None or (daemon.state == "running" and daemon.pid != action["pid"]):
        yield Finished(action)
    elif daemon.state == "starting":
        yield Wait(name, f"{name} is starting")
    else:
        host = snapshot.hosts[action["host"]]
        step = on_daemon(snapshot, host, verb, name, key=key_of(daemon))
        yield from when_safe(snapshot, host, daemon, step)
