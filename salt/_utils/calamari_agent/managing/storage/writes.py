"""All commands that overwrite a device. Each first calls the guard, which rescans the device.

The caller holds the host's disk lock. Every function can be repeated after a crash: what identifies
a device's owner, a tag or the first label, is removed last.
"""

from __future__ import annotations

import contextlib
import errno
import os
import shutil
import uuid as uuids
from collections.abc import Mapping, Sequence

from ...protocol.problems import AgentError, invalid, refusal
from ...settings import Settings
from .. import files, tools
from ..standalone.start_osd import LABEL_SIZE, read_labels
from . import guard, samples, scan
from .devices import Device
from .guard import Target

EXTENT = 4 * 1024**2
HEAD = 16 * 1024**2
"""Bytes at the start that are zeroed: a header of LUKS2 with its key slots is as long."""


def new_volume(
    settings: Settings, target: Target, tags: Mapping[str, str], size: int | None, slots: int = 1
) -> Device:
    """A logical volume with these tags: of `size` bytes, else the `slots`th part of the device. A
    target that is a logical volume is taken as it is. Raises AgentError."""
    uuid, role = tags["ceph.osd_fsid"], tags["ceph.type"]
    tagging = [word for key, value in tags.items() for word in ("--addtag", f"{key}={value}")]
    device = guard.find(settings, target)
    admit_for_volume(device, tags["ceph.cluster_fsid"], size, slots)
    if device.volume is not None:
        guard.require_unused(device)
        tools.run("lvchange", *tagging, device.path)
        return guard.find(settings, Target.of(device))
    if device.group is None:
        guard.require_unused(device)
        # Without --yes and --force, LVM refuses signatures that it finds, too
        tools.run(
            "vgcreate", "--physicalextentsize", f"{EXTENT}B", _group_for(uuid, role), device.path
        )
        device = guard.find(settings, Target.of(device))
        admit_for_volume(device, tags["ceph.cluster_fsid"], size, slots)
    assert device.group is not None
    group, name = device.group.name, f"osd-{role}-{uuid}"
    needed = _share(device.group.size, size, slots)
    args = ["--yes", "--size", f"{needed}B", "--name", name, *tagging]
    tools.run("lvcreate", *args, group, device.path)
    volume = guard.find(settings, Target(f"/dev/{group}/{name}"))
    if not volume.node:
        raise _not_active(volume)
    _zero(volume.node)  # its extents were free, but may hold labels of a volume that was removed
    return volume


def admit_for_volume(device: Device, fsid: str, size: int | None, slots: int) -> None:
    """Raises AgentError unless `new_volume` would take this device."""
    if device.volume is not None and slots > 1:
        raise invalid("slots", f"{device.path} is a logical volume, which OSDs cannot share")
    if device.group is None:
        guard.admit(device)
        whole = free = device.size if device.volume else device.size - 1024**2
    else:
        guard.admit_volume(device, fsid)
        whole, free = device.group.size, device.group.free
    needed = _share(whole, size, slots)
    if device.volume is None and not 0 < needed <= free:
        raise refusal(
            "disk_full",
            f"{device.path} has {free} bytes free, and the volume needs {needed}",
            "Choose another disk or a smaller size",
            errno.ENOSPC,
        )


def encrypt(settings: Settings, volume: Device, uuid: str, key: str) -> Device:
    """LUKS on a new volume of the OSD `uuid`; returns the mapping, named for ceph-volume."""
    device = guard.check(settings, Target.of(volume), [uuid])
    assert device.volume is not None
    # The key is 1024 random bits: stretching it would add nothing but time and memory at each boot
    cheap = ["--pbkdf", "pbkdf2", "--pbkdf-force-iterations", "1000"]
    args = ["--batch-mode", "--key-size", "512", *cheap, "--key-file", "-"]
    tools.run("cryptsetup", "luksFormat", *args, device.path, secret=key)
    args = ["--key-file", "-", "--allow-discards", device.path, device.volume.uuid]
    tools.run("cryptsetup", "luksOpen", *args, secret=key)
    return guard.find(settings, Target(f"/dev/mapper/{device.volume.uuid}"))


def format_osd(
    settings: Settings, uuid: str, parts: Mapping[str, Device], args: Sequence[str], key: str = ""
) -> None:
    """Create BlueStore on these devices, by role. `args` are for `ceph-osd`, which reads `key` from
    stdin. Without `-f` it would fork, and the child would survive if the agent is killed."""
    owner, places = files.ceph(), []
    for role, part in parts.items():
        device = guard.check(settings, Target.of(part), [uuid])
        shutil.chown(device.node, owner.uid, owner.gid)
        option = "--bluestore-block-path" if role == "block" else f"--bluestore-block-{role}-path"
        places += [option, device.node]
    tools.run(
        "ceph-osd", "-f", "--mkfs", "--osd-uuid", uuid, "--osd-objectstore", "bluestore",
        "--log-file", "", *args, *places, limit=600, owner=owner, secret=key,
    )  # fmt: skip


