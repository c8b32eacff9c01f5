"""Creates OSDs on the disks that a drive group selects, one at a time per host."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any
from uuid import uuid4

from ..drives import Choice, NewOsd, choose
from ..drives.disk import id_of
from ..scheduler import matching
from ..snapshot import AppliedSpec, ClusterSnapshot, HostState
from ..specs import DriveGroupSpec
from .access import why_unavailable
from .osd_disks import as_if_released, free_disks, osds_of, why_not_released
from .packages import install
from .step import Finding, Finished, Step, Wait, on_host


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    for applied in snapshot.services:
        if not isinstance(applied.spec, DriveGroupSpec):
            continue
        if applied.service.deleting:
            yield Finished(applied.service)  # its OSDs stay: they hold data
        elif not applied.spec.unmanaged:
            for host in hosts_of(snapshot, applied.spec):
                yield from _on(snapshot, applied, applied.spec, host)


def hosts_of(snapshot: ClusterSnapshot, group: DriveGroupSpec) -> list[HostState]:
    """The hosts of the placement. With `count`: all that have OSDs of the group, and as many more
    with a disk for it as are missing."""
    hosts, count = matching(group.placement, list(snapshot.hosts.values())), group.placement.count
    if count is None:
        return hosts
    # An OSD that is being created is in no report yet
    chosen = {
        host.name
        for host in hosts
        if osds_of(snapshot, host, group.service_name()) or snapshot.has_step(f"osd {host.name} ")
    }
    for host in hosts:
        if len(chosen) < count and host.takes_daemons and choice_on(snapshot, group, host).osds:
            chosen.add(host.name)
    return [host for host in hosts if host.name in chosen]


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
    has_room = divided or any(each.available for each in host.report.devices())
    if has_room and (chosen := choice_on(snapshot, group, host).osds):
        yield create(snapshot, host, applied.name, chosen[0])
    elif used := [disk for disk in host.report.devices() if disk.needs_release]:
        wanted = choice_on(snapshot, group, as_if_released(host)).osds
        paths = {path for osd in wanted for path in (osd.data, osd.db, osd.wal)}
        for disk in (each for each in used if each.path in paths):
            keep = f"calamari disk update {id_of(host.name, disk.path)} --kept-empty"
            why = f"{why_not_released(host.name, disk)}. Otherwise run `{keep}`"
            yield Wait(applied.name, why, needs_person=True)


def choice_on(snapshot: ClusterSnapshot, group: DriveGroupSpec, host: HostState) -> Choice:
    """The OSDs that the group would create on this host now."""
    claims = [int(each) for each in group.osd_id_claims.get(host.name, ())]
    destroyed = [osd_id for osd_id in claims if (osd := snapshot.osd(osd_id)) and osd.destroyed]
    there = osds_of(snapshot, host, group.service_name()) - set(destroyed)
    return choose(group, free_disks(snapshot, host, destroyed), osds=there, claims=destroyed)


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
