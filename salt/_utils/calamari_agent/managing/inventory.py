"""The disks in a host's report, in an extended `ceph-volume inventory` format.

A scan reads every disk, so its result is cached until the devices change. The inventory is only
informational: no command that overwrites a device relies on it.
"""

from __future__ import annotations

import dataclasses
import fcntl
import json
import re
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..protocol.problems import AgentError
from ..settings import Settings
from . import files, osd_layouts
from .host import Host
from .storage import guard, scan
from .storage.devices import CONTENT_KINDS, Content, Device

FORMAT = 2
PERIOD = 900.0
"""Seconds after which the disks are read again anyway: not every write is noticed."""
RETRY = 60.0
"""The same after a scan that has failed."""
SMALLEST = 5 * 1024**3
Described = dict[str, Any]


@dataclass(frozen=True)
class DiskInventory:
    """`at`: when the disks were read; None: not since the host has booted."""

    devices: list[Described]
    layouts: list[Described]
    at: float | None
    error: str


def known(settings: Settings) -> DiskInventory:
    """The cached inventory."""
    kept = _kept(settings)
    layouts = [layout for layout, _ in kept.get("layouts", {}).values()]
    if kept.get("fingerprint", [None])[0] != scan.boot_id():  # device names change on reboot
        return DiskInventory([], layouts, None, "")
    return DiskInventory(kept["devices"], layouts, kept["at"], kept["error"])


