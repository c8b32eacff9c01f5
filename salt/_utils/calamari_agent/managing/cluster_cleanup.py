"""Remove what a deleted cluster has left on a host."""

from __future__ import annotations

from typing import Any

from . import access, files, inventory
from .host import Host
from .inputs import Switch, Uuid
from .storage import scan, writes


def erase(host: Host, fsid: Uuid, disks: Switch | None = None) -> dict[str, Any]:
    """Remove its data, logs and keyrings; with `disks`, also wipe its OSDs and nothing else."""
    access.require_no_daemons(host, fsid, include_packaged=bool(disks))
    if disks:
        with inventory.changing(host):
            storage = scan.current(host.settings)
            osds = [each.osd for each in storage.devices if each.osd and each.allowed]
            for uuid in sorted({osd.uuid for osd in osds if osd.fsid == fsid}):
                writes.wipe(host.settings, uuid, storage.parts_of(uuid))
    places = host.places
    for place in (places.lib, places.log, places.run, places.home / "daemons"):
        files.remove(place / fsid)
    _remove_traces_of_ceph_volume(host, fsid)
    return access.leave(host, fsid)


def _remove_traces_of_ceph_volume(host: Host, fsid: str) -> None:
    """Only for a ceph.conf that we wrote: ceph-volume names its files after it for any cluster."""
    confs = host.confs()
    for conf in confs:
        if conf.fsid == fsid and access.is_ours(host, fsid, conf.path):
            name = conf.path.stem
            files.remove(host.places.lib / "bootstrap-osd" / f"{name}.keyring")
            logs = list(host.places.log.glob(f"{name}-osd.*.log*"))
            if len(confs) == 1:
                logs += host.places.log.glob("ceph-volume.log*")
                files.remove(host.places.home / "prepared")
            for log in logs:
                files.remove(log)
