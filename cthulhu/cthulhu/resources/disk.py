"""Disks of the hosts that Calamari manages: what they are, and what they hold."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.inputs import UNSET
from calamari_api.resources.disk import DiskRow, DiskUpdate, Light, MakeOsd, Zap
from cthulhu.errors import CommandNotValid, MethodNotAllowed, NotFound
from cthulhu.foreign_orchestrator.disks import ForeignDisks
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions import disks, osds
from cthulhu.orchestrator.actions.disks import OsdMaps
from cthulhu.orchestrator.drives import Device, NewOsd
from cthulhu.orchestrator.reports import identity_of, is_among
from cthulhu.orchestrator.snapshot import ClusterSnapshot, HostState
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.ctl_commands import CtlResource
from cthulhu.resources.shared.dispatch import or_foreign


@or_foreign(ForeignDisks)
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
                request = disks.wipe(
                    engine, fsid, host, disk, uuid or None, caller, arguments.override
                )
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
    row = disks.row_of(host, disk, kept_empty, maps)
    row.commands = ["make_osd" if disk.available else "zap", "light", "update"]
    return row


RESOURCE = DiskResource()
