"""Finding and wiping disks, and switching their lights."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from calamari_api.inputs import UNSET, Unset
from calamari_api.resources.disk import DiskContent, DiskRow, Light
from calamari_api.risks import DATA_LOST, Override, Risk

from ...cluster.sync_objects import SyncType
from ...errors import Conflict, Invalid
from ...requests.caller import Caller
from ...risk_check import require_accepted
from ..drives.devices import Content, Device, OsdPart
from ..drives.disk import id_of as id_of
from ..drives.disk import meant_by, size_of
from ..engine import Engine
from ..reports import is_among
from ..snapshot import HostState
from ..steps.step import on_host
from .lookup import require_online


class OsdMaps:
    """The OSDs of all clusters: a disk may hold one of any."""

    def __init__(self, engine: Engine) -> None:
        self.clusters: dict[str, set[str] | None] = {}
        for cluster in engine.monitors.all():
            held = cluster.view.sync_objects.peek(SyncType.OSD_MAP)
            uuids = {osd.uuid for osd in held.data.osds if not osd.destroyed} if held else None
            self.clusters[cluster.fsid] = uuids

    def have(self, part: OsdPart) -> bool | None:
        """Whether its cluster still has this OSD; None: that cluster's map is not known."""
        if any(part.uuid in (uuids or ()) for uuids in self.clusters.values()):
            return True
        return None if self.clusters.get(part.fsid) is None else False


def row_of(host: str, disk: Device, kept_empty: Sequence[str], maps: OsdMaps) -> DiskRow:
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


def disk_of(host: HostState, path: str, identity: str | Unset = UNSET) -> Device:
    """`identity` is the one that the caller last saw at `path`. Raises Invalid, Conflict."""
    found = host.report.device(path) if host.report else None
    if found is None and host.report and (meant := meant_by(path, host.report.devices())):
        paths = " or ".join(disk.path for disk in meant)
        raise Invalid(f"{path} is ambiguous on {host.name}: it can mean {paths}", field="disk")
    if found is None:
        known = ", ".join(disk.path for disk in (host.report.disks if host.report else ()))
        raise Invalid(f"{host.name} has no disk {path}; it has {known or 'none'}", field="disk")
    if identity not in (UNSET, found.identity):
        raise Conflict(
            f"{path} on {host.name} is {found.identity} now, not {identity}: list its disks again",
            field="identity",
        )
    return found


def wipe(
    engine: Engine,
    fsid: str,
    host: HostState,
    disk: Device,
    uuid: str | None,
    caller: Caller,
    override: Override,
) -> str:
    """Wipe the OSDs on a disk, or the one with `uuid`; returns the request. Data without a
    signature is a risk, and the host refuses to wipe anything else. Raises Invalid, Conflict."""
    require_online(host)
    parts = [part for part in disk.osd_parts if uuid in (None, part.uuid)]
    if uuid is not None and not parts:
        raise Invalid(f"{disk.path} on {host.name} holds no part of the OSD {uuid}", field="uuid")
    # The host asks the monitors too, but only those of clusters that it has a keyring for
    maps = OsdMaps(engine)
    for part in parts:
        if maps.have(part) or (maps.have(part) is None and part.fsid in maps.clusters):
            name = f"osd.{part.id}" if part.id is not None else f"the OSD {part.uuid}"
            whose = "" if part.fsid in ("", fsid) else f" of cluster {part.fsid}"
            raise Conflict(f"{disk.path} holds {name}{whose}: remove that OSD first", field="disk")
    given: dict[str, Any] = {"identity": disk.identity, **({"uuid": uuid} if uuid else {})}
    if disk.needs_release:
        detail = (
            f"{disk.path} on {host.name} holds data without a signature, as plain dm-crypt or a"
            " database would write it. That data would be lost"
        )
        require_accepted(override, [Risk.of(DATA_LOST, detail, [disk.identity])])
        given["release"] = True
    return _submit(engine, fsid, host, disk.path, "zap", given, "Wiping", caller)


def light(
    engine: Engine, fsid: str, host: HostState, path: str, switch: Light, caller: Caller
) -> str:
    """Returns the request. Raises Conflict."""
    require_online(host)
    return _submit(
        engine, fsid, host, path, "light", switch.given(), "Switching a light of", caller
    )


def _submit(
    engine: Engine,
    fsid: str,
    host: HostState,
    path: str,
    function: str,
    given: dict[str, Any],
    verb: str,
    caller: Caller,
) -> str:
    headline, about = f"{verb} {path} on {host.name}", id_of(host.name, path)
    snapshot, given = engine.snapshot(fsid), {"path": path, **given}
    step = on_host(snapshot, host, function, given, headline, key="", about=about, resource="disk")
    return engine.requests.submit(fsid, step.plan, caller)
