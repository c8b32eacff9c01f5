"""OSDs that shall go: emptied, stopped, taken out of the cluster, and perhaps replaced.

    draining ─► stopping ─► ending ─► cleaning ─► gone
                                         └─► waiting_for_disk ─► creating ─► gone   (replace)

The phase is not written down: it follows from the OSD map and what the host reports. So a removal
goes on from where it is, whoever did the last step, and however long ago. `replace` keeps the id and
the place in the CRUSH map; a disk that the host did not have when the removal began is taken by
itself if it is the only one.
"""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum

from ...osds.changes import plan_marking
from ...osds.commands import ending
from ...persistence.orchestrator import OsdRemoval
from ..drives import Device
from ..reports import DaemonReport
from ..world import HostNow, World
from .replacements import layout_of, new_disks, replace_on
from .step import Finding, Fulfilled, Wait, by_monitors, on_host


class Phase(StrEnum):
    DRAINING = "draining"
    STOPPING = "stopping"
    ENDING = "ending"
    CLEANING = "cleaning"
    WAITING_FOR_DISK = "waiting_for_disk"
    CREATING = "creating"
    GONE = "gone"


def steps(world: World) -> Iterator[Finding]:
    for removal in world.removals:
        yield from _next(world, removal)


def phase_of(world: World, removal: OsdRemoval) -> Phase:
    """Where it stands. With an OSD map that is missing, at the beginning."""
    osd = world.osd_map.osd_by_id.get(removal.osd_id) if world.osd_map else None
    if world.osd_map is None:
        return Phase.DRAINING
    if osd is not None and not osd.destroyed and osd.uuid == removal.uuid:
        if not removal.force and (osd.in_ or not _is_safe(world, removal)):
            return Phase.DRAINING
        return Phase.STOPPING if osd.up or _runs(world, removal) else Phase.ENDING
    if osd is not None and not osd.destroyed:
        return Phase.GONE if osd.up and osd.in_ else Phase.CREATING
    if _left_on_host(world, removal) or _to_wipe(world, removal) or _doubt(world, removal):
        return Phase.CLEANING
    if osd is None or not removal.replace:
        return Phase.GONE
    has_disk = _has_successor(world, removal) or new_disks(world, removal)
    return Phase.CREATING if has_disk else Phase.WAITING_FOR_DISK


def draining(world: World) -> Iterator[OsdRemoval]:
    """Those of which the cluster must say whether anything would be missed."""
    for removal in world.removals:
        if not removal.force and phase_of(world, removal) is Phase.DRAINING:
            yield removal


def changing_steps(removal: OsdRemoval) -> set[str]:
    """The keys of the steps by which the monitors change the OSD."""
    return {f"{verb} osd.{removal.osd_id}" for verb in ("out", "destroy", "purge")}


def _next(world: World, removal: OsdRemoval) -> Iterator[Finding]:
    name = f"osd.{removal.osd_id}"
    host = world.hosts.get(removal.host)
    match phase_of(world, removal):
        case Phase.DRAINING:
            yield from _drain(world, removal, name)
        case Phase.STOPPING:
            daemon = _runs(world, removal)
            if host is not None and host.online and daemon is not None:
                headline = f"Stopping {name} on {host.name}"
                given = {"name": name}
                yield on_host(world, host, "stop", given, headline, key=f"stop {name}", about=name)
            else:
                yield Wait(name, f"{name} is still up, by the monitors' word")
        case Phase.ENDING:
            assert world.osd_map is not None
            osd = world.osd_map.osd_by_id[removal.osd_id]
            verb = "destroy" if removal.replace else "purge"
            plan = ending(osd, f"{world.name}-{name}", verb, removal.force)
            yield by_monitors(plan, key=f"{verb} {name}", about=name)
        case Phase.CLEANING:
            yield from _clean(world, removal, host, name)
        case Phase.WAITING_FOR_DISK:
            yield Wait(name, f"{name} waits for a new disk in {removal.host}")
        case Phase.CREATING:
            yield from _create(world, removal, host, name)
        case Phase.GONE:
            yield Fulfilled(removal)


def _drain(world: World, removal: OsdRemoval, name: str) -> Iterator[Finding]:
    if world.osd_map is None or not world.current:
        yield Wait(name, "No monitor is in contact")
        return
    osd = world.osd_map.osd_by_id[removal.osd_id]
    if osd.in_:
        plan = plan_marking(osd, f"{world.name}-{name}", False)
        yield by_monitors(plan, key=f"out {name}", about=name)
        return
    told = world.safe.get(removal.osd_id)
    yield Wait(name, (told.reason if told else None) or "The cluster is asked what is left on it")


