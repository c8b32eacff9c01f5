"""Selects among a host's disks, and records why each other one was skipped."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from math import ceil
from typing import Literal

from ..specs import DeviceSelection, DriveGroupSpec
from .devices import Device
from .disk import is_at, meant_by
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

    def __init__(
        self, group: DriveGroupSpec, disks: Iterable[Device], osds: Collection[int]
    ) -> None:
        self.group = group
        paths = [path for role in PARTS for path in getattr(getattr(group, role), "classes", ())]
        named = {each.path: each for disk in disks for each in _named(disk, paths)}
        self.disks = [named[path] for path in sorted(named)]
        self._meant = {path: meant_by(path, self.disks) for path in paths}
        self._picked: dict[str, Role] = {}
        self._osds = {str(osd) for osd in osds}
        self._refusals: dict[str, dict[str, str]] = {}

    def pick(self, role: Role) -> list[Device]:
        """Free disks for this role, in the order of their paths."""
        selection: DeviceSelection | None = getattr(self.group, role)
        if selection is None:
            return []
        picked: list[Device] = []
        taken = self._in_use(role)
        for disk in [each for each in self.disks if each.path not in self._picked]:
            why = self._why_not(selection, disk)
            if why is None and selection.limit and taken + len(picked) >= selection.limit:
                why = f"the limit of {selection.limit} disks is reached"
            if why is None:
                picked.append(disk)
                self._picked[disk.path] = role
            self.refuse(disk, role, why or "no new OSD needs it")
        for path in selection.classes:
            if not self._meant[path]:
                self._refusals[path] = {role: self._why_unknown(path)}
        return picked

    def _in_use(self, role: Role) -> int:
        """The disks that count towards the limit. An OSD whose disk is dead or pulled counts as
        well: the group must not make up for it with a new one."""
        present = sum(self.parts(disk, role) > 0 for disk in self.disks)
        if role != "data_devices":
            return present
        seen = {str(disk.osd.id) for disk in self.disks if disk.osd}
        seen |= {
            str(volume.get("osd_id"))
            for disk in self.disks
            for volume in disk.lvs or ()
            if volume.get("type") in PARTS[role]
        }
        return present + ceil(len(self._osds - seen) / (self.group.osds_per_device or 1))

    def taken_from(self, role: Role) -> dict[str, Role]:
        """The paths of disks that fit this role, each with the other role that has picked it."""
        return {
            disk.path: self._picked[disk.path]
            for disk in self.disks
            if self._picked.get(disk.path, role) != role
            and not self._why_not(getattr(self.group, role), disk)
        }

    def fits_data(self, disk: Device) -> bool:
        """Whether `data_devices` means this disk, whatever the limit, and it is empty or shared by
        OSDs of the group."""
        selection = self.group.data_devices
        is_usable = disk.available or self.parts(disk, "data_devices")
        return bool(selection and is_usable and not self._why_not_meant(selection, disk))

    def class_of(self, disk: Device) -> str | None:
        """The device class of new OSDs with their data on it."""
        classes = self.group.data_devices.classes if self.group.data_devices else {}
        own = (name for path, name in classes.items() if name and is_at(disk, path))
        return next(own, self.group.crush_device_class)

    def parts(self, disk: Device, role: Role) -> int:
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

    def is_only_for_fast_parts(self, disk: Device) -> bool:
        """Whether the group would put DBs or WALs on this empty disk, and no data."""
        selections = {role: getattr(self.group, role) for role in PARTS}
        roles = {
            role for role, each in selections.items() if each and not self._why_not(each, disk)
        }
        return bool(roles) and "data_devices" not in roles

    def refuse(self, disk: Device, role: str, why: str) -> None:
        self._refusals.setdefault(disk.path, {})[role] = why

    def notes(self, used: Collection[str | None]) -> Iterator[str]:
        """Why each disk that is not in `used` gets no new OSD."""
        for disk in self.disks:
            if disk.path not in used:
                self._refusals.setdefault(disk.path, {"": "no new OSD needs it"})
        for path, reasons in sorted(self._refusals.items()):
            if path in used:
                continue
            same = len(set(reasons.values())) == 1
            told = (why if same else f"{role}: {why}" for role, why in reasons.items())
            yield f"{path}: {'; '.join(dict.fromkeys(told))}"

    def _why_not(self, selection: DeviceSelection, disk: Device) -> str | None:
        why = self._why_not_meant(selection, disk)
        if why and selection.paths:
            return why
        if disk.osd is not None:
            return f"osd.{disk.osd.id} is on it"
        if not disk.available:
            return f"it is not free ({', '.join(disk.rejected_reasons) or 'no reason reported'})"
        return why

    def _why_not_meant(self, selection: DeviceSelection, disk: Device) -> str | None:
        if not selection.paths:
            return refusal(selection, self.group.filter_logic, disk)
        why = "it is not among the paths"
        for path in selection.classes:
            meant = [each.path for each in self._meant[path]]
            if meant == [disk.path]:
                return None
            if disk.path in meant:
                why = f"{path} is ambiguous: it can mean {' or '.join(meant)}"
        return why

    def _why_unknown(self, path: str) -> str:
        is_link = "/" in path.removeprefix("/dev/")
        if is_link and self.disks and not any(disk.identity for disk in self.disks):
            return "the host reports no links and volumes until its agent is updated"
        return "the host reports no such disk"


def _named(disk: Device, paths: Collection[str]) -> list[Device]:
    """The partitions and logical volumes of it that the paths name; else the disk itself."""
    named = [each for each in disk.volumes if any(is_at(each, path) for path in paths)]
    return named or [disk]