def wipe(settings: Settings, uuid: str, parts: Sequence[Device]) -> None:
    """Wipe these devices of the OSD `uuid`: all, or none if one is refused. A volume created for it
    is removed; a pre-existing one is left empty. Raises AgentError."""
    for part in parts:
        if not part.node:
            with contextlib.suppress(AgentError):
                tools.run("lvchange", "--activate", "y", part.path)
    checked = [_to_wipe(settings, uuid, part) for part in parts]
    for position, device in enumerate(checked):
        if position:  # the one before took its time
            device = _to_wipe(settings, uuid, device)
        close_mappings(device)
        if device.node:
            _zero(device.node)
        if device.is_disposable:
            tools.run("lvremove", "--yes", device.path)
            for parent in device.parents:
                remove_group(settings, Target.of(parent))
        elif device.volume is not None:
            tags = [f"{key}={value}" for key, value in device.volume.tags.items()]
            _untag(device, [tag for tag in tags if tag.startswith("ceph.")])


def remove_group(settings: Settings, target: Target) -> None:
    """Take a device out of its volume group of OSDs, if no volume is left on it."""
    device = guard.find(settings, target)
    if device.group is None or [each.kind for each in device.contents] != ["osd_group"]:
        return
    guard.require_unambiguous(device)
    # Without --force each of these refuses a group that has a volume there
    if device.group.devices > 1:
        tools.run("vgreduce", device.group.name, device.path)
    else:
        tools.run("vgremove", device.group.name)
    tools.run("pvremove", device.path)
    _zero(device.node)  # LVM's metadata and the data of the volumes are still there


def release(settings: Settings, target: Target) -> None:
    """Make a device blank that holds data without a signature. Raises AgentError."""
    device = guard.find(settings, target)
    guard.admit_released(device)
    guard.require_unused(device)
    _zero(device.node)


def roll_back(settings: Settings, uuid: str) -> None:
    """Erase all that an attempt to create the OSD `uuid` has left on this host."""
    storage = scan.current(settings)
    wipe(settings, uuid, [part for part in storage.parts_of(uuid) if part.allowed])
    groups = {_group_for(uuid, role) for role in ("block", "db", "wal")}
    for device in storage.devices:
        if device.group and device.group.name in groups and not device.children:
            remove_group(settings, Target.of(device))


def close_mappings(device: Device) -> None:
    """dm-crypt forgets the key. The kernel refuses while the mapping is in use."""
    for child in device.children:
        if child.type == "crypt":
            tools.run("cryptsetup", "close", child.path)


def _to_wipe(settings: Settings, uuid: str, part: Device) -> Device:
    device = guard.check(settings, Target.of(part), [uuid])
    if device.osd is None:
        raise guard.changed(f"{device.path} no longer holds the OSD {uuid}")
    if not device.node and device.osd.id is not None:  # one without an id has never held data
        raise _not_active(device)
    return device


def _untag(device: Device, tags: list[str]) -> None:
    """The model omits the secret tag's value, and LVM deletes a tag only by its full text."""
    output = tools.run("lvs", "--noheadings", "--options", "lv_tags", device.path)
    secret = next((tag for tag in output.strip().split(",") if "secret=" in tag), "")
    tags = [secret if "secret=" in tag else tag for tag in tags]
    args = [word for tag in tags for word in ("--deltag", tag)]
    tools.run("lvchange", *args, device.path, secret=secret)


def _zero(node: str) -> None:
    """Zero the copies of BlueStore's label and the samples, then the start of the device."""
    copies = [offset for offset in read_labels(node) if offset]
    descriptor = os.open(node, os.O_WRONLY | os.O_EXCL)
    try:
        size = os.lseek(descriptor, 0, os.SEEK_END)
        for offset in copies:
            os.pwrite(descriptor, bytes(LABEL_SIZE), offset)
        for offset, length in samples.places(size):
            if offset + length > HEAD:
                os.pwrite(descriptor, bytes(length), offset)
        os.fsync(descriptor)
        os.pwrite(descriptor, bytes(min(HEAD, size)), 0)
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _share(whole: int, size: int | None, slots: int) -> int:
    return (size or whole // slots) // EXTENT * EXTENT


def _group_for(uuid: str, role: str) -> str:
    """The same for each attempt, so that the next one finds an empty group of the last."""
    return f"ceph-{uuids.uuid5(uuids.UUID(uuid), role)}"


def _not_active(device: Device) -> AgentError:
    return refusal(
        "disk_unreadable",
        f"The logical volume {device.path} cannot be activated",
        f"Run `lvchange --activate y {device.path}` on the host to see why",
        errno.EIO,
    )
