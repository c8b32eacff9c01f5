"""Recreates a destroyed OSD on its new disk, with the layout that it had."""

from __future__ import annotations

from typing import Literal

from ...persistence.orchestrator import OsdRemoval
from ..drives import Device, NewOsd
from ..drives.disk import room_of
from ..drives.fast import Fast
from ..drives.layout import FastPlace
from ..drives.selecting import Selecting
from ..snapshot import ClusterSnapshot, HostState
from .osd_disks import disks_for, group_of, layout_of, osds_of
from .osds import create
from .step import Finding, Wait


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
    if holder is not None and (old.identity or not group_of(snapshot, removal)):
        return holder.path, old.size
    before = host.report.device("", old.identity) if old.identity else None
    if before is not None and (before.available or room_of(before) >= (old.size or float("inf"))):
        return before.path, old.size
    group = group_of(snapshot, removal)
    if group is None:
        return None
    others = [each for each in disks_for(snapshot, host) if each.path != data.path]
    fast = Fast(Selecting(group, others, osds_of(snapshot, host, removal.service)), role, 1)
    path = fast.take() if fast.left else None
    return (path, old.size or fast.size) if path else None
