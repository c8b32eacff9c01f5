"""Prepare an OSD on empty devices: allocate its id and format them, without starting it."""

from __future__ import annotations

import errno
from collections.abc import Mapping

from ..protocol.problems import invalid, refusal
from . import disks, files, keys, lvm, osd_ids
from .lvm import VolumeSpec
from .osd_ids import Order
from .site import Daemon, Site
from .storage import guard, scan, writes
from .storage.devices import Device
from .storage.model import Storage

SMALLEST = 5 * 10**9
"""Minimum bytes of an OSD's data device, as in ceph-volume."""


def prepare(
    order: Order,
    places: Mapping[str, VolumeSpec],
    method: str,
    encrypted: bool,
    replaces: str | None,
) -> int:
    """Return the OSD's id. Raises AgentError or CommandError after rolling back.

    The DB and WAL of the destroyed OSD `replaces` are wiped on the devices for the new ones.
    """
    settings = order.host.settings
    # Leftovers of a killed `_format`
    for left in (order.host.places.lib / order.fsid).glob("new-*"):
        files.remove(left)
    storage, found = scan.current(settings), osd_ids.find(order.client, order.uuid)
    parts = storage.parts_of(order.uuid)
    if any(part.osd and part.osd.fsid not in ("", order.fsid) for part in parts):
        raise invalid("uuid", f"is that of another cluster's OSD on {parts[0].path}")
    if found is not None and ("new" not in found["state"] or _is_whole(storage, parts)):
        return int(found["osd"])
    if found is not None or parts:
        roll_back(order)  # leftovers of an interrupted attempt
        storage = scan.current(settings)
    devices = _make_room(order, storage, places, method, replaces)
    try:
        number = osd_ids.allocate(order)
        site = Site(order.host, Daemon(order.fsid, "osd", str(number)), order.client)
        if method == "raw":
            # Keep the cephx key off the disk: whoever gets the disk must not get cluster access
            _format(site, order.uuid, devices, ["--no-mon-config"])
        else:
            volumes = lvm.create_volumes(order, places, encrypted)
            opened, lockbox = lvm.encrypt(order, volumes) if encrypted else (volumes, "")
            # ceph-volume restores the OSD's directory, with its key, from the label
            key = keys.obtain(order.client, site.daemon.name, site.kind.caps(site))
            _format(site, order.uuid, opened, ["--keyfile", "-"], key)
            lvm.complete(order, number, volumes, lockbox)
    except Exception:  # never leave a half-created OSD
        roll_back(order)
        raise
    return number


def roll_back(order: Order) -> None:
    """Release the id and wipe the devices, unless the OSD has run."""
    if osd_ids.release(order):
        writes.roll_back(order.host.settings, order.uuid)


def _is_whole(storage: Storage, parts: list[Device]) -> bool:
    return bool(parts) and all(storage.is_ready(part) for part in parts)


def _make_room(
    order: Order,
    storage: Storage,
    places: Mapping[str, VolumeSpec],
    method: str,
    replaces: str | None,
) -> dict[str, Device]:
    """The devices by role. Runs the guard's checks early, before an id is allocated."""
    devices = {role: guard.resolve(storage, place.target) for role, place in places.items()}
    _admit(order, "block", devices["block"], places["block"], method)
    for role in sorted(devices.keys() - {"block"}):
        if devices[role] is devices["block"]:
            raise invalid(role, f"{places[role].target.path} is the OSD's data device already")
    for role in sorted(devices.keys() - {"block"}):
        found = storage.parts_of(replaces, devices[role]) if replaces else []
        if replaces and (old := [part for part in found if part.osd and part.osd.role == role]):
            disks.wipe_osd(order.host, replaces, old)
        device = guard.find(order.host.settings, places[role].target) if found else devices[role]
        _admit(order, role, device, places[role], method)
    return devices


def _admit(order: Order, role: str, device: Device, place: VolumeSpec, method: str) -> None:
    if method == "raw":
        guard.admit(device)
    else:
        writes.admit_for_volume(device, order.fsid, place.size, place.slots)
    if role == "block" and device.size < SMALLEST:
        raise refusal(
            "disk_too_small",
            f"{place.target.path} has {device.size / 10**9:.1f} GB; an OSD needs 5 GB",
            "Choose a bigger disk",
            errno.ENOSPC,
        )


def _format(
    site: Site, uuid: str, parts: Mapping[str, Device], args: list[str], key: str = ""
) -> None:
    place = site.directory.parent / f"new-{uuid}"  # the label has all that is written there
    files.make_directory(place, files.ceph())
    args = [*args, "--id", site.daemon.id, "--conf", str(site.conf), "--osd-data", str(place)]
    try:
        writes.format_osd(site.host.settings, uuid, parts, args, key)
    finally:
        files.remove(place)
