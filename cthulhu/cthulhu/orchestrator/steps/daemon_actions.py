"""What is done once: a daemon is made, or those of a service are restarted one after the other."""

from __future__ import annotations

from collections.abc import Iterator

from ...persistence.orchestrator import DaemonAction
from ..scheduler import Place
from ..snapshot import AppliedSpec, ClusterSnapshot
from ..specs import ServiceSpec
from . import daemons, monitors
from .interruptions import key_of, when_safe
from .step import Finding, Fulfilled, Wait, on_host

WORDS = {
    "start": "Starting",
    "stop": "Stopping",
    "restart": "Restarting",
    "reconfigure": "Reconfiguring",
    "redeploy": "Redeploying",
    "remove": "Removing",
}
"""Each is a function of `ceph_daemon`."""


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    """Of each service the first errand: one that fails keeps the rest from failing, too."""
    first = {errand["service"]: errand for errand in reversed(snapshot.cluster.daemon_actions)}
    for errand in first.values():
        yield from (_create if errand["verb"] == "create" else _restart)(snapshot, errand)


def _create(snapshot: ClusterSnapshot, errand: DaemonAction) -> Iterator[Finding]:
    known, host = snapshot.wish(errand["service"]), snapshot.hosts.get(errand["host"])
    there = {(home.name, daemon.id) for home, daemon in snapshot.daemons(errand["service"])}
    if f"{errand['service']} on {errand['host']}" in snapshot.doing:
        return  # what the host reports of it may yet be taken back
    if not known or known.service.deleting or not host or host.name in dict(there):
        yield Fulfilled(errand)
        return
    wish = AppliedSpec(known.service, ServiceSpec.from_json(errand["spec"]))
    asked = {each.hostname: each for each in wish.spec.placement.hosts or ()}
    place = Place(host, asked.get(host.name))
    if wish.name != "mon":
        yield from daemons.create(snapshot, wish, place, daemons.free_id(wish, place, there))
    elif (
        snapshot.current
        and all(mon.in_quorum for mon in snapshot.mons)
        and not monitors.joining(snapshot)
    ):
        yield from monitors.add(snapshot, place)
    else:
        yield Wait("mon", "No monitor is added until all others are in the quorum")


def _restart(snapshot: ClusterSnapshot, errand: DaemonAction) -> Iterator[Finding]:
    name, verb = errand["daemon"], errand["verb"]
    daemon = snapshot.daemon(errand["host"], name)
    if daemon is None or (daemon.state == "running" and daemon.pid != errand["pid"]):
        yield Fulfilled(errand)
    elif daemon.state == "starting":
        yield Wait(name, f"{name} is starting")
    else:
        host = snapshot.hosts[errand["host"]]
        headline = f"{WORDS[verb]} {name} on {host.name}"
        step = on_host(
            snapshot, host, verb, {"name": name}, headline, key=key_of(daemon), about=name
        )
        yield from when_safe(snapshot, host, daemon, step)
