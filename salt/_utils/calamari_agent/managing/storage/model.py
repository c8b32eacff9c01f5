"""All block devices of a host: how each is named and identified, and which is made of which."""

from __future__ import annotations

import re
from collections import Counter
from typing import Any

from . import contents
from .devices import Device, Group, Volume

Scan = dict[str, Any]
"""What `scan.py` has collected."""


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
            contents.read(device, scan["probes"].get(device.node), self.devices)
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
        """Whether this part of an OSD was created completely."""
        if part.volume is not None and "ceph.osd_fsid" in part.volume.tags:
            return "ceph.osd_id" in part.volume.tags
        labels = self._scan["probes"].get(part.node, {}).get("labels", {})
        return bool(labels.get("0", {}).get("ready") == "ready")

    def to_probe(self, path: str | None, identity: str | None) -> list[str]:
        """The nodes that have to be read, to know about one device or about all."""
        selected = self.disks
        if path is not None:
            named = self.at(path)
            is_right = named and named.allowed and identity in (None, named.identity)
            selected = [named] if named and is_right else []
        family = [each for device in selected for each in (*device.above(), *device.below())]
        return sorted({each.node for each in family if each.node and not each.is_multipath_member})

    # -- device tree -----------------------------------------------------------------------------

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

    # -- identities -------------------------------------------------------------------------------

    def _identity(self, device: Device) -> str:
        """An identity that survives renaming. Without a serial number, it holds for this boot
        only."""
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


def _join(parent: Device, child: Device) -> None:
    if child not in parent.children:
        parent.children.append(child)
        child.parents.append(parent)
