"""Disk operations other than OSD creation: zap, enclosure LEDs and rescan."""

from __future__ import annotations

import contextlib
import errno
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ..protocol.problems import AgentError, CommandError, invalid, refusal
from . import inventory, osd_ids, tools
from .host import Host
from .inputs import Device, Light, Switch, Text, Uuid
from .site import all_daemons
from .storage import devices, guard, scan, writes
from .storage.guard import Target

SCSI_HOSTS = Path("/sys/class/scsi_host")
PATTERNS = {"ident": ("locate", "locate_off"), "fault": ("failure", "normal")}
"""The `ledctl` patterns of each LED: on and off."""
Result = dict[str, Any]


def zap(
    host: Host,
    path: Device,
    uuid: Uuid | None = None,
    identity: Text | None = None,
    release: Switch | None = None,
) -> Result:
    """Wipe the OSDs on a device so that it can be reused. An empty device is not an error.

    With `uuid`, only that OSD's volumes are wiped. Without it, the device must hold nothing but
    OSDs of clusters that this host knows. `identity` is the device's identity in the report.
    With `release`, a person has given up its data without a signature, and it may hold only that.
    """
    if release and (uuid or identity is None):
        raise invalid("release", "needs the device's identity, and no uuid")
    settings, target = host.settings, Target(path, identity)
    with inventory.changing(host):
        if release:
            writes.release(settings, target)
        storage = scan.current(settings, path, identity)
        device = guard.resolve(storage, target)
        held = {each.osd.uuid: each.osd for each in device.contents if each.osd}
        if uuid is not None and held and uuid not in held and identity is None:
            raise guard.changed(f"{path} does not hold the OSD {uuid}, but {', '.join(held)}")
        if uuid is None:
            for osd in held.values():
                _require_gone(host, path, osd, confirmed=False)
        if uuid is None or not held:
            guard.admit(device, held)
        for each in held if uuid is None else {uuid} & held.keys():
            wipe_osd(host, each, storage.parts_of(each, device))
        writes.remove_group(settings, Target.of(device))
        require_wiped(scan.current(settings, path, identity).at(path), uuid)
    return {}


def require_wiped(device: devices.Device | None, uuid: str | None) -> None:
    """Raises AgentError if a new scan shows that OSD, or without `uuid` anything. `device` is None
    for a logical volume that has gone with its OSD."""
    for content in device.contents if device else ():
        if (
            uuid is None
            or content.kind == "unreadable"
            or (content.osd and content.osd.uuid == uuid)
        ):
            raise refusal(
                "not_effective",
                f"{content.path} was overwritten, but a new scan still finds this: {content.text}",
                "The disk may be dropping writes. Treat it as if it still held its data",
                errno.EIO,
            )


def wipe_osd(host: Host, uuid: str, parts: Sequence[devices.Device]) -> None:
    """Erase devices of an OSD that its cluster no longer has. Raises AgentError."""
    for part in parts[:1]:
        assert part.osd is not None
        _require_gone(host, part.path, part.osd, confirmed=True)
    writes.wipe(host.settings, uuid, parts)


def _require_gone(host: Host, path: str, osd: devices.OsdPart, confirmed: bool) -> None:
    """Raises AgentError unless the monitors confirm now that this OSD is gone. If the host does not
    know its cluster, the caller must have named the OSD (`confirmed`)."""
    for daemon in all_daemons(host):
        if daemon.options.get("uuid") == osd.uuid:
            raise refusal(
                "disk_in_use",
                f"{path} belongs to {daemon.name}, which is on this host",
                f"Remove {daemon.name} first",
                errno.EBUSY,
            )
    known = {conf.fsid for conf in host.confs() if conf.fsid}
    if osd.fsid not in known and not confirmed:
        raise refusal(
            "disk_has_osd",
            f"{path} holds {osd}, and this host does not know its cluster",
            f"If its data is not needed, try again with uuid {osd.uuid}",
            errno.EEXIST,
        )
    # The label of a DB or WAL does not name its cluster
    for fsid in sorted(known & {osd.fsid} if osd.fsid else known):
        try:
            with host.connect(fsid) as client:
                found = osd_ids.find(client, osd.uuid)
        except (AgentError, CommandError) as error:
            raise refusal(
                "disk_has_osd",
                f"{path} holds {osd}, and cluster {fsid} cannot be asked whether it is in use: "
                f"{error}",
                "Try again when its monitors respond. If that cluster no longer exists, remove its "
                f"ceph.conf from {host.places.etc} first",
                errno.EEXIST,
            ) from error
        if found is not None and "destroyed" not in found["state"]:
            raise refusal(
                "disk_has_osd",
                f"{path} holds {osd}, which is still in the OSD map",
                f"Remove osd.{found['osd']} first",
                errno.EEXIST,
            )


def close_mappings(host: Host, uuid: str) -> None:
    """Close a removed OSD's dm-crypt mappings, even if its disk is dead or pulled. The kernel
    refuses for a mapping in use; a later wipe reports what uses it."""
    for layout in inventory.known(host.settings).layouts:
        for path in layout.get("mappings", ()) if layout["uuid"] == uuid else ():
            with contextlib.suppress(AgentError):
                tools.run("cryptsetup", "close", path)


def light(host: Host, path: Device, light: Light, on: Switch) -> Result:
    """Switch a disk's `ident` or `fault` LED."""
    device = guard.find(host.settings, Target(path))
    pattern = PATTERNS[light][0 if on else 1]
    tools.run("ledctl", f"{pattern}={device.node}")  # of the package ledmon
    return {}


def rescan(host: Host) -> Result:
    """Make the kernel scan for new disks: `{"found": [path]}`."""
    with inventory.changing(host):
        before = {disk.path for disk in scan.current(host.settings).disks}
        for adapter in sorted(SCSI_HOSTS.glob("*/scan")):
            adapter.write_text("- - -")
        return {"found": sorted({disk.path for disk in scan.current(host.settings).disks} - before)}
