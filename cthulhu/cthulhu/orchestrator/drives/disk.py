"""The facts about a disk that drive groups need, whether Ceph or our agent reports them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Protocol, TypeVar

from ..specs.sizes import parse_size


class OsdOfDisk(Protocol):
    @property
    def id(self) -> int: ...


class Disk(Protocol):
    """A disk with the fields of `ceph-volume inventory`."""

    @property
    def path(self) -> str: ...
    @property
    def available(self) -> bool | None: ...
    @property
    def rejected_reasons(self) -> Sequence[str]: ...
    @property
    def device_id(self) -> str | None:
        """Vendor, model and serial number."""

    @property
    def sys_api(self) -> Mapping[str, Any]:
        """What the kernel says: size (bytes), human_readable_size, rotational ("0" or "1"), model,
        vendor."""

    @property
    def lvs(self) -> Sequence[Mapping[str, Any]] | None:
        """Logical volumes on it: osd_id, type (block, db or wal), osdspec_affinity."""

    @property
    def osd(self) -> OsdOfDisk | None:
        """The one whose data it holds."""


AnyDisk = TypeVar("AnyDisk", bound=Disk)


def size_of(disk: Disk) -> float | None:
    """Bytes; None when neither form of it was reported."""
    size = disk.sys_api.get("size")
    if isinstance(size, int | float):
        return size
    text = disk.sys_api.get("human_readable_size")
    return parse_size(text).bytes if text else None


def kind_of(disk: Disk) -> str:
    """`hdd`, `ssd` or `unknown`"""
    rotational = disk.sys_api.get("rotational")
    return "unknown" if rotational is None else "hdd" if str(rotational) == "1" else "ssd"


def is_at(disk: Disk, path: str) -> bool:
    """Whether the path means this disk: any of its names, or `group/volume` for a logical volume."""
    path = path if path.startswith("/") else f"/dev/{path}"
    # Ceph's descriptions of disks have no names
    names = getattr(disk, "names", ())
    return path in (disk.path, *names) or (not names and _has_serial_of(disk, path))


def meant_by(path: str, disks: Iterable[AnyDisk]) -> list[AnyDisk]:
    """The disks that the path may mean. The namespaces of an NVMe disk have one serial number, and
    udev gives the link with that number now to one of them, now to another."""
    found = [disk for disk in disks if is_at(disk, path) or _has_serial_of(disk, path)]
    return found if any(is_at(disk, path) for disk in found) else []


def _has_serial_of(disk: Disk, path: str) -> bool:
    serial = (disk.device_id or "").replace(" ", "_")
    return bool(serial) and path.startswith("/dev/disk/by-id/") and path.endswith(f"-{serial}")


def is_local(disk: Disk) -> bool:
    """False for a RAM or network disk, which only an outdated agent reports."""
    return not re.match(r"/dev/(rbd|nbd|drbd|zram|ram|zd)\d", disk.path)


def volumes_of(disk: Disk) -> Sequence[Disk]:
    """Its partitions and logical volumes, where the description has them."""
    return getattr(disk, "volumes", ())


def room_of(disk: Disk) -> float:
    """Bytes that new volumes of OSDs can have on it, as far as the description tells."""
    free: int | None = getattr(disk, "free", None)
    return size_of(disk) or 0 if free is None else free


def is_divisible(disk: Disk) -> bool:
    """A logical volume takes one part of one OSD."""
    return disk.sys_api.get("type") != "lvm"


def has_slot(disk: Disk, slots: int) -> bool:
    """Whether the `slots`th part of it is free. LVM keeps a few extents for itself."""
    return is_divisible(disk) and room_of(disk) >= (size_of(disk) or 0) / slots - 8 * 1024**2
