"""A cluster ends: first the daemons that use others, last the monitors, then all that is left on the
hosts. No step needs the cluster to answer, and nothing else is done meanwhile."""

from __future__ import annotations

from collections.abc import Iterator

from ..world import World
from .step import Finding, Wait, on_host

DELETING = "deleting"
LAST = ("mds", "osd", "mgr", "mon")


def is_due(world: World) -> bool:
    return DELETING in world.cluster.noted


def is_done(world: World) -> bool:
    return not world.doing and not any(steps(world))


def rank(kind: str) -> int:
    return LAST.index(kind) if kind in LAST else -1


def steps(world: World) -> Iterator[Finding]:
    hosts = [host for host in world.hosts.values() if host.online or not host.wanted.leaving]
    left = [(host, d) for host in hosts for d in host.daemons(world.fsid) if host.online]
    first = min((rank(daemon.type) for _, daemon in left), default=None)
    for host, daemon in left:
        if rank(daemon.type) == first:
            name, given = daemon.name, {"name": daemon.name, "last": True}
            yield on_host(
                world,
                host,
                "remove",
                given,
                f"Removing {name} from {host.name}",
                key=f"end {name}",
                about=name,
            )
    for host in hosts:
        if not host.online:
            yield Wait(
                host.name, f"{host.name} does not report: bring it back, or remove it as dead"
            )
        elif not left and host.report and world.fsid in host.report.clusters:
            given = {"disks": world.cluster.policy.get("wipe_disks", False)}
            headline = f"Erasing {world.name} from {host.name}"
            yield on_host(
                world,
                host,
                "erase",
                given,
                headline,
                key=f"erase {host.name}",
                about=host.name,
                resource="host",
            )
