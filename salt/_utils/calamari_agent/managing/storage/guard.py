"""The one check in front of every command that overwrites a device.

A device passes when it is the one that was meant, the host's settings allow it, nothing uses it,
and all that it holds belongs to the OSDs that the caller may destroy. Whatever is unknown,
ambiguous or unreadable is refused.
"""

from __future__ import annotations

import errno
import fcntl
import glob
import os
import stat
import time
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from pathlib import Path

from ...protocol.problems import AgentError, refusal
from ...settings import Settings
from . import scan
from .devices import UNSIGNED, Content, Device
from .model import Storage

BUSY_TIMEOUT = 15.0
"""Seconds for which a device may stay open: udev reads it after each write, and a killed program
needs a moment to release it."""
CODES = {
    "unreadable": ("disk_unreadable", errno.EIO),
    "mounted": ("disk_mounted", errno.EBUSY),
    "osd": ("disk_has_osd", errno.EEXIST),
    "partition_table": ("disk_partitioned", errno.EEXIST),
    "partition": ("disk_partitioned", errno.EEXIST),
    "volume": ("disk_in_lvm", errno.EEXIST),
    "lvm": ("disk_in_lvm", errno.EEXIST),
    "osd_group": ("disk_in_lvm", errno.EEXIST),
}
"""Kind of content to code and errno, most severe first; all others are `disk_has_data`."""


@dataclass(frozen=True)
class Target:
    """A device by one of its names, and the identity that it had when the step was planned."""

    path: str
    identity: str | None = None

    @classmethod
    def of(cls, device: Device) -> Target:
        return cls(device.path, device.identity)


def check(settings: Settings, target: Target, osds: Collection[str] | None = None) -> Device:
    """Rescan the device, and return it if it may be overwritten. `osds` are the uuids of the OSDs
    that may be destroyed with it; None: it must be empty. Raises AgentError."""
    device = find(settings, target)
    admit(device, osds)
    require_unused(device)
    return device


def find(settings: Settings, target: Target) -> Device:
    """The device as it is now. Raises AgentError."""
    return resolve(scan.current(settings, target.path, target.identity), target)


def resolve(storage: Storage, target: Target) -> Device:
    """Raises AgentError unless the path still names the same device, and it is allowed."""
    device = storage.at(target.path)
    if device is None:
        raise refusal(
            "disk_not_found",
            f"There is no disk {target.path} on this host",
            "See the host's list of disks; ceph_daemon.rescan scans for new ones",
            errno.ENODEV,
        )
    if not device.allowed:
        raise refusal(
            "disk_not_allowed",
            f"The settings of this host do not let Calamari use {target.path}",
            "Add it to `calamari: {devices: [...]}` in the minion's configuration on the host, and "
            "restart salt-minion",
            errno.EPERM,
        )
    if target.identity not in (None, device.identity):
        raise changed(f"{target.path} is {device.identity} now, not {target.identity or 'known'}")
    return device


def admit(device: Device, osds: Collection[str] | None = None) -> None:
    """Raises AgentError unless all that would be lost with the device belongs to these OSDs."""
    found = obstacles(device, osds)
    if found:
        raise _refusal(device, found)
    require_unambiguous(device)


def admit_released(device: Device) -> None:
    """Raise AgentError unless all that the device holds is its own data without a signature."""
    found = [it for it in obstacles(device) if (it.kind, it.path) != (UNSIGNED, device.path)]
    if found:
        raise _refusal(device, found)
    require_unambiguous(device)


def obstacles(device: Device, osds: Collection[str] | None = None) -> list[Content]:
    """What keeps it from being overwritten. A volume group of OSDs goes with the last of them."""
    return [
        content
        for content in (*device.contents, *_beneath(device))
        if osds is None
        or not (content.osd.uuid in osds if content.osd else content.kind == "osd_group")
    ]


def _beneath(device: Device) -> Iterator[Content]:
    """Other content of its parent devices: a stale partition table inside other data means
    nothing."""
    explains = (
        ("partition_table",) if device.type == "part" else ("lvm", "osd_group", "raid", "luks")
    )
    for parent in device.parents:
        yield from (content for content in parent.own if content.kind not in explains)
        yield from _beneath(parent)


