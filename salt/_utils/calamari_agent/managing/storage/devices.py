"""A block device, what it is made of, and the kinds of things that it can hold."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

UUID = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
UNSIGNED = "data"
"""The kind of content of a device that has no signature, and is not blank."""
CONTENT_KINDS = {
    "osd": "Has BlueStore device label",
    "osd_group": "LVM detected",  # a volume group created for OSDs
    "lvm": "LVM detected",  # any other volume group
    "mapping": "Is in use",  # a device built on this one
    "volume": "LVM detected", "partition": "Has partitions", "partition_table": "Has partitions",
    "file_system": "Has a FileSystem", "mounted": "Is mounted", "swap": "Has swap space",
    "raid": "Is a member of a RAID", "luks": "Is encrypted", "unreadable": "Cannot be read",
    "unknown": "Has unknown data", UNSIGNED: "Is not blank",
}  # fmt: skip
"""Each kind of content, with its `rejected_reasons` text (ceph-volume's, where it has one)."""


@dataclass(frozen=True)
class OsdPart:
    """One device of an OSD. `id` is None while it is being created, and in the label of a DB."""

    uuid: str
    fsid: str
    id: int | None
    role: str
    """`block`, `db` or `wal`; of FileStore, `data` or `journal`"""
    encrypted: bool = False

    def __str__(self) -> str:
        who = f"osd.{self.id}" if self.id is not None else f"the OSD {self.uuid}"
        whole = who if self.role in ("block", "data") else f"the {self.role} of {who}"
        return f"{whole} of cluster {self.fsid}" if self.fsid else whole


@dataclass(frozen=True)
class Content:
    """Something on the device `path`. `kind` is one of `CONTENT_KINDS`."""

    kind: str
    path: str
    text: str
    osd: OsdPart | None = None


@dataclass(frozen=True)
class Group:
    """A device's share in a volume group of LVM. Sizes are in bytes."""

    name: str
    size: int
    free: int
    devices: int
    """Physical volumes of the group"""

    @property
    def is_for_osds(self) -> bool:
        """Named as Calamari and ceph-volume name theirs."""
        return bool(re.fullmatch(f"ceph-([a-z]+-)*{UUID}", self.name))


@dataclass(frozen=True)
class Volume:
    """A logical volume."""

    group: str
    name: str
    uuid: str
    attributes: str
    tags: dict[str, str]


@dataclass(eq=False)
class Device:
    """A disk, partition, logical volume or mapping."""

    path: str
    type: str
    """As in lsblk: `disk`, `loop`, `mpath`, `part`, `lvm`, `crypt`, `raid1`, ..."""
    size: int
    node: str = ""
    """The kernel's name; empty for a logical volume that is not active."""
    mountpoint: str = ""
    facts: dict[str, str] = field(default_factory=dict)
    names: set[str] = field(default_factory=set)
    identity: str = ""
    parents: list[Device] = field(default_factory=list, repr=False)
    children: list[Device] = field(default_factory=list, repr=False)
    group: Group | None = None
    volume: Volume | None = None
    allowed: bool = False
    ambiguous: str = ""
    """Why it cannot be distinguished from another device."""
    osd: OsdPart | None = None
    own: list[Content] = field(default_factory=list)
    """What it holds, without what is in the devices made of it."""

    def below(self) -> Iterator[Device]:
        """This device, and all that are made of it."""
        yield self
        for child in self.children:
            yield from child.below()

    def above(self) -> Iterator[Device]:
        """All that it is made of."""
        for parent in self.parents:
            yield parent
            yield from parent.above()

    @property
    def contents(self) -> list[Content]:
        """All that is lost if it is overwritten."""
        found = list(self.own)
        for child in self.children:
            if child.type == "crypt" and self.osd and self.osd.encrypted:
                found += [c for c in child.contents if not (c.osd and c.osd.uuid == self.osd.uuid)]
                continue
            if child.volume is None or child.osd is None:
                kind, words = _CHILDREN.get(child.type, ("mapping", f"{child.type} device"))
                found.append(Content(kind, child.path, f"the {words} {child.path}"))
            found += child.contents
        return list(dict.fromkeys(found))

    @property
    def is_multipath_member(self) -> bool:
        return any(child.type == "mpath" for child in self.children)

    @property
    def is_disposable(self) -> bool:
        """A logical volume that was created for its OSD, and goes with it."""
        return (
            self.volume is not None
            and bool(re.fullmatch(f"osd-[a-z-]+-{UUID}", self.volume.name))
            and all(parent.group and parent.group.is_for_osds for parent in self.parents)
        )

    @property
    def device_id(self) -> str:
        """Vendor, model and serial number, as Ceph names devices."""
        facts = self.parents[0].facts if self.type == "mpath" else self.facts
        model = facts.get("ID_MODEL", "")
        if model.startswith("LVM PV "):  # LVM's rule for udev overwrites it
            model = facts.get("ID_MODEL_ENC", "").replace("\\x20", " ").strip()
        if model and "ID_VENDOR" in facts and "ID_SCSI_SERIAL" in facts:
            words = [facts["ID_VENDOR"], model, facts["ID_SCSI_SERIAL"]]
        elif model and "ID_SERIAL_SHORT" in facts:
            words = [model, facts["ID_SERIAL_SHORT"]]
        else:
            serial = facts.get("ID_SERIAL", "")
            words = ["Micron", serial] if serial.startswith("MTFD") else [serial]
        return "_".join(words).replace(" ", "_")


_CHILDREN = {"part": ("partition", "partition"), "lvm": ("volume", "logical volume")}
