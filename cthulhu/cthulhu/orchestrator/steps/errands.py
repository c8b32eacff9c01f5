"""What is done once: a daemon is made, or those of a service are restarted one after the other."""

from __future__ import annotations

from collections.abc import Iterator

from ...persistence.orchestrator import Errand
from ..scheduler import Place
from ..specs import ServiceSpec
from ..world import Wish, World
from . import daemons, monitors
from .interruptions import key_of, when_safe
from .step import Finding, Fulfilled, Wait, on_host

WORDS = {
    "start": "Starting",
    "stop": "Stopping",
    "restart": "Restarting",
    "reconfigure": "Configuring",
    "redeploy": "Making anew",
    "remove": "Removing",
}
"""Each is a function of `ceph_daemon`."""


def steps(world: World) -> Iterator[Finding]:
    """Of each service the first errand: one that fails keeps the rest from failing, too."""
    first = {errand["service"]: errand for errand in reversed(world.cluster.errands)}
    for errand in first.values():
        yield from (_create if errand["verb"] == "create" else _restart)(world, errand)


def _create(world: World, errand: Errand) -> Iterator[Finding]:
    known, host = world.wish(errand["service"]), world.hosts.get(errand["host"])
    there = {(home.name, daemon.id) for home, daemon in world.daemons(errand["service"])}
    if f"{errand['service']} on {errand['host']}" in world.doing:
        return  # what the host reports of it may yet be taken back
    if not known or known.service.leaving or not host or host.name in dict(there):
        yield Fulfilled(errand)
        return
    wish = Wish(known.service, ServiceSpec.from_json(errand["spec"]))
    asked = {each.hostname: each for each in wish.spec.placement.hosts or ()}
    place = Place(host, asked.get(host.name))
    if wish.name != "mon":
        yield from daemons.create(world, wish, place, daemons.free_id(wish, place, there))
    elif world.current and all(mon.in_quorum for mon in world.mons) and not monitors.joining(world):
        yield from monitors.add(world, place)
    else:
        yield Wait("mon", "No monitor comes until all others are in the quorum")


def _restart(world: World, errand: Errand) -> Iterator[Finding]:
    name, verb = errand["daemon"], errand["verb"]
    daemon = world.daemon(errand["host"], name)
    if daemon is None or (daemon.state == "running" and daemon.pid != errand["pid"]):
        yield Fulfilled(errand)
    elif daemon.state == "starting":
        yield Wait(name, f"{name} is starting")
    else:
        host = world.hosts[errand["host"]]
        headline = f"{WORDS[verb]} {name} on {host.name}"
        step = on_host(world, host, verb, {"name": name}, headline, key=key_of(daemon), about=name)
        yield from when_safe(world, host, daemon, step)
