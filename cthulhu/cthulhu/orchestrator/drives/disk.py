"""The size, free space and names of a disk."""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..specs.sizes import parse_size
from .devices import Device


def size_of(disk: Device) -> float | None:
    """Bytes; None when neither form of it was reported."""
    size = disk.sys_api.get("size")
    if isinstance(size, int | float):
        return size
    text = disk.sys_api.get("human_readable_size")
    return parse_size(text).bytes if text else None


def is_at(disk: Device, path: str) -> bool:
    """Whether the path means this disk: any of its names, or `group/volume` for a logical volume."""
    path = path if path.startswith("/") else f"/dev/{path}"
    # The report of an outdated agent has no names
    return path in (disk.path, *disk.names) or (not disk.names and _has_serial_of(disk, path))


def meant_by(path: str, disks: Iterable[Device]) -> list[Device]:
    """The disks that the path may mean. The namespaces of an NVMe disk have one serial number, and
    udev gives the link with that number now to one of them, now to another."""
    found = [disk for disk in disks if is_at(disk, path) or _has_serial_of(disk, path)]
    return found if any(is_at(disk, path) for disk in found) else []


def _has_serial_of(disk: Device, path: str) -> bool:
    serial = (disk.device_id or "").replace(" ", "_")
    return bool(serial) and path.startswith("/dev/disk/by-id/") and path.endswith(f"-{serial}")


def is_local(disk: Device) -> bool:
    """False for a RAM or network disk, which only an outdated agent reports."""
    return not re.match(r"/dev/(rbd|nbd|drbd|zram|ram|zd)\d", disk.path)


def room_of(disk: Device) -> float:
    """Bytes that new volumes of OSDs can have on it, as far as the description tells."""
    return size_of(disk) or 0 if disk.free is None else disk.free


def is_divisible(disk: Device) -> bool:
    """A logical volume takes one part of one OSD."""
    return disk.sys_api.get("type") != "lvm"


def has_slot(disk: Device, slots: int) -> bool:
    """Whether the `slots`th part of it is free. LVM keeps a few extents for itself."""
    return is_divisible(disk) and room_of(disk) >= (size_of(disk) or 0) / slots - 8 * 1024**2


def id_of(host: str, path: str) -> str:
    """`n1:sdb`; slashes within a name are written as in /sys."""
    return f"{host}:{path.removeprefix('/dev/').replace('/', '!')}"
