"""Disks as `ceph-volume inventory --format json` describes them."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from typing import Any, Self

import msgspec

from ..times import to_text


class OsdOnDisk(msgspec.Struct, frozen=True):
    """The OSD whose data a disk holds."""

    fsid: str
    """Of the cluster"""
    id: int
    uuid: str = ""


class OsdPart(msgspec.Struct, frozen=True):
    """One device of an OSD."""

    uuid: str
    fsid: str = ""
    """Of the cluster; empty: the device does not say"""
    id: int | None = None
    role: str = "block"
    """`block`, `db` or `wal`; of FileStore, `data` or `journal`"""
    encrypted: bool = False


class Content(msgspec.Struct, frozen=True):
    """Something on a disk, or on the partition or volume `path` of it (docs/dev/agent.md has the kinds)."""

    kind: str
    path: str
    text: str
    osd: OsdPart | None = None


class Device(msgspec.Struct):
    """A disk of a host, and whether it is available for an OSD."""

    path: str
    sys_api: dict[str, Any] = {}
    """What the kernel says: size (bytes), human_readable_size, rotational ("0" or "1"), model, vendor"""
    available: bool | None = None
    rejected_reasons: list[str] = []
    lvs: list[dict[str, Any]] | None = None
    """Logical volumes on it: osd_id, type (block, db, wal), osdspec_affinity"""
    device_id: str | None = None
    """Vendor, model and serial number"""
    lsm_data: dict[str, Any] = {}
    created: datetime | None = None
    """When the disk was last scanned"""
    ceph_device: bool | None = None
    osd: OsdOnDisk | None = None
    """The first OSD on the disk. Only our agent reports this field and those that follow."""
    identity: str = ""
    """The host checks this before it writes to the disk, because paths can change"""
    names: list[str] = []
    """Its other paths, such as those below /dev/disk/by-id/"""
    holds: list[Content] = []
    free: int | None = None
    """The bytes that are left for more OSD volumes; None if the disk is empty"""
    volumes: list[Device] = []
    """Partitions and logical volumes on it. A drive group takes them only by their paths."""

    @classmethod
    def from_json(cls, data: dict[str, Any]) -> Self:
        """Raises msgspec.ValidationError."""
        given = {name: value for name, value in data.items() if value is not None}
        return msgspec.convert(given, cls)

    def to_json(self) -> dict[str, Any]:
        """Ceph's format, which omits the fields that only our agent reports, except `osd`."""
        members = msgspec.structs.asdict(self) | {"human_readable_type": self.human_readable_type}
        members["created"] = to_text(self.created) if self.created else None
        for name in ("osd", "identity", "names", "holds", "free", "volumes"):
            del members[name]
        return members | ({"osd": msgspec.structs.asdict(self.osd)} if self.osd else {})

    @property
    def osd_parts(self) -> list[OsdPart]:
        """The parts of OSDs on the disk, of any cluster."""
        if self.holds:
            return [content.osd for content in self.holds if content.osd]
        # The report of an agent that is not yet updated
        parts = [OsdPart(self.osd.uuid, self.osd.fsid, self.osd.id)] if self.osd else []
        return parts + [
            OsdPart(lv["osd_fsid"], lv.get("cluster_fsid", ""), role=lv.get("type", "block"))
            for lv in self.lvs or ()
            if "osd_fsid" in lv
        ]

    @property
    def needs_release(self) -> bool:
        """Return whether all that it holds is data without a signature, which only a zap gives up."""
        return [(content.kind, content.path) for content in self.holds] == [("data", self.path)]

    def roles_of(self, uuid: str) -> set[str]:
        """The roles that the disk has in one OSD."""
        return {part.role for part in self.osd_parts if part.uuid == uuid}

    @property
    def human_readable_type(self) -> str:
        """`hdd`, `ssd` or `unknown`"""
        rotational = self.sys_api.get("rotational")
        return "unknown" if rotational is None else "hdd" if str(rotational) == "1" else "ssd"


class Devices:
    """The disks of a host, in the order of their paths."""

    def __init__(self, devices: Iterable[Device] = ()) -> None:
        self.devices = sorted(devices, key=lambda device: device.path)

    @classmethod
    def from_json(cls, data: Iterable[dict[str, Any]]) -> Self:
        return cls(Device.from_json(device) for device in data)

    def to_json(self) -> list[dict[str, Any]]:
        return [device.to_json() for device in self.devices]

    def copy(self) -> Devices:
        return Devices(self.devices)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Devices) and self.devices == other.devices

    __hash__ = None  # type: ignore[assignment]
