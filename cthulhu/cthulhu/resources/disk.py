"""Disks of the hosts that Calamari manages: what they are, and what they hold."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.inputs import UNSET
from calamari_api.resources.disk import DiskContent, DiskRow, DiskUpdate, Light, MakeOsd, Zap
from cthulhu.errors import CommandNotValid, MethodNotAllowed, NotFound
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions import disks, osds
from cthulhu.orchestrator.actions.disks import OsdMaps, id_of
from cthulhu.orchestrator.drives import Device, NewOsd
from cthulhu.orchestrator.drives.devices import Content
from cthulhu.orchestrator.drives.disk import size_of
from cthulhu.orchestrator.reports import identity_of, is_among
from cthulhu.orchestrator.snapshot import ClusterSnapshot, HostState
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.ctl_commands import CtlResource


class DiskResource(CtlResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[DiskRow]:
        if fsid is not None:
            hosts = manager.orchestrator.snapshot(fsid).hosts.values()
            reports = [(host.name, host.report, host.desired.kept_empty) for host in hosts]
        else:
            added = {host.minion_id: host for host in manager.hosts.all()}
            reports = [
                (host.name, report, host.kept_empty)
                if (host := added.get(minion_id))
                else (report.hostname, report, [])
                for minion_id, report in sorted(manager.hosts.reports().items())
            ]
        maps = OsdMaps(manager.orchestrator)
        return [
            _row(name, disk, kept, maps)
            for name, report, kept in reports
            for disk in (report.disks if report else ())
        ]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> DiskRow:
        host, disk = _find(manager.orchestrator.snapshot(fsid or ""), identifier)
        return _row(host.name, disk, host.desired.kept_empty, OsdMaps(manager.orchestrator))

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: DiskUpdate,
        caller: Caller,
    ) -> Result:
        host, disk = _find(manager.orchestrator.snapshot(fsid or ""), identifier)
        if attributes.kept_empty is not UNSET:
            others = {each for each in host.desired.kept_empty if not is_among(disk, [each])}
            own = [identity_of(disk)] if attributes.kept_empty else []
            host.desired.kept_empty = sorted({*others, *own})
            manager.orchestrator.desired.save_host(host.desired)
        return Result(200, self.get(manager, fsid, identifier))

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: MakeOsd | Zap | Light | None,
        caller: Caller,
    ) -> Result:
        if fsid is None:
            raise MethodNotAllowed("Disks belong to the hosts of a cluster")
        engine = manager.orchestrator
        host, disk = _find(engine.snapshot(fsid), identifier)
        seen = arguments.identity if isinstance(arguments, MakeOsd | Zap) else UNSET
        disks.disk_of(host, disk.path, seen)
        match arguments:
            case MakeOsd(device_class=kind, encrypted=encrypted):
                new = NewOsd(data=disk.path, device_class=kind or None, encrypted=encrypted)
                request = osds.create_osd(engine, fsid, host.name, new, "osd", caller)
            case Zap(uuid=uuid):
                request = disks.wipe(engine, fsid, host, disk, uuid or None, caller)
            case Light():
                request = disks.light(engine, fsid, host, disk.path, arguments, caller)
            case None:
                raise CommandNotValid(f"{command} not valid on {identifier}")
        return Result.accepted(request)


def _find(snapshot: ClusterSnapshot, identifier: str) -> tuple[HostState, Device]:
    """Find a disk by any of its names."""
    name, _, device = identifier.partition(":")
    host = snapshot.hosts.get(name)
    if host and host.report and (disk := host.report.device(device.replace("!", "/"))):
        return host, disk
    raise NotFound.of("disk", identifier)


def _row(host: str, disk: Device, kept_empty: Sequence[str], maps: OsdMaps) -> DiskRow:
    facts = disk.sys_api
    return DiskRow(
        id=id_of(host, disk.path),
        host=host,
        path=disk.path,
        device_id=disk.device_id or "",
        vendor=str(facts.get("vendor") or "").strip(),
        model=str(facts.get("model") or "").strip(),
        type=disk.human_readable_type,
        size=int(size_of(disk) or 0),
        available=bool(disk.available),
        rejected_reasons=disk.rejected_reasons,
        osd=disk.osd.id if disk.osd else None,
        cluster=disk.osd.fsid if disk.osd else None,
        kept_empty=is_among(disk, kept_empty),
        identity=disk.identity,
        names=disk.names,
        holds=[_content(each, maps) for each in disk.holds],
    )


def _content(content: Content, maps: OsdMaps) -> DiskContent:
    osd = content.osd
    whose = (
        (osd.id, osd.uuid, osd.fsid or None, osd.role, osd.encrypted, maps.have(osd)) if osd else ()
    )
    return DiskContent(content.kind, content.path, content.text, *whose)


RESOURCE = DiskResource()
