"""Assigns a host's free disks: first to the OSDs that are being replaced, then to drive groups."""

from __future__ import annotations

from collections.abc import Collection

import msgspec
from msgspec.structs import replace

from calamari_api.risks import DATA_LOST

from ...persistence.orchestrator import OsdRemoval
from ..drives import Device
from ..drives.disk import has_slot, is_local
from ..drives.layout import OsdLayout
from ..drives.selecting import Selecting
from ..reports import HostReport, is_among
from ..scheduler import matching
from ..snapshot import ClusterSnapshot, HostState
from ..specs import DriveGroupSpec

BOOT_PREFIX = len("boot-") + 36
"""The identity of a disk without a serial number begins with the uuid of the host's boot."""


def osds_of(snapshot: ClusterSnapshot, host: HostState, service: str) -> set[int]:
    """The service's OSDs on the host. One that is being replaced counts even without a daemon."""
    daemons = host.daemons(snapshot.fsid)
    return {int(d.id) for d in daemons if d.type == "osd" and d.service == service} | {
        removal.osd_id
        for removal in snapshot.removals
        if removal.replace and (removal.host, removal.service) == (host.name, service)
    }


def service_on(snapshot: ClusterSnapshot, disk: Device | None, uuid: str) -> str:
    """The service of an OSD that Calamari did not create: cephadm has noted it on the disk."""
    volumes = [lv for lv in (disk.lvs or () if disk else ()) if lv.get("osd_fsid") == uuid]
    names = (f"osd.{lv.get('osdspec_affinity')}" for lv in volumes)
    return next(filter(snapshot.service, names), "osd")


def group_of(snapshot: ClusterSnapshot, removal: OsdRemoval) -> DriveGroupSpec | None:
    applied = snapshot.service(removal.service)
    return applied.spec if applied and isinstance(applied.spec, DriveGroupSpec) else None


def layout_of(snapshot: ClusterSnapshot, removal: OsdRemoval) -> OsdLayout:
    """What the host had seen of the old OSD, else what its drive group asks for.

    If the host has never seen the old OSD, the new one is encrypted, because its drive group may
    have changed. Only a group of raw OSDs, which cannot be encrypted, is followed then. Removals of
    format 2 have stored nothing: without a group, theirs is encrypted if any OSD of the host is.
    """
    host, group = snapshot.hosts.get(removal.host), group_of(snapshot, removal)
    seen = host.report.osd_layouts if host and host.report else ()
    found = next((each for each in seen if each.uuid == removal.uuid), None)
    if removal.layout:
        found = msgspec.convert(removal.layout, OsdLayout)
    desired = OsdLayout.of(group) if group else OsdLayout()
    if found:
        return replace(found, slots=found.slots or desired.slots)
    if removal.layout == {} and desired.method != "raw":
        return replace(desired, encrypted=True)
    return desired if group else OsdLayout(encrypted=any(each.encrypted for each in seen))


def disks_for(snapshot: ClusterSnapshot, host: HostState) -> list[Device]:
    """The host's disks as this cluster sees them. OSD ids are reused, also across clusters, so
    any other OSD is anonymous, and another cluster's disk has no free space."""
    assert host.report is not None
    uuids = {d.id: d.uuid for d in host.daemons(snapshot.fsid) if d.type == "osd"}

    def is_own(fsid: str | None, number: object, uuid: str | None) -> bool:
        return fsid in (None, snapshot.fsid) and uuids.get(str(number)) in (None, uuid)

    def seen(disk: Device) -> Device:
        osd = disk.osd
        lvs = [
            lv if is_own(lv.get("cluster_fsid"), lv.get("osd_id"), lv.get("osd_fsid")) else {}
            for lv in disk.lvs or ()
        ]
        is_foreign = any(part.fsid not in ("", snapshot.fsid) for part in disk.osd_parts)
        return replace(
            disk,
            lvs=lvs,
            osd=osd if osd and is_own(osd.fsid, osd.id, osd.uuid) else None,
            free=0 if is_foreign else disk.free,
            volumes=[seen(each) for each in disk.volumes],
        )

    return [seen(disk) for disk in host.report.disks]


def why_not_released(host: str, disk: Device) -> str:
    """Return the sentences for a disk that `needs_release`."""
    return (
        f"{disk.path} on {host} is not blank. If its data is not needed, run"
        f" `calamari disk zap {host} {disk.path} --accept-risk {DATA_LOST}`"
    )


def as_if_released(host: HostState) -> HostState:
    """Return the host with those of its disks blank that need a release."""
    assert host.report is not None

    def blank(disk: Device) -> Device:
        if disk.needs_release:
            return replace(disk, available=len(disk.rejected_reasons) == 1, free=None, holds=[])
        return replace(disk, volumes=[blank(each) for each in disk.volumes])

    report = replace(host.report, disks=tuple(map(blank, host.report.disks)))
    return HostState(host.desired, report, host.online)


def has_room(snapshot: ClusterSnapshot, removal: OsdRemoval, disk: Device) -> bool:
    """The disk is empty, or has a free slot beside other OSDs of this cluster."""
    slots = layout_of(snapshot, removal).slots or 1
    shared = all((part.fsid, part.role) == (snapshot.fsid, "block") for part in disk.osd_parts)
    return bool(disk.available or (slots > 1 and disk.free and shared and has_slot(disk, slots)))


