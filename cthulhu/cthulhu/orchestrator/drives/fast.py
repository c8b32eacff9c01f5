"""Room for the metadata and logs of OSDs on faster disks than those with their data."""

from __future__ import annotations

from math import ceil
from typing import Literal

from ..specs.sizes import parse_size
from .devices import Device
from .disk import is_divisible, room_of, size_of
from .selecting import Role, Selecting

EXTENT = 4 * 1024**2
"""LVM divides a disk into these, and keeps one for itself."""
FULL = "Insufficient space"
"""The start of ceph-volume's reason for rejecting a disk whose volume group is full."""


class Fast:
    """The disks of `db_devices` or `wal_devices`, and room on them for `new` OSDs.

    `size` is what an OSD gets there, in bytes; None: a disk of its own. Disks fill up evenly, those
    included that OSDs of the group share already. `ceph-volume raw` cannot divide disks.
    """

    def __init__(self, host: Selecting, kind: Literal["db", "wal"], new: int) -> None:
        group = host.group
        self.name: Role = "db_devices" if kind == "db" else "wal_devices"
        self.size: int | None = None
        self._wanted = getattr(group, self.name) is not None
        self._places: list[str] = []
        if not self._wanted or not new:
            return
        disks = host.pick(self.name)
        slots = 1
        if group.method != "raw":
            disks += [disk for disk in host.disks if host.parts(disk, self.name)]
            taken = sum(len(disk.lvs or ()) for disk in disks)
            slots = getattr(group, f"{kind}_slots") or ceil((new + taken) / max(len(disks), 1))
            self.size = _size(getattr(group, f"block_{kind}_size"), slots, disks)
        places = [(slot, disk.path) for disk in disks for slot in _free(disk, slots, self.size)]
        self._places = [path for _, path in sorted(places, reverse=True)]

    @property
    def left(self) -> float:
        """The number of OSDs for which there is still room."""
        return len(self._places) if self._wanted else float("inf")

    def take(self) -> str | None:
        """The disk for the next OSD; None when the group has no such devices."""
        return self._places.pop() if self._wanted else None


def _size(wanted: int | str | None, slots: int, disks: list[Device]) -> int | None:
    """The given size, else an equal share of the smallest disk."""
    if wanted:
        return parse_size(wanted).bytes
    smallest = min((size_of(disk) or 0 for disk in disks), default=0)
    return int(smallest // EXTENT - 1) // slots * EXTENT if slots > 1 else None


def _free(disk: Device, slots: int, size: int | None) -> range:
    """The slots that are still empty."""
    if any(reason.startswith(FULL) for reason in disk.rejected_reasons):
        return range(0)
    taken = len(disk.lvs or ())
    if not is_divisible(disk):
        return range(1 if disk.available else 0)
    most = (
        min(int((size_of(disk) or 0) // size), taken + int(room_of(disk) // size))
        if size
        else slots
    )
    return range(taken, min(slots, most))