def admit_volume(device: Device, fsid: str) -> None:
    """Raises AgentError unless a volume of this cluster may be added to the device's volume group.
    That takes free extents only, so the volumes that are there come to no harm."""
    found = [each for each in (*device.own, *_beneath(device)) if each.kind != "osd_group"]
    found += [each for each in device.contents if each.osd and each.osd.fsid != fsid]
    if found:
        raise _refusal(device, found)
    require_unambiguous(device)


def require_unambiguous(device: Device) -> None:
    """Raises AgentError (`disk_ambiguous`)."""
    for each in (device, *device.above()):
        if each.ambiguous:
            raise refusal(
                "disk_ambiguous",
                f"{each.path} cannot be distinguished from another device: {each.ambiguous}",
                "Set up multipathd if both are paths to one disk; otherwise give each a unique "
                "serial number or name",
                errno.ENOTUNIQ,
            )


def require_unused(device: Device) -> None:
    """Raises AgentError (`disk_in_use`): also for mounts in other namespaces, and VMs."""
    deadline = time.monotonic() + BUSY_TIMEOUT
    # Those further up are held by the kernel, for these
    nodes = {each.node for each in device.below() if not any(c.node for c in each.children)} - {""}
    while why := next(filter(None, map(_user_of, sorted(nodes))), ""):
        if time.monotonic() > deadline:
            raise busy(device.path, why)
        time.sleep(0.2)


def changed(what: str) -> AgentError:
    fix = "Device names can change when a host reboots: list its disks again"
    return refusal("disk_changed", what, fix, errno.ESTALE)


def busy(path: str, why: str) -> AgentError:
    fix = f"Stop what uses it: `lsblk {path}` and `fuser -v {path}` on the host show it"
    return refusal("disk_in_use", f"{path} is in use: {why}", fix, errno.EBUSY)


def _user_of(node: str) -> str:
    """A description of what uses it; empty if nothing does."""
    number = os.stat(node).st_rdev
    for link in glob.glob("/proc/[0-9]*/fd/*"):
        try:
            if (
                os.lstat(link).st_mode & stat.S_IWUSR
                and os.readlink(link).startswith("/dev/")
                and stat.S_ISBLK((opened := os.stat(link)).st_mode)
                and opened.st_rdev == number
            ):
                process = Path(link).parents[1]
                name = (process / "comm").read_text().strip()
                return f"{name} (pid {process.name}) has opened it for writing"
        except OSError:
            continue  # it has just ended
    try:
        descriptor = os.open(node, os.O_RDONLY | os.O_EXCL | os.O_NONBLOCK)
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        finally:
            os.close(descriptor)
    except OSError as error:
        return f"the kernel or a program holds it ({error.strerror})"
    return ""


def _refusal(device: Device, found: list[Content]) -> AgentError:
    order = list(CODES)
    found = sorted(found, key=lambda c: order.index(c.kind) if c.kind in CODES else len(order))
    first, path = found[0], device.path
    code, number = CODES.get(first.kind, ("disk_has_data", errno.EEXIST))
    if first.kind == "unreadable":
        fix = "See `dmesg` on the host; the disk or its cable may be broken"
        return refusal(code, f"{first.path} cannot be read: {first.text}", fix, number)
    fix = {
        "mounted": f"If its data is not needed: unmount {first.path}, and remove it from "
        "/etc/fstab",
        "osd": f"If its data is not needed: remove that OSD, then wipe {path} in Calamari (zap)",
        "osd_group": f"Wipe {path} in Calamari (zap)",
        UNSIGNED: f"If its data is not needed: wipe {first.path} in Calamari (zap), and accept the "
        "risk data_lost",
    }.get(
        first.kind,
        "Calamari only wipes OSDs. If the data is not needed, remove it on the host: "
        f"`lsblk --fs {path}` shows it, `wipefs --all {path}` erases its signature. Then wipe "
        "the disk in Calamari (zap)",
    )
    texts = [each.text for each in found[:5]] + ["more"] * (len(found) > 5)
    return refusal(code, f"{path} holds {', '.join(texts)}", fix, number)
