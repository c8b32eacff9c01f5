"""Goes through a host's disks, and remembers why some were passed over."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from typing import Literal

from ..specs import DeviceSelection, DriveGroupSpec
from .disk import Disk, is_at, volumes_of
from .filters import refusal

Role = Literal["data_devices", "wal_devices", "db_devices"]
PARTS: dict[Role, tuple[str, ...]] = {
    "data_devices": ("block", "data"),
    "wal_devices": ("wal",),
    "db_devices": ("db",),
}
"""Role of a disk to what ceph-volume calls the logical volumes on it."""


class Selecting:
    """One host's disks while a drive group chooses among them. Each disk is picked once."""

    def __init__(self, group: DriveGroupSpec, disks: Iterable[Disk], osds: Collection[int]) -> None:
        self.group = group
        paths = [path for role in PARTS for path in getattr(getattr(group, role), "paths", ())]
        named = {each.path: each for disk in disks for each in _named(disk, paths)}
        self.disks = [named[path] for path in sorted(named)]
        self._left = self.disks
        self._osds = {str(osd) for osd in osds}
        self._refusals: dict[str, dict[str, str]] = {}

    def pick(self, role: Role) -> list[Disk]:
        """Free disks for this role, in the order of their paths."""
        selection: DeviceSelection | None = getattr(self.group, role)
        if selection is None:
            return []
        picked: list[Disk] = []
        taken = sum(self.parts(disk, role) > 0 for disk in self.disks)
        for disk in self._left:
            why = self._why_not(selection, disk)
            if why is None and selection.limit and taken + len(picked) >= selection.limit:
                why = f"there are {selection.limit} already, the limit"
            if why is None:
                picked.append(disk)
            else:
                self.refuse(disk, role, why)
        self._left = [disk for disk in self._left if disk not in picked]
        for path in selection.paths:
            if not any(is_at(disk, path) for disk in self.disks):
                self._refusals[path] = {role: "the host reports no such disk"}
        return picked

    def parts(self, disk: Disk, role: Role) -> int:
        """How many OSDs of the group use the disk in this role."""
        name = self.group.service_id
        volumes = [
            volume
            for volume in disk.lvs or ()
            if volume.get("type") in PARTS[role]
            and (
                str(volume.get("osd_id")) in self._osds
                or (name and volume.get("osdspec_affinity") == name)
            )
        ]
        if role == "data_devices" and disk.osd is not None and str(disk.osd.id) in self._osds:
            return max(1, len(volumes))
        return len(volumes)

    def is_only_for_fast_parts(self, disk: Disk) -> bool:
        """Whether the group would put DBs or WALs on this empty disk, and no data."""
        selections = {role: getattr(self.group, role) for role in PARTS}
        roles = {
            role for role, each in selections.items() if each and not self._why_not(each, disk)
        }
        return bool(roles) and "data_devices" not in roles

    def refuse(self, disk: Disk, role: str, why: str) -> None:
        self._refusals.setdefault(disk.path, {})[role] = why

    def notes(self, used: Collection[str | None]) -> Iterator[str]:
        """Why nothing new comes on a disk, for all but those used now."""
        for disk in self.disks:
            if disk.path not in used:
                self._refusals.setdefault(disk.path, {"": "no new OSD needs it"})
        for path, reasons in sorted(self._refusals.items()):
            if path in used:
                continue
            same = len(set(reasons.values())) == 1
            told = (why if same else f"{role}: {why}" for role, why in reasons.items())
            yield f"{path}: {'; '.join(dict.fromkeys(told))}"

    def _why_not(self, selection: DeviceSelection, disk: Disk) -> str | None:
        if selection.paths and not any(is_at(disk, path) for path in selection.paths):
            return "it is not among the paths"
        if disk.osd is not None:
            return f"osd.{disk.osd.id} is on it"
        if not disk.available:
            return f"it is not free ({', '.join(disk.rejected_reasons) or 'no reason reported'})"
        return None if selection.paths else refusal(selection, self.group.filter_logic, disk)


def _named(disk: Disk, paths: Collection[str]) -> list[Disk]:
    """The partitions and logical volumes of it that the paths name; else the disk itself."""
    named = [each for each in volumes_of(disk) if any(is_at(each, path) for path in paths)]
    return named or [disk]