def _clean(world: World, removal: OsdRemoval, host: HostNow | None, name: str) -> Iterator[Finding]:
    if host is None or not host.online:
        yield Wait(name, f"{removal.host} does not report: what {name} left there is still to go")
    elif _left_on_host(world, removal):
        headline = f"Removing what {name} left on {host.name}"
        given = {"name": name, "uuid": removal.uuid}
        yield on_host(world, host, "remove", given, headline, key=f"remove {name}", about=name)
    elif disks := _to_wipe(world, removal):
        disk = disks[0]
        yield on_host(
            world,
            host,
            "zap",
            {"path": disk.path, "identity": disk.identity, "uuid": removal.uuid},
            f"Wiping {disk.path} on {host.name}"
            if len(disk.holds) < 2
            else f"Wiping what {name} had on {disk.path} on {host.name}",
            key=f"zap {host.name} {name}",
            about=f"{host.name}:{disk.path}",
            resource="disk",
        )
    else:
        yield Wait(name, f"{name} is not wiped: {_doubt(world, removal)}")


def _create(
    world: World, removal: OsdRemoval, host: HostNow | None, name: str
) -> Iterator[Finding]:
    osd = world.osd_map.osd_by_id[removal.osd_id] if world.osd_map else None
    if osd is not None and (not osd.destroyed or _has_successor(world, removal)):
        if osd.up:
            plan = plan_marking(osd, f"{world.name}-{name}", True)
            yield by_monitors(plan, key=f"in {name}", about=name)
        else:
            yield Wait(name, f"{name} is starting")
        return
    disks = new_disks(world, removal)
    if host is None or not disks:
        yield Wait(name, f"{name} waits for a new disk in {removal.host}")
    elif len(disks) > 1 and not removal.new_disk:
        paths = ", ".join(disk.path for disk in disks)
        yield Wait(
            name, f"{removal.host} has several new disks ({paths}): say which one is for {name}"
        )
    else:
        yield replace_on(world, removal, host, disks[0])


def _is_safe(world: World, removal: OsdRemoval) -> bool:
    told = world.safe.get(removal.osd_id)
    return told is not None and told.safe


def _daemon(world: World, removal: OsdRemoval) -> DaemonReport | None:
    host = world.hosts.get(removal.host)
    for daemon in host.daemons(world.fsid) if host else ():
        if daemon.name == f"osd.{removal.osd_id}":
            return daemon
    return None


def _runs(world: World, removal: OsdRemoval) -> DaemonReport | None:
    daemon = _daemon(world, removal)
    return daemon if daemon is not None and daemon.state in ("running", "starting") else None


def _left_on_host(world: World, removal: OsdRemoval) -> bool:
    """Its unit and directory."""
    daemon = _daemon(world, removal)
    return daemon is not None and daemon.controllable and not _has_successor(world, removal)


def _has_successor(world: World, removal: OsdRemoval) -> bool:
    """The host may tell of the next OSD with this id before the map does."""
    daemon = _daemon(world, removal)
    return daemon is not None and daemon.uuid not in (None, removal.uuid)


def _to_wipe(world: World, removal: OsdRemoval) -> list[Device]:
    """The disks that still hold something of it; that with its data last, since its tags may be all
    that tells of the others. A replacement takes over the room of DB and WAL itself."""
    host = world.hosts.get(removal.host)
    disks = host.report.disks if removal.zap and host and host.report else ()
    kept = {"db", "wal"} if removal.replace else set()
    found = [disk for disk in disks if disk.roles_of(removal.uuid) - kept]
    return sorted(found, key=lambda disk: bool(disk.roles_of(removal.uuid) - {"db", "wal"}))


def _doubt(world: World, removal: OsdRemoval) -> str:
    """Why it is not known that nothing is left to wipe."""
    host = world.hosts.get(removal.host)
    if not removal.zap or host is None or host.report is None:
        return ""
    if not host.report.knows_disks:
        return host.report.disks_error or f"{host.name} has not yet read its disks"
    layout = layout_of(world, removal)
    for identity in filter(
        None, (layout.data, *(p.identity for p in (layout.db, layout.wal) if p))
    ):
        disk = host.report.device("", identity)
        if disk and any(content.kind == "unreadable" for content in disk.holds):
            return f"{disk.path} cannot be read. Pull it out, or set `zap` of this removal to false"
    return ""
