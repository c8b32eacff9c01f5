"""Queued one-off actions: deploying a daemon, or a rolling restart of a service."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import takewhile

from ...persistence.orchestrator import DaemonAction
from ..scheduler import DaemonPlace
from ..snapshot import AppliedSpec, ClusterSnapshot
from ..specs import ServiceSpec
from . import daemons, monitors
from .interruptions import key_of, next_batch, together
from .step import Finding, Finished, Wait, on_daemon


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    """Only the next action of each service, so that a failure does not spread."""
    queues: dict[str, list[DaemonAction]] = {}
    for action in snapshot.cluster.daemon_actions:
        queues.setdefault(action["service"], []).append(action)
    for queue in queues.values():
        if queue[0]["verb"] == "create":
            yield from _create(snapshot, queue[0])
        else:
            yield from _restart(snapshot, queue)


def _create(snapshot: ClusterSnapshot, action: DaemonAction) -> Iterator[Finding]:
    known, host = snapshot.service(action["service"]), snapshot.hosts.get(action["host"])
    there = {(home.name, daemon.id) for home, daemon in snapshot.daemons(action["service"])}
    if f"{action['service']} on {action['host']}" in snapshot.in_progress:
        return  # the deployment may still be rolled back
    if not known or known.service.deleting or not host or host.name in dict(there):
        yield Finished([action])
        return
    applied = AppliedSpec(known.service, ServiceSpec.from_json(action["spec"]))
    asked = {each.hostname: each for each in applied.spec.placement.hosts or ()}
    place = DaemonPlace(host, asked.get(host.name))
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


def _restart(snapshot: ClusterSnapshot, queue: list[DaemonAction]) -> Iterator[Finding]:
    there = {daemon.name: (host, daemon) for host, daemon in snapshot.members(queue[0]["service"])}
    done: list[DaemonAction] = []
    left: dict[str, DaemonAction] = {}
    verb = queue[0]["verb"]
    for action in takewhile(lambda it: it["verb"] == verb, queue):
        _, daemon = there.get(action["daemon"], (None, None))
        if daemon is None or (daemon.state == "running" and daemon.pid != action["pid"]):
            done.append(action)
        else:
            left[daemon.name] = action
    if done:
        yield Finished(done)
    if not left:
        return
    chosen = next_batch(snapshot, list(left))
    batch = [there[name] for name in left if name in chosen]
    if starting := [daemon.name for _, daemon in batch if daemon.state == "starting"]:
        yield Wait(starting[0], f"{starting[0]} is starting")
        return
    yield from together(
        snapshot,
        [(at, it, on_daemon(snapshot, at, verb, it.name, key=key_of(it))) for at, it in batch],
        queue[0]["service"],
    )
