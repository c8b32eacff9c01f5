"""What is left on a host of a cluster that has ended."""

from __future__ import annotations

from typing import Any

from . import access, disk_care, files, inventory
from .host import Host
from .inputs import Switch, Uuid


def erase(host: Host, fsid: Uuid, disks: Switch | None = None) -> dict[str, Any]:
    """Its data, logs and keys; with `disks`, also those that hold OSDs of it and of no other cluster."""
    access.require_no_daemons(host, fsid)
    if disks:
        inventory.refresh(host.settings)
        for device in inventory.known(host.settings).devices:
            owners = {volume.get("cluster_fsid") for volume in device.get("lvs") or ()}
            if (owners or {(device["osd"] or {}).get("fsid")}) == {fsid}:
                disk_care.zap(host, device["path"])
    for place in (host.places.lib, host.places.log, host.places.run, host.places.home / "daemons"):
        files.remove(place / fsid)
    return access.leave(host, fsid)
