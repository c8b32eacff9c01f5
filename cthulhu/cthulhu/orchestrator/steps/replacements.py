"""Replaces a destroyed OSD: chooses the disk, and keeps the layout."""

from __future__ import annotations

from typing import Literal

import msgspec

from ...persistence.orchestrator import OsdRemoval
from ..drives import Device, NewOsd
from ..drives.disk import has_slot, room_of
from ..drives.fast import Fast
from ..drives.layout import FastPlace, OsdLayout
from ..drives.selecting import Selecting
from ..reports import is_among
from ..snapshot import ClusterSnapshot, HostState
from ..specs import DriveGroupSpec
from .osds import create, disks_for, osds_of
from .step import Finding, Wait


def layout_of(snapshot: ClusterSnapshot, removal: OsdRemoval) -> OsdLayout:
    """What the host had seen of the old OSD, else what its drive group asks for.

    If neither is known, the new OSD is encrypted. Removals of format 2 have stored nothing: theirs
    is encrypted if any OSD of the host is.
    """
    host, group = snapshot.hosts.get(removal.host), _group(snapshot, removal)
    seen = host.report.osd_layouts if host and host.report else ()
    found = next((each for each in seen if each.uuid == removal.uuid), None)
    if removal.layout:
        found = msgspec.convert(removal.layout, OsdLayout)
    if found is None and group is None:
        return OsdLayout(encrypted=removal.layout == {} or any(each.encrypted for each in seen))
    desired = OsdLayout.of(group) if group else OsdLayout()
    return msgspec.structs.replace(found, slots=found.slots or desired.slots) if found else desired


def old_disk(snapshot: ClusterSnapshot, removal: OsdRemoval) -> str:
    """The current path of the disk to pull. Empty if its former path is now another OSD's."""
    host = snapshot.hosts.get(removal.host)
    if host is None or host.report is None:
        return removal.disk
    report, identity = host.report, layout_of(snapshot, removal).data
    found = report.holder(removal.uuid, "block") or (identity and report.device("", identity))
    if found:
        return found.path
    there = report.device(removal.disk) if removal.disk else None
    return "" if there and not there.available and identity else removal.disk


def has_room(snapshot: ClusterSnapshot, removal: OsdRemoval, disk: Device) -> bool:
    """The disk is empty, or has a free slot beside other OSDs of this cluster."""
    slots = layout_of(snapshot, removal).slots or 1
    shared = all((part.fsid, part.role) == (snapshot.fsid, "block") for part in disk.osd_parts)
    return bool(disk.available or (slots > 1 and disk.free and shared and has_slot(disk, slots)))


def new_disks(snapshot: ClusterSnapshot, removal: OsdRemoval) -> list[Device]:
    """Candidates for the replacement: the chosen disk, or newly added ones."""
    host = snapshot.hosts.get(removal.host)
    if host is None or host.report is None or not host.online:
        return []
    if removal.new_disk:
        named = host.report.device(removal.new_disk, removal.new_identity)
        return [named] if named and has_room(snapshot, removal, named) else []
    group = _group(snapshot, removal)
    return [
        disk
        for disk in host.report.disks
        if has_room(snapshot, removal, disk)
        and not (group and Selecting(group, [disk], ()).is_only_for_fast_parts(disk))
        and (
            not is_among(disk, removal.known_disks)
            # An empty disk at the old path that Calamari did not wipe is a new one
            or (disk.path == removal.disk and not removal.zap and not disk.device_id)
        )
    ]


def replace_on(
    snapshot: ClusterSnapshot, removal: OsdRemoval, host: HostState, disk: Device
) -> Finding:
    """The step that creates the new OSD. The old DB and WAL go in that same step: until then the
    old disk can still be read, and no other OSD takes their room."""
    name, layout = f"osd.{removal.osd_id}", layout_of(snapshot, removal)
    places: dict[str, tuple[str | None, int | None]] = {"db": (None, None), "wal": (None, None)}
    for role in ("wal", "db"):
        if old := getattr(layout, role):
            place = _fast_place(snapshot, removal, host, disk, role, old)
            if place is None:
                why = f"{name} had its {role.upper()} on another disk"
                return Wait(name, f"{why}, and {host.name} has none with room for it")
            places[role] = place
    new = NewOsd(
        data=disk.path,
        db=places["db"][0],
        db_size=places["db"][1],
        wal=places["wal"][0],
        wal_size=places["wal"][1],
        slots=layout.slots or 1,
        id=removal.osd_id,
        encrypted=layout.encrypted,
        device_class=removal.device_class or None,
        method=layout.method,
    )
    return create(snapshot, host, removal.service, new, removal.uuid if new.db or new.wal else None)


def _fast_place(
    snapshot: ClusterSnapshot,
    removal: OsdRemoval,
    host: HostState,
    data: Device,
    role: Literal["db", "wal"],
    old: FastPlace,
) -> tuple[str, int | None] | None:
    """Path and size: where the old one is or was, else where the drive group would put it."""
    assert host.report is not None
    holder = host.report.holder(removal.uuid, role)
    if holder is not None and (old.identity or not _group(snapshot, removal)):
        return holder.path, old.size
    before = host.report.device("", old.identity) if old.identity else None
    if before is not None and (before.available or room_of(before) >= (old.size or float("inf"))):
        return before.path, old.size
    group = _group(snapshot, removal)
    if group is None:
        return None
    others = [each for each in disks_for(snapshot, host) if each.path != data.path]
    fast = Fast(Selecting(group, others, osds_of(snapshot, host, removal.service)), role, 1)
    path = fast.take() if fast.left else None
    return (path, old.size or fast.size) if path else None


def _group(snapshot: ClusterSnapshot, removal: OsdRemoval) -> DriveGroupSpec | None:
    desired = snapshot.service(removal.service)
    return desired.spec if desired and isinstance(desired.spec, DriveGroupSpec) else None