def new_disks(snapshot: ClusterSnapshot, removal: OsdRemoval) -> list[Device]:
    """Candidates for the replacement: the chosen disk, else newly added ones, else a spare."""
    host = snapshot.hosts.get(removal.host)
    if host is None or host.report is None or not host.online:
        return []
    if removal.new_disk:
        named = host.report.device(removal.new_disk, removal.new_identity)
        return [named] if named and has_room(snapshot, removal, named) else []
    group, old = group_of(snapshot, removal), layout_of(snapshot, removal).data
    added = [
        disk
        for disk in host.report.disks
        if has_room(snapshot, removal, disk)
        and is_local(disk)
        and not (old and disk.identity == old)
        and not any(_is_chosen(other, disk) for other in _removals_on(snapshot, host))
        and not (group and Selecting(group, [disk], ()).is_only_for_fast_parts(disk))
        and (
            not is_among(disk, removal.known_disks)
            # An empty disk at the old path that Calamari did not wipe is a new one
            or (disk.path == removal.disk and not removal.zap and not disk.device_id)
        )
    ]
    return added or _spares(snapshot, host, removal)[:1]


def _spares(snapshot: ClusterSnapshot, host: HostState, removal: OsdRemoval) -> list[Device]:
    """The disks that the OSD's service would take next if it had no limit.

    None for a removal of format 2, which does not know its old disk once that is wiped.
    """
    assert host.report is not None
    applied, group = snapshot.service(removal.service), group_of(snapshot, removal)
    if not (applied and applied.is_managed and group and matching(group.placement, [host])):
        return []
    if not removal.replace or removal.layout is None or not host.takes_daemons:
        return []
    disks = _unreserved(snapshot, host, _removals_on(snapshot, host), {})
    selecting = Selecting(group, disks, osds_of(snapshot, host, removal.service))
    fitting = {disk.path for disk in selecting.disks if selecting.fits_data(disk)}
    found = {each.path: each for disk in disks for each in (disk, *disk.volumes)}
    return [found[path] for path in sorted(fitting) if has_room(snapshot, removal, found[path])]


def free_disks(
    snapshot: ClusterSnapshot, host: HostState, claimed: Collection[int] = ()
) -> list[Device]:
    """The disks as drive groups see them. While an OSD is being replaced, all new disks and the
    spares of its service are reserved for it, unless the group has `claimed` its id."""
    assert host.report is not None
    removals = [each for each in _removals_on(snapshot, host) if each.osd_id not in claimed]
    reserved = {}
    for removal in (each for each in removals if each.replace and not each.new_disk):
        added = [disk for disk in host.report.disks if not is_among(disk, removal.known_disks)]
        for disk in (*added, *_spares(snapshot, host, removal)):
            if disk.available or disk.free:
                reserved[disk.path] = f"reserved for the replacement of osd.{removal.osd_id}"
    return _unreserved(snapshot, host, removals, reserved)


def _unreserved(
    snapshot: ClusterSnapshot, host: HostState, removals: list[OsdRemoval], more: dict[str, str]
) -> list[Device]:
    """Disks that are `kept_empty`, that belong to a removal, or that have a reason in `more` are
    shown as full. They stay in the list, so that their OSDs count."""
    report = host.report
    assert report is not None
    layouts = [(removal, layout_of(snapshot, removal).data) for removal in removals]

    def why_reserved(disk: Device) -> str | None:
        for removal, old in layouts:
            if _is_chosen(removal, disk):
                return f"reserved for the replacement of osd.{removal.osd_id}"
            if _may_be_old(report, removal, old, disk):
                return f"reserved during the removal of osd.{removal.osd_id}"
        return "kept empty" if is_among(disk, host.desired.kept_empty) else more.get(disk.path)

    def seen(disk: Device, above: str | None = None) -> Device:
        why = above or why_reserved(disk)
        if why and (disk.available or disk.free != 0):
            disk = replace(disk, available=False, free=0, rejected_reasons=[why])
        return replace(disk, volumes=[seen(each, why) for each in disk.volumes])

    return [seen(disk) for disk in disks_for(snapshot, host)]


def _removals_on(snapshot: ClusterSnapshot, host: HostState) -> list[OsdRemoval]:
    return [removal for removal in snapshot.removals if removal.host == host.name]


def _is_chosen(removal: OsdRemoval, disk: Device) -> bool:
    if removal.new_identity:
        return disk.identity == removal.new_identity
    return disk.path == removal.new_disk


def _may_be_old(report: HostReport, removal: OsdRemoval, identity: str, disk: Device) -> bool:
    """Whether the OSD was on this disk, which may have been wiped and renamed since. `identity` is
    that of its disk, if known. Without a serial number, it says nothing after a reboot."""
    if not identity:
        return disk.path == removal.disk
    is_unproven = identity.startswith("boot-") and disk.identity.startswith("boot-")
    if is_unproven and identity[:BOOT_PREFIX] != disk.identity[:BOOT_PREFIX]:
        holder = report.holder(removal.uuid, "block")
        return disk.path == holder.path if holder else is_among(disk, removal.known_disks)
    return disk.identity == identity
