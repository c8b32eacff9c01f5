"""The block devices of a host: how each is identified, what it is made of, and what it holds.

An OSD is recognized by the tags of its logical volumes, by the partitions that these tags name, and by
BlueStore's labels. What cannot be explained is content as well, never "nothing".
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

Scan = dict[str, Any]
"""What `scan.py` has collected."""

_UUID = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
_ROLES = {"main": "block", "bluefs db": "db", "bluefs wal": "wal"}
_KINDS = {
    "swap": "swap", "crypto_LUKS": "luks", "BitLocker": "luks", "LVM2_member": "lvm",
    "ceph_bluestore": "unknown",
}  # fmt: skip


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
    """Something on the device `path`.

    `kind`: `osd`, `osd_group` (a volume group made for OSDs), `mounted`, `file_system`, `swap`, `raid`,
    `luks`, `lvm` (any other volume group), `volume`, `partition_table`, `partition`, `mapping` (a device
    made of this one), `unreadable` or `unknown`.
    """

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
        return bool(re.fullmatch(f"ceph-([a-z]+-)*{_UUID}", self.name))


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
    """As lsblk says: `disk`, `loop`, `mpath`, `part`, `lvm`, `crypt`, `raid1`, ..."""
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
    """Why it cannot be told from another device."""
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
            and bool(re.fullmatch(f"osd-[a-z-]+-{_UUID}", self.volume.name))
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


class Storage:
    """All devices of one scan."""

    def __init__(self, scan: Scan) -> None:
        self._scan = scan
        self._by_node: dict[str, Device] = {}
        for row in scan["lsblk"]:
            self._add(row, None)
        for link, node in scan["links"].items():
            if node in self._by_node:
                self._by_node[node].names.add(link)
        self.devices = list(self._by_node.values())
        self._add_volumes()
        for device in self.devices:
            device.identity = self._identity(device)
            device.allowed = self._is_allowed(device)
            self._read(device)
        self._find_ambiguous()

    @property
    def disks(self) -> list[Device]:
        """The whole disks that the settings allow; of a multipath disk, not its paths."""
        usable = [each for each in self.devices if each.allowed and not each.is_multipath_member]
        return [each for each in usable if not any(above in usable for above in each.above())]

    def at(self, path: str) -> Device | None:
        """The device with this name. A path of a multipath disk stands for that disk."""
        found = next((device for device in self.devices if path in device.names), None)
        return found.children[0] if found and found.is_multipath_member else found

    def parts_of(self, uuid: str, within: Device | None = None) -> list[Device]:
        """The devices of one OSD, without their dm-crypt mappings. Partitions come before the
        volumes whose tags name them."""
        found = [
            device
            for device in dict.fromkeys(within.below() if within else self.devices)
            if device.osd and device.osd.uuid == uuid and not device.is_multipath_member
        ]
        found = [device for device in found if not any(each in found for each in device.above())]
        return sorted(found, key=lambda device: device.volume is not None)

    def is_ready(self, part: Device) -> bool:
        """Whether the creation of this part of an OSD came to its end."""
        if part.volume is not None and "ceph.osd_fsid" in part.volume.tags:
            return "ceph.osd_id" in part.volume.tags
        labels = self._scan["probes"].get(part.node, {}).get("labels", {})
        return bool(labels.get("0", {}).get("ready") == "ready")

    def to_probe(self, path: str | None, identity: str | None) -> list[str]:
        """The nodes that have to be read, to know about one device or about all."""
        wanted = self.disks
        if path is not None:
            named = self.at(path)
            is_right = named and named.allowed and identity in (None, named.identity)
            wanted = [named] if named and is_right else []
        family = [each for device in wanted for each in (*device.above(), *device.below())]
        return sorted({each.node for each in family if each.node and not each.is_multipath_member})

    # -- what is made of what -----------------------------------------------------------------------

    def _add(self, row: dict[str, Any], parent: Device | None) -> None:
        node = row["kname"]
        if node not in self._by_node:  # lsblk repeats a device under each that it is made of
            facts, names = self._scan["facts"].get(node, {}), {node, row["name"]}
            mountpoint = row["mountpoint"] or ""
            size = int(row["size"] or 0)
            self._by_node[node] = Device(
                row["name"], row["type"], size, node, mountpoint, facts, names
            )
        device = self._by_node[node]
        if parent is not None:
            _join(parent, device)
        children = row.get("children", ())
        # Partitions of a multipath disk are those of its map, not those of each path
        for child in [each for each in children if each["type"] == "mpath"] or children:
            self._add(child, device)

    def _add_volumes(self) -> None:
        members: dict[str, list[Device]] = {}
        count = Counter(row["vg_uuid"] for row in self._scan["pvs"])
        for row in self._scan["pvs"]:
            device = self.at(row["pv_name"])
            if device is not None and row["vg_name"]:
                size, free = int(row["pv_size"]), int(row["pv_free"])
                device.group = Group(row["vg_name"], size, free, count[row["vg_uuid"]])
                members.setdefault(row["vg_uuid"], []).append(device)
        segments: dict[str, list[dict[str, str]]] = {}
        for row in self._scan["lvs"]:
            segments.setdefault(row["lv_uuid"], []).append(row)
        for rows in segments.values():
            row, group = rows[0], members.get(rows[0]["vg_uuid"], [])
            places = [each.partition("(")[0] for one in rows for each in one["devices"].split(",")]
            on = [self.at(place) for place in places]
            # Thin, cached and mirrored volumes are made of hidden ones: they may be anywhere
            parents = [each for each in group if each in on or None in on]
            if parents:
                self._add_volume(row, parents)

    def _add_volume(self, row: dict[str, str], parents: list[Device]) -> None:
        group, name = row["vg_name"], row["lv_name"]
        mapped = f"/dev/mapper/{group.replace('-', '--')}-{name.replace('-', '--')}"
        device = self.at(mapped) if row["lv_attr"][4] != "-" else None
        if device is None:
            device = Device("", "lvm", int(row["lv_size"]))
            self.devices.append(device)
        tags = dict(tag.partition("=")[::2] for tag in row["lv_tags"].split(",") if tag)
        device.volume = Volume(group, name, row["lv_uuid"], row["lv_attr"], tags)
        device.path = f"/dev/{group}/{name}"
        device.names |= {device.path, mapped}
        for parent in parents:
            _join(parent, device)

    def _is_allowed(self, device: Device) -> bool:
        if device.node in self._scan["allowed"]:
            return True
        return bool(device.parents) and all(map(self._is_allowed, device.parents))

    # -- identities ---------------------------------------------------------------------------------

    def _identity(self, device: Device) -> str:
        """What stays when its name changes. Without a serial number, it holds for this boot alone."""
        if device.volume is not None:
            return f"lvm-{device.volume.uuid}"
        if device.type == "mpath" and device.parents:
            return self._identity(device.parents[0])
        if device.type == "part" and device.parents:
            number = re.split(r"\D", device.path)[-1]
            return f"{self._identity(device.parents[0])}-part{number}"
        facts = device.facts
        known = [device.device_id, facts.get("ID_WWN_WITH_EXTENSION") or facts.get("ID_WWN", "")]
        if any(known) and not device.parents:
            return "-".join(filter(None, known))
        return f"boot-{self._scan['boot']}-{device.node[len('/dev/') :]}-{facts.get('diskseq', '')}"

    def _find_ambiguous(self) -> None:
        """Two paths to one disk without multipathd, or a disk and its copy."""
        seen: dict[str, Device] = {}
        for device in self.devices:
            if device.is_multipath_member:
                continue
            for what, key in (("identity", device.identity), ("name", device.path)):
                other = seen.setdefault(key, device)
                if other is not device:
                    device.ambiguous = f"{other.path} has the same {what}"
                    other.ambiguous = f"{device.path} has the same {what}"

    # -- contents -----------------------------------------------------------------------------------

    def _read(self, device: Device) -> None:
        probe = self._scan["probes"].get(device.node)
        found = _exported(probe["blkid"]["out"]) if probe and "blkid" in probe else {}
        labels = (probe or {}).get("labels", {})
        # Amid other data, what looks like a copy of a label is the start of a partition or an image
        is_bare = "TYPE" not in found and "PTTYPE" not in found
        label = labels.get("0") or (next(iter(labels.values()), None) if is_bare else None)
        labelled = _labelled(label) if label else None
        osds = [self._tagged(device, found, labelled), labelled]
        parts = {osd.uuid: osd for osd in reversed(osds) if osd is not None}
        device.osd = next(filter(None, osds), None)
        device.own = [Content("osd", device.path, str(osd), osd) for osd in parts.values()]
        device.own += [
            Content(kind, device.path, text) for kind, text in _others(device, probe, found)
        ]

    def _tagged(
        self, device: Device, found: dict[str, str], labelled: OsdPart | None
    ) -> OsdPart | None:
        """By the tags of this volume, or of a volume that names this partition. Those outlive what
        was in the partition, so they count only while its content fits."""
        if device.volume is not None:
            return _osd_of(device.volume.tags, device.volume.tags.get("ceph.type", ""))
        partition = found.get("PART_ENTRY_UUID")
        for tags in (each.volume.tags for each in self.devices if each.volume and partition):
            for role in ("db", "wal", "journal"):
                osd = _osd_of(tags, role) if tags.get(f"ceph.{role}_uuid") == partition else None
                if osd and (
                    found.get("TYPE") == "crypto_LUKS"
                    if osd.encrypted
                    else (labelled.uuid == osd.uuid if labelled else role == "journal")
                ):
                    return osd
        return None


def _join(parent: Device, child: Device) -> None:
    if child not in parent.children:
        parent.children.append(child)
        child.parents.append(parent)


def _exported(text: str) -> dict[str, str]:
    pairs = (line.partition("=") for line in text.splitlines())
    return {key: re.sub(r"\\(.)", r"\1", value) for key, _, value in pairs}


def _number(text: str | None) -> int | None:
    return int(text) if text and text.isdecimal() else None


def _osd_of(tags: dict[str, str], role: str) -> OsdPart | None:
    uuid = tags.get("ceph.osd_fsid", "")
    if not re.fullmatch(_UUID, uuid):  # ceph-volume leaves `null`
        return None
    fsid, number = tags.get("ceph.cluster_fsid", ""), _number(tags.get("ceph.osd_id"))
    return OsdPart(uuid, fsid, number, role, tags.get("ceph.encrypted") == "1")


def _labelled(label: dict[str, str]) -> OsdPart:
    role = _ROLES.get(label.get("description", ""), "block")
    return OsdPart(
        label["osd_uuid"], label.get("ceph_fsid", ""), _number(label.get("whoami")), role
    )


def _others(
    device: Device, probe: dict[str, Any] | None, found: dict[str, str]
) -> Iterator[tuple[str, str]]:
    """Kind and words of all that is not an OSD."""
    if device.mountpoint:
        swaps = device.mountpoint == "[SWAP]"
        yield "mounted", "swap space in use" if swaps else f"the mount {device.mountpoint}"
    if device.is_multipath_member:
        return
    if device.facts.get("DM_MULTIPATH_DEVICE_PATH") == "1":
        yield "unknown", "one path of a multipath disk that is not assembled"
    if device.volume and not device.osd and device.volume.attributes[0] not in "-rVC":
        yield "unknown", "a pool, snapshot or origin of other logical volumes"
    if probe is None:
        if device.node or not device.osd:
            yield "unknown", "unread data" if device.node else "a volume that is not active"
    elif "error" in probe:
        yield "unreadable", str(probe["error"])
    elif probe["blkid"]["status"] == 8:
        yield "unknown", f"several signatures ({', '.join(probe['signatures'])})"
    elif probe["blkid"]["status"] not in (0, 2) or probe["blkid"]["err"].strip():
        said = probe["blkid"]["err"].strip() or f"exit status {probe['blkid']['status']}"
        yield "unreadable", f"blkid: {said}"
    else:
        yield from _signatures(device, found)


def _signatures(device: Device, found: dict[str, str]) -> Iterator[tuple[str, str]]:
    osd, signature, table = device.osd, found.get("TYPE"), found.get("PTTYPE")
    if table and not (osd and table == "atari"):  # BlueStore's first block can pass for one
        yield "partition_table", f"a partition table ({table})"
    if not osd and found.get("PART_ENTRY_NAME", "").startswith("ceph "):
        yield "unknown", f"a partition of ceph-disk ({found['PART_ENTRY_NAME']})"
    if osd:
        filestore = "xfs" if osd.role == "data" else "ceph_bluestore"
        signature = (
            None if signature == ("crypto_LUKS" if osd.encrypted else filestore) else signature
        )
    if signature is None:
        return
    kind = _KINDS.get(signature, "raid" if found.get("USAGE") == "raid" else "file_system")
    label = f" named {found['LABEL']}" if found.get("LABEL") else ""
    if kind == "lvm" and device.group:
        yield (
            "osd_group" if device.group.is_for_osds else "lvm",
            f"the volume group {device.group.name}",
        )
    else:
        yield kind, _WORDS[kind].format(signature) + label


_WORDS = {
    "swap": "swap space",
    "luks": "encrypted data ({})",
    "lvm": "a physical volume of LVM",
    "raid": "a member of a RAID ({})",
    "file_system": "a file system: {}",
    "unknown": "a damaged label ({})",
}
