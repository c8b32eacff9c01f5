"""Create and activate OSDs.

    absent ──`osd new`──► has an id ──format──► prepared ──start──► running

The caller's uuid is in the OSD map and on the disk, so each step can see whether it is done. A
failure rolls back the earlier steps. An OSD that has ever run is left alone: it may hold data.
"""

from __future__ import annotations

import errno
from typing import Any

from ..protocol.problems import AgentError, CommandError, invalid, refusal
from . import inventory, lifecycle, osd_ids, osd_prepare
from .host import Host
from .inputs import Count, Device, Ident, Object, OsdId, Switch, Text, Uuid
from .lvm import VolumeSpec
from .osd_ids import Order
from .site import Daemon, Site
from .storage import scan
from .storage.guard import Target

Result = dict[str, Any]


def create_osd(
    host: Host,
    fsid: Uuid,
    uuid: Uuid,
    data: Device,
    service: Text,
    id: OsdId | None = None,
    db: Device | None = None,
    wal: Device | None = None,
    db_size: Count | None = None,
    wal_size: Count | None = None,
    device_class: Ident | None = None,
    encrypted: Switch | None = None,
    method: Text | None = None,
    slots: Count | None = None,
    location: Object | None = None,
    start: Switch | None = None,
    identities: Object | None = None,
    replaces: Uuid | None = None,
) -> Result:
    """Create an OSD on a disk and start it: `{"id"}`. Sizes are in bytes.

    The same `uuid` returns the same OSD. `id` is that of a destroyed OSD to replace, and `replaces`
    its uuid: its DB and WAL are wiped to make room. `identities` maps device paths to their
    identities in the report.
    """
    known = identities or {}
    places = {
        role: VolumeSpec(Target(path, known.get(path)), size, shares or 1)
        for role, path, size, shares in (
            ("block", data, None, slots),
            ("db", db, db_size, 1),
            ("wal", wal, wal_size, 1),
        )
        if path is not None
    }
    needs_lvm = bool(db or wal or encrypted or (slots or 1) > 1)
    method = method or ("lvm" if needs_lvm else "raw")
    if method not in ("raw", "lvm") or (method == "raw" and needs_lvm):
        raise invalid("method", "must be raw or lvm, and lvm with db, wal, encrypted or slots")
    lifecycle.require_program(Site(host, Daemon(fsid, "osd", "0")))
    with inventory.changing(host), host.connect(fsid) as client:
        order = Order(host, client, fsid, uuid, id, device_class)
        number = osd_prepare.prepare(order, places, method, bool(encrypted), replaces)
        if start is not False:
            site = _site(order, number, service, method, location)
            try:
                with host.lock(site.daemon.unit):
                    lifecycle.deploy(site)
            except (AgentError, CommandError) as error:
                if not lifecycle.is_still_starting(error) and osd_ids.is_new(client, uuid):
                    host.units.stop(site.daemon.unit)
                    lifecycle.clear(site)
                    osd_prepare.roll_back(order)
                raise
    return {"id": number}


def activate(
    host: Host, fsid: Uuid, uuid: Uuid, service: Text, location: Object | None = None
) -> Result:
    """Start an OSD on a local disk, prepared here or moved from another host: `{"id"}`."""
    with host.lock("disks"), host.connect(fsid) as client:
        order = Order(host, client, fsid, uuid)
        found = osd_ids.find(client, uuid)
        if found is None:
            raise refusal(
                "unknown_osd",
                f"Cluster {fsid} has no OSD with the uuid {uuid}",
                "It was purged, or belongs to another cluster: wipe its disk (zap) to use it again",
                errno.ENOENT,
            )
        parts = scan.current(host.settings).parts_of(uuid)
        tagged = any(part.volume and "ceph.osd_fsid" in part.volume.tags for part in parts)
        method = "lvm" if tagged else "raw"
        site = _site(order, int(found["osd"]), service, method, location)
        with host.lock(site.daemon.unit):
            lifecycle.deploy(site)
    return {"id": int(found["osd"])}


def _site(order: Order, number: int, service: str, method: str, location: Object | None) -> Site:
    options = {"uuid": order.uuid, "method": method, "location": dict(location or {})}
    daemon = Daemon(order.fsid, "osd", str(number), service, "", options)
    return Site(order.host, daemon, order.client)
