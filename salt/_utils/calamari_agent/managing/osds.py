"""OSDs out of disks.

    nothing ──`osd new`──► has a number ──the disk is formatted──► prepared ──it is started──► runs

The caller's uuid is in the cluster's map and on the disk, so each step sees whether it has been taken.
What fails takes back the steps before it. An OSD that has ever run is left alone: it may hold data.
"""

from __future__ import annotations

import errno
from typing import Any

from ..problems import AgentError, CommandError
from . import inventory, life, osd_ids, preparing
from .host import Host
from .inputs import Count, Device, Ident, Object, OsdId, Switch, Text, Uuid
from .lvm import Place
from .osd_ids import Order
from .refusals import invalid, refusal
from .site import Daemon, Site
from .storage import scan
from .storage.guard import Target

Made = dict[str, Any]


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
) -> Made:
    """Make an OSD out of a disk, and start it: `{"id"}`. Sizes are in bytes.

    The same `uuid` again answers the same OSD. `id` is that of a destroyed OSD, which it replaces;
    `replaces` is that one's uuid, whose DB and WAL make room. `identities` has, by path, those that the
    devices had in the report.
    """
    known = identities or {}
    places = {
        role: Place(Target(path, known.get(path)), size, shares or 1)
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
        raise invalid("method", "must be lvm for more than one plain disk, else raw or lvm")
    life.require_program(Site(host, Daemon(fsid, "osd", "0")))
    with inventory.changing(host), host.connect(fsid) as client:
        order = Order(host, client, fsid, uuid, id, device_class)
        number = preparing.prepare(order, places, method, bool(encrypted), replaces)
        if start is not False:
            site = _site(order, number, service, method, location)
            try:
                with host.alone(site.daemon.unit):
                    life.establish(site)
            except (AgentError, CommandError) as error:
                if not life.is_still_starting(error) and osd_ids.is_new(client, uuid):
                    host.units.stop(site.daemon.unit)
                    life.clear(site)
                    preparing.take_back(order)
                raise
    return {"id": number}


def activate(
    host: Host, fsid: Uuid, uuid: Uuid, service: Text, location: Object | None = None
) -> Made:
    """Start the OSD that a disk of this host holds, prepared here or brought from elsewhere: `{"id"}`."""
    with host.alone("disks"), host.connect(fsid) as client:
        order = Order(host, client, fsid, uuid)
        found = osd_ids.find(client, uuid)
        if found is None:
            raise refusal(
                "unknown_osd",
                f"Cluster {fsid} knows no OSD with the uuid {uuid}",
                "It was purged, or belongs to another cluster: wipe its disk (zap) to use it again",
                errno.ENOENT,
            )
        parts = scan.look(host.settings).parts_of(uuid)
        tagged = any(part.volume and "ceph.osd_fsid" in part.volume.tags for part in parts)
        method = "lvm" if tagged else "raw"
        site = _site(order, int(found["osd"]), service, method, location)
        with host.alone(site.daemon.unit):
            life.establish(site)
    return {"id": int(found["osd"])}


def _site(order: Order, number: int, service: str, method: str, location: Object | None) -> Site:
    options = {"uuid": order.uuid, "method": method, "location": dict(location or {})}
    daemon = Daemon(order.fsid, "osd", str(number), service, "", options)
    return Site(order.host, daemon, order.client)
