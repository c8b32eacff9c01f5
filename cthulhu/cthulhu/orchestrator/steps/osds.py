"""Creates OSDs on the disks that a drive group selects, one at a time per host."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any
from uuid import uuid4

from msgspec.structs import replace

from ..drives import Choice, Device, NewOsd, choose
from ..reports import is_among
from ..scheduler import matching
from ..snapshot import AppliedSpec, ClusterSnapshot, HostState
from ..specs import DriveGroupSpec
from .access import why_unavailable
from .packages import install
from .step import Finding, Finished, Step, Wait, on_host


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    for applied in snapshot.services:
        if not isinstance(applied.spec, DriveGroupSpec):
            continue
        if applied.service.deleting:
            yield Finished(applied.service)  # its OSDs stay: they hold data
        elif not applied.spec.unmanaged:
            for host in matching(applied.spec.placement, list(snapshot.hosts.values())):
                yield from _on(snapshot, applied, applied.spec, host)


def _on(
    snapshot: ClusterSnapshot, applied: AppliedSpec, group: DriveGroupSpec, host: HostState
) -> Iterator[Finding]:
    if why := why_unavailable(host):
        yield Wait(applied.name, why)
        return
    if not host.takes_daemons or not host.has_access(snapshot.fsid):
        return
    if missing := install(snapshot, host, "osd"):
        yield missing
        return
    divided = group.osds_per_device or group.db_slots or group.wal_slots
    assert host.report is not None
    if not divided and not any(each.available for each in host.report.devices()):
        return
    chosen = choice_on(snapshot, group, host).osds
    if chosen:
        yield create(snapshot, host, applied.name, chosen[0])


def choice_on(snapshot: ClusterSnapshot, group: DriveGroupSpec, host: HostState) -> Choice:
    """The OSDs that the group would create on this host now."""
    claims = [int(each) for each in group.osd_id_claims.get(host.name, ())]
    destroyed = [osd_id for osd_id in claims if (osd := snapshot.osd(osd_id)) and osd.destroyed]
    there = osds_of(snapshot, host, group.service_name())
    return choose(group, free_disks(snapshot, host, destroyed), osds=there, claims=destroyed)


def osds_of(snapshot: ClusterSnapshot, host: HostState, service: str) -> list[int]:
    return [
        int(d.id) for d in host.daemons(snapshot.fsid) if d.type == "osd" and d.service == service
    ]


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


def free_disks(
    snapshot: ClusterSnapshot, host: HostState, claimed: Sequence[int] = ()
) -> Sequence[Device]:
    """What drive groups may choose from: not the disks in `kept_empty`. While an OSD is being
    replaced, its old disk and all new ones are kept for it, unless the group has `claimed` its
    id."""
    removals = [r for r in snapshot.removals if r.host == host.name and r.osd_id not in claimed]
    waiting = [removal for removal in removals if removal.replace and not removal.new_disk]

    def is_free(disk: Device) -> bool:
        return not is_among(disk, host.desired.kept_empty) and not any(
            disk.path in (r.disk, r.new_disk)
            or (r.new_identity and disk.identity == r.new_identity)
            for r in removals
        )

    return [
        replace(disk, volumes=[each for each in disk.volumes if is_free(each)])
        for disk in disks_for(snapshot, host)
        if is_free(disk)
        and all(is_among(disk, r.known_disks) for r in waiting if disk.available or disk.free)
    ]


def create(
    snapshot: ClusterSnapshot,
    host: HostState,
    service: str,
    osd: NewOsd,
    replaces: str | None = None,
) -> Step:
    """The uuid lets a retry find the OSD that the first attempt started. `replaces` is the uuid
    of the destroyed OSD whose DB and WAL space is reused."""
    assert host.report is not None
    devices = [host.report.device(path) for path in (osd.data, osd.db, osd.wal) if path]
    what = f"osd.{osd.id}" if osd.id is not None else "an OSD"
    arguments: dict[str, Any] = {
        **osd.arguments(),
        "uuid": str(uuid4()),
        "identities": {each.path: each.identity for each in devices if each},
        **({"replaces": replaces} if replaces else {}),
        "service": service,
        "location": {**host.desired.location, "host": host.name},
    }
    return on_host(
        snapshot,
        host,
        "create_osd",
        arguments,
        f"Creating {what} on {host.name}:{osd.data}",
        key=f"osd {host.name} {osd.data}",
        about=what if osd.id is not None else service,
        resource="disk",
    )
