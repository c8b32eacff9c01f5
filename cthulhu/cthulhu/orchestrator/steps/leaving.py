"""Hosts that leave: their keys are revoked, and the cluster forgets what a dead one had."""

from __future__ import annotations

from collections.abc import Iterator

from ...osds.commands import ending
from ..world import HostNow, World
from .monitors import gone
from .step import Finding, Fulfilled, Wait, by_monitors, on_host


def steps(world: World) -> Iterator[Finding]:
    for host in world.hosts.values():
        if host.wanted.leaving:
            yield from _leave(world, host)


def _leave(world: World, host: HostNow) -> Iterator[Finding]:
    if not world.current:
        yield Wait(host.name, "No monitor is in contact")
        return
    if host.online and host.report and world.fsid in host.report.clusters:
        yield on_host(
            world,
            host,
            "leave",
            {},
            f"Taking {host.name} out of {world.name}",
            key=f"leave {host.name}",
            about=host.name,
            resource="host",
        )
        return
    left = list(_left_behind(world, host))
    if left:
        yield left[0]
        return
    revoke = f"revoke {host.name} {host.wanted.added_at.timestamp()}"
    able = [
        each for each in world.hosts.values() if each is not host and each.has_access(world.fsid)
    ]
    other = next((each for each in able if each.online), None)
    if revoke in world.done or not able:
        yield Fulfilled(host.wanted)
    elif other is None:
        yield Wait(host.name, f"No host reports that could revoke the key of {host.name}")
    else:
        headline = f"Revoking the key of {host.name}"
        yield on_host(
            world,
            other,
            "revoke_access",
            {"host": host.name},
            headline,
            key=revoke,
            about=host.name,
            resource="host",
        )


def _left_behind(world: World, host: HostNow) -> Iterator[Finding]:
    """What the maps still say of a host that is dead."""
    for mon in world.mons:
        if mon.host == host.name:
            in_quorum = sum(other.in_quorum for other in world.mons if other is not mon)
            if in_quorum * 2 <= len(world.mons) - 1:
                yield Wait(
                    host.name, f"mon.{mon.name} stays in the map: the others are no majority"
                )
            else:
                yield gone(world, mon.name)
    if world.osd_map is None:
        return
    for osd_id in osds_on(world, host.name):
        osd = world.osd_map.osd_by_id[osd_id]
        if osd.up:
            yield Wait(host.name, f"osd.{osd_id} is up")
        else:
            plan = ending(osd, f"{world.name}-osd.{osd_id}", "purge", force=True)
            yield by_monitors(plan, key=f"purge osd.{osd_id}", about=f"osd.{osd_id}")


def osds_on(world: World, host: str) -> list[int]:
    """The OSDs below the CRUSH bucket of a host."""
    nodes = world.osd_map.tree.nodes if world.osd_map else ()
    return sorted(
        child for node in nodes if node.name == host for child in node.children if child >= 0
    )
