"""Every ceph.conf that Calamari has written names the monitors that there are. So do the others on
managed hosts, once monitors come and go by Calamari."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ..world import World
from . import monitors
from .step import Finding, Step, on_host


def steps(world: World) -> Iterator[Finding]:
    if not world.current or not world.mons or _are_changing(world):
        return
    mon_host = ",".join(mon.addresses for mon in world.mons)
    for host in world.hosts.values():
        held = host.report.clusters.get(world.fsid) if host.report else None
        if held is None or not host.online or host.wanted.leaving:
            continue
        if not held.ours and world.wish("mon") is None:
            continue
        if addresses(held.mon_host) != addresses(mon_host):
            yield on_host(
                world,
                host,
                "configure",
                {"mon_host": mon_host},
                f"Telling {host.name} where the monitors of {world.name} are",
                key=f"conf {host.name} {mon_host}",
                about=host.name,
                resource="host",
            )


def _are_changing(world: World) -> bool:
    """One monitor that answers is enough for the moment: hosts are told when all have come."""
    if monitors.joining(world) or any(key.startswith("mon ") for key in world.doing):
        return True
    return any(isinstance(found, Step) for found in monitors.steps(world))


def addresses(mon_host: str) -> frozenset[str]:
    """Addresses with their ports, in whatever form a ceph.conf lists them."""
    plain = re.sub(r"v[12]:", "", mon_host)
    return frozenset(
        part.partition("/")[0].strip("[]")
        for part in re.split(r"[,;\s]+", plain)
        if part.strip("[]")
    )
