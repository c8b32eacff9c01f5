"""What is left on a host of a cluster that has ended."""

from __future__ import annotations

import errno
from typing import Any

from . import access, files, inventory, packaged
from .host import Host
from .inputs import Switch, Uuid
from .refusals import refusal
from .storage import scan, writes


def erase(host: Host, fsid: Uuid, disks: Switch | None = None) -> dict[str, Any]:
    """Its data, logs and keys; with `disks`, also its OSDs. All else on their disks stays."""
    access.require_no_daemons(host, fsid)
    if disks:
        if left := [daemon.name for daemon, _ in packaged.daemons(host, fsid)]:
            raise refusal(
                "daemons_left",
                f"{host.settings.hostname} still has {', '.join(left)} of cluster {fsid} in Ceph's own units",
                "Remove these daemons first",
                errno.EBUSY,
            )
        with inventory.changing(host):
            storage = scan.look(host.settings)
            osds = [each.osd for each in storage.devices if each.osd and each.allowed]
            for uuid in sorted({osd.uuid for osd in osds if osd.fsid == fsid}):
                writes.wipe(host.settings, uuid, storage.parts_of(uuid))
    places = host.places
    for place in (places.lib, places.log, places.run, places.home / "daemons"):
        files.remove(place / fsid)
    _remove_traces_of_ceph_volume(host, fsid)
    return access.leave(host, fsid)


def _remove_traces_of_ceph_volume(host: Host, fsid: str) -> None:
    """It names its files after the ceph.conf, and so would those of a cluster that we did not create."""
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
