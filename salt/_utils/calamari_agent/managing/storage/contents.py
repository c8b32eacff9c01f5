"""What one device holds, by its tags, labels and signatures.

An OSD is recognized by the tags of its logical volumes, by the partitions that these tags name, and
by BlueStore's labels. What cannot be explained is content as well, never "nothing".
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Any

from .devices import UNSIGNED, UUID, Content, Device, OsdPart

_ROLES = {"main": "block", "bluefs db": "db", "bluefs wal": "wal"}
_KINDS = {
    "swap": "swap", "crypto_LUKS": "luks", "BitLocker": "luks", "LVM2_member": "lvm",
    "ceph_bluestore": "unknown",
}  # fmt: skip


def read(device: Device, probe: dict[str, Any] | None, devices: Sequence[Device]) -> None:
    """Set its `osd` and `own`. `probe` is None if it was not read; `devices` are all the host's."""
    found = _exported(probe["blkid"]["out"]) if probe and "blkid" in probe else {}
    labels = (probe or {}).get("labels", {})
    # Amid other data, what looks like a copy of a label is the start of a partition or an image
    is_bare = "TYPE" not in found and "PTTYPE" not in found and not _unnamed(probe)
    label = labels.get("0") or (next(iter(labels.values()), None) if is_bare else None)
    labelled = _labelled(label) if label else None
    osds = [_tagged(device, found, labelled, devices), labelled]
    parts = {osd.uuid: osd for osd in reversed(osds) if osd is not None}
    device.osd = next(filter(None, osds), None)
    device.own = [Content("osd", device.path, str(osd), osd) for osd in parts.values()]
    device.own += [Content(kind, device.path, text) for kind, text in _others(device, probe, found)]
    # A new OSD's dm-crypt mapping reads as random bytes
    is_explained = device.own or device.children or any(each.osd for each in device.above())
    if probe and probe.get("data_at") is not None and not is_explained:
        device.own = [Content(UNSIGNED, device.path, "data without a signature")]


def _tagged(
    device: Device, found: dict[str, str], labelled: OsdPart | None, devices: Sequence[Device]
) -> OsdPart | None:
    """From this volume's tags, or those of a volume that names this partition. Such tags outlive
    the partition's content, so they count only while that content matches."""
    if device.volume is not None:
        return _osd_of(device.volume.tags, device.volume.tags.get("ceph.type", ""))
    partition = found.get("PART_ENTRY_UUID")
    for tags in (each.volume.tags for each in devices if each.volume and partition):
        for role in ("db", "wal", "journal"):
            osd = _osd_of(tags, role) if tags.get(f"ceph.{role}_uuid") == partition else None
            if osd and (
                found.get("TYPE") == "crypto_LUKS"
                if osd.encrypted
                else (labelled.uuid == osd.uuid if labelled else role == "journal")
            ):
                return osd
    return None


def _exported(text: str) -> dict[str, str]:
    pairs = (line.partition("=") for line in text.splitlines())
    return {key: re.sub(r"\\(.)", r"\1", value) for key, _, value in pairs}


def _number(text: str | None) -> int | None:
    return int(text) if text and text.isdecimal() else None


def _osd_of(tags: dict[str, str], role: str) -> OsdPart | None:
    uuid = tags.get("ceph.osd_fsid", "")
    if not re.fullmatch(UUID, uuid):  # ceph-volume leaves `null`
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
    """Kind and description of everything that is not an OSD."""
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
    elif failure := _failure(probe):
        yield "unreadable", failure
    elif probe["blkid"]["status"] == 8 or (_unnamed(probe) and "PTTYPE" not in found):
        names = _unnamed(probe)
        yield (
            "unknown",
            f"{'a damaged signature' if len(names) == 1 else 'several signatures'} "
            f"({', '.join(names)})",
        )
    else:
        yield from _signatures(device, found)


def _failure(probe: dict[str, Any]) -> str:
    for program, well in (("blkid", (0, 2)), ("wipefs", (0,))):
        done = probe.get(program)
        if done and done["status"] != 8 and (done["status"] not in well or done["err"].strip()):
            return f"{program}: {done['err'].strip() or 'exit status ' + str(done['status'])}"
    return ""


def _unnamed(probe: dict[str, Any] | None) -> list[str]:
    """The signatures on a device of which blkid has named none."""
    return sorted(set((probe or {}).get("wipefs", {}).get("out", "").split()))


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
