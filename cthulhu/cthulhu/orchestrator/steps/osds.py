"""OSDs out of the disks that a drive group takes, one at a time on each host."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any
from uuid import uuid4

from ..drives import Choice, Device, NewOsd, choose
from ..reports import identity_of
from ..scheduler import matching
from ..specs import DriveGroupSpec
from ..world import HostNow, Wish, World
from .access import why_not_yet
from .packages import install
from .step import Finding, Fulfilled, Step, Wait, on_host


def steps(world: World) -> Iterator[Finding]:
    for wish in world.services:
        if not isinstance(wish.spec, DriveGroupSpec):
            continue
        if wish.service.leaving:
            yield Fulfilled(wish.service)  # its OSDs stay: they hold data
        elif not wish.spec.unmanaged:
            for host in matching(wish.spec.placement, list(world.hosts.values())):
                yield from _on(world, wish, wish.spec, host)


def _on(world: World, wish: Wish, group: DriveGroupSpec, host: HostNow) -> Iterator[Finding]:
    if why := why_not_yet(host):
        yield Wait(wish.name, why)
        return
    if not host.takes_daemons or not host.has_access(world.fsid):
        return
    if missing := install(world, host, "osd"):  # without ceph-volume it sees no disk
        yield missing
        return
    divided = group.osds_per_device or group.db_slots or group.wal_slots
    if not divided and not any(disk.available for disk in free_disks(world, host)):
        return
    chosen = choice_on(world, group, host).osds
    if chosen:
        yield create(world, host, wish.name, chosen[0])


def choice_on(world: World, group: DriveGroupSpec, host: HostNow) -> Choice:
    """What becomes of the disks of a host now."""
    name = group.service_name()
    there = [int(d.id) for d in host.daemons(world.fsid) if d.type == "osd" and d.service == name]
    claims = [int(each) for each in group.osd_id_claims.get(host.name, ())]
    destroyed = [osd_id for osd_id in claims if _is_destroyed(world, osd_id)]
    return choose(group, free_disks(world, host, destroyed), osds=there, claims=destroyed)


def free_disks(world: World, host: HostNow, claimed: Sequence[int] = ()) -> Sequence[Device]:
    """What drive groups may choose from: not what an OSD was taken off for good. While an OSD is being
    replaced, its old disk and all new ones are kept for it, unless the group has `claimed` its id."""
    assert host.report is not None
    kept = {*host.wanted.kept_empty}
    for removal in world.removals:
        if removal.host == host.name and removal.osd_id not in claimed:
            kept |= {removal.disk, removal.new_disk}
            if removal.replace and not removal.new_disk:
                empty = {identity_of(disk) for disk in host.report.disks if disk.available}
                kept |= empty - {*removal.known_disks}
    return [disk for disk in host.report.disks if not kept & {disk.path, identity_of(disk)}]


def create(world: World, host: HostNow, service: str, osd: NewOsd) -> Step:
    """Make an OSD. The uuid makes a repetition find the one that the first attempt has begun."""
    what = f"osd.{osd.id}" if osd.id is not None else "an OSD"
    arguments: dict[str, Any] = {
        **osd.arguments(),
        "uuid": str(uuid4()),
        "service": service,
        "location": {**host.wanted.location, "host": host.name},
    }
    return on_host(
        world,
        host,
        "create_osd",
        arguments,
        f"Making {what} of {osd.data} on {host.name}",
        key=f"osd {host.name} {osd.data}",
        about=what if osd.id is not None else service,
        resource="disk",
    )


def _is_destroyed(world: World, osd_id: int) -> bool:
    osd = world.osd_map.osd_by_id.get(osd_id) if world.osd_map else None
    return osd is not None and osd.destroyed
