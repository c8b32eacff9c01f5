"""OSDs on plain disks: BlueStore has the whole of one, without LVM."""

from __future__ import annotations

import shutil
import time
from pathlib import Path

from . import disks, files, osd_ids, tools
from .osd_ids import Order
from .site import Daemon, Site

ENDS_WITHIN = 30.0


def make(order: Order, path: str) -> int:
    """Format the disk for the OSD: its number. Raises AgentError, CommandError; then nothing is left."""
    disk = disks.require_empty(order.host.settings, path, own=order.uuid)
    label = disks.label_of(disk) or {}
    is_known = osd_ids.find(order.client, order.uuid) is not None
    is_ready = is_known and label.get("ready") == "ready"
    if not is_ready:
        _let_end(disk)
        disks.erase(disk, order.uuid)  # what an attempt that was interrupted has left
    number = osd_ids.take(order)
    site = Site(order.host, Daemon(order.fsid, "osd", str(number)), order.client)
    place = site.directory.parent / f"new-{order.uuid}"  # the disk's label has all that is there
    try:
        if not is_ready:
            _format(site, order.uuid, disk, place)
    except Exception:
        # whatever went wrong, no half-made OSD stays on the disk
        take_back(order, disk)
        raise
    finally:
        files.remove(place)
    return number


def take_back(order: Order, disk: str) -> None:
    """Number and disk, unless the OSD has run."""
    if osd_ids.give_back(order):
        disks.erase(disk, order.uuid)


def _let_end(disk: str) -> None:
    """A program that was killed with an earlier attempt needs a moment to let go of the disk."""
    deadline = time.monotonic() + ENDS_WITHIN
    while disks.is_in_use(disk) and time.monotonic() < deadline:
        time.sleep(0.1)


def _format(site: Site, uuid: str, disk: str, place: Path) -> None:
    """Write an empty OSD. The disk does not get its key: whoever has it one day shall not be in the
    cluster. Without `-f` a child would do the work, and go on when we are killed."""
    owner = files.ceph()
    files.remove(place)
    files.make_directory(place, owner)
    shutil.chown(disk, owner.uid, owner.gid)
    tools.run(
        "ceph-osd", "-f", "--mkfs", "--id", site.daemon.id, "--conf", str(site.conf), "--no-mon-config",
        "--osd-uuid", uuid, "--osd-objectstore", "bluestore", "--osd-data", str(place),
        "--bluestore-block-path", disk, "--log-file", "",
        limit=600, owner=owner,
    )  # fmt: skip