def refresh(settings: Settings) -> None:
    """Scan the disks. A failure is recorded in the inventory, and no disk is available then."""
    with (settings.make_state_dir() / "disks.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # an older scan must not be written over a newer one
        layouts = _kept(settings).get("layouts", {})
        kept = {"format": FORMAT, "at": time.time(), "fingerprint": scan.fingerprint(settings)}
        try:
            storage = scan.current(settings)
            devices, error = [describe(disk) for disk in storage.disks], ""
            layouts = osd_layouts.update(layouts, storage)
        except AgentError as failure:
            unknown = {"available": False, "rejected_reasons": ["Is not known"], "volumes": []}
            devices = [{**disk, **unknown, "free": 0} for disk in known(settings).devices]
            error = str(failure)
        kept |= {"devices": devices, "layouts": layouts, "error": error}
        files.write(place(settings), json.dumps(kept))  # no scan brings back a dead disk's layout


def is_outdated(settings: Settings) -> bool:
    """Whether `refresh` is due. Starts no process."""
    kept = _kept(settings)
    if kept.get("fingerprint") != scan.fingerprint(settings):
        return True
    return not 0 <= time.time() - kept["at"] < (RETRY if kept["error"] else PERIOD)


@contextmanager
def changing(host: Host) -> Iterator[None]:
    """Lock the disks, and refresh the inventory afterwards, also after an error."""
    with host.lock("disks"):
        try:
            yield
        finally:
            refresh(host.settings)


def is_changing(settings: Settings) -> bool:
    """Whether a function is within `changing`, and will renew the inventory at its end."""
    try:
        with (settings.state_dir / "locks" / "disks").open() as lock:
            fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except OSError as error:
        return isinstance(error, BlockingIOError)
    return False


def place(settings: Settings) -> Path:
    """The file in which the inventory is kept."""
    return settings.make_state_dir() / "disks.json"


def _kept(settings: Settings) -> dict[str, Any]:
    try:
        found: dict[str, Any] = json.loads(place(settings).read_text())
    except (FileNotFoundError, ValueError):  # a power cut may leave it empty
        return {}
    return found if found.get("format") == FORMAT else {}


def describe(device: Device, is_disk: bool = True) -> Described:
    """A disk, with the partitions and logical volumes on it as `volumes`."""
    contents = device.contents
    reasons = _reasons(device, is_disk)
    volumes = [each for each in (device, *device.children) if each.volume]
    blocks = [c.osd for c in contents if c.osd and c.osd.role in ("block", "data")]
    osd = min((each for each in blocks if each.id is not None), key=str, default=None)
    is_shared = device.group is not None and [c.kind for c in device.own] == ["osd_group"]
    below = [each for each in dict.fromkeys(device.below()) if is_disk and each is not device]
    return {
        "path": device.path,
        "identity": device.identity,
        "names": sorted(_names(device) - {device.path}),
        "device_id": device.device_id if is_disk else "",
        "sys_api": _kernel_facts(device),
        "available": not reasons,
        "rejected_reasons": reasons,
        "lvs": [_volume(each) for each in volumes],
        "lsm_data": {},
        "ceph_device": any(content.osd for content in contents),
        "osd": osd and {"fsid": osd.fsid, "id": osd.id, "uuid": osd.uuid},
        "holds": [_content(each) for each in _without_implied(contents)],
        "free": device.group.free if device.group and is_shared else 0 if reasons else None,
        "volumes": [
            describe(each, is_disk=False)
            for each in below
            if not each.is_disposable and not any(above.osd for above in each.above())
        ],
    }


def _names(device: Device) -> set[str]:
    paths = device.parents if device.type == "mpath" else ()
    return device.names.union(*(path.names for path in paths))


def _reasons(device: Device, is_disk: bool) -> list[str]:
    reasons = [CONTENT_KINDS[content.kind] for content in guard.obstacles(device)]
    if any(each.ambiguous for each in (device, *device.above())):
        reasons.append("Cannot be told from another device")
    if device.facts.get("ro") == "1":
        reasons.append("read-only")
    if device.facts.get("ID_BUS") == "usb":
        reasons.append("id_bus")
    if device.group and device.group.free < 40 * 1024**2:
        reasons.append("Insufficient space (<10 extents) on vgs")
    if is_disk and device.size < SMALLEST:  # a partition for a WAL may be smaller
        reasons.append("Insufficient space (<5GB)")
    return list(dict.fromkeys(reasons))


def _without_implied(contents: list[Content]) -> list[Content]:
    """Omit a volume group or partition table whose volumes or partitions are listed."""
    implied = {"osd": "osd_group", "volume": "osd_group", "partition": "partition_table"}
    left_out = {implied.get(content.kind) for content in contents}
    return [content for content in contents if content.kind not in left_out]


def _content(content: Content) -> Described:
    osd = dataclasses.asdict(content.osd) if content.osd else None
    return {"kind": content.kind, "path": content.path, "text": content.text, "osd": osd}


def _volume(device: Device) -> Described:
    volume, osd = device.volume, device.osd
    assert volume is not None
    if osd is None:
        return {"name": volume.name, "comment": "not used by ceph"}
    return {
        "name": volume.name,
        "osd_id": str(osd.id) if osd.id is not None else "",
        "osd_fsid": osd.uuid,
        "cluster_fsid": osd.fsid,
        "cluster_name": volume.tags.get("ceph.cluster_name", ""),
        "osdspec_affinity": volume.tags.get("ceph.osdspec_affinity", ""),
        "type": osd.role,
        f"{osd.role}_uuid": volume.uuid,
    }


def _kernel_facts(device: Device) -> Described:
    """`sys_api`. A partition or mapping inherits missing values from its disk."""
    facts: dict[str, str] = {}
    for each in (device, *device.above()):
        facts = {**each.facts, **facts}
    texts = "removable ro vendor model rev sas_address sas_device_handle support_discard rotational"
    scheduler = re.search(r"\[(.*)\]", facts.get("scheduler", ""))
    name = Path(device.node or device.path).name
    return {
        **{key: facts.get(key, "") for key in (*texts.split(), "nr_requests")},
        **_sizes(device, facts),
        "sectors": 0,
        "path": device.path,
        "devname": name,
        "parent": name,
        "type": device.type,
        "device_nodes": ",".join(Path(each.node).name for each in device.parents) or name,
        "id_bus": facts.get("ID_BUS", ""),
        "actuators": "",
        "scheduler_mode": scheduler[1] if scheduler else "",
        "partitions": {
            Path(part.node).name: {
                **_sizes(part, facts),
                "start": part.facts.get("start", "0"),
                "sectors": str(part.size // 512),
                "holders": [Path(each.node).name for each in part.children if each.node],
            }
            for part in device.children
            if part.type == "part"
        },
    }


def _sizes(device: Device, facts: dict[str, str]) -> Described:
    power = min(max(device.size.bit_length() - 1, 0) // 10, 5)
    unit = ("B", "KB", "MB", "GB", "TB", "PB")[power]
    return {
        "size": float(device.size),
        "human_readable_size": f"{device.size / 1024**power:.2f} {unit}",
        "sectorsize": facts.get("sectorsize", "512"),
    }
