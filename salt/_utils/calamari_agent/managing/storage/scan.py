"""Collect the raw output of the host's tools about its block devices. Read-only.

A `Scan` is plain JSON, so that tests can keep the scans of real hosts.
"""

from __future__ import annotations

import errno
import fnmatch
import glob
import json
import os
import re
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ... import programs
from ...protocol.problems import AgentError, refusal
from ...settings import Settings
from ..standalone.start_osd import read_labels
from . import samples
from .model import Scan, Storage

BLOCKS = Path("/sys/class/block")
UDEV = Path("/run/udev/data")
PROBE_LIMIT = 30.0
"""Seconds after which an unresponsive device counts as unreadable."""
NOT_DISKS = re.compile(r"/dev/(rbd|nbd|drbd|zram|ram|zd|sr|fd)\d")
"""Block devices whose bytes are kept elsewhere, or not at all."""
SYSFS = {
    "removable": "removable", "ro": "ro", "vendor": "device/vendor", "model": "device/model",
    "rev": "device/rev", "sas_address": "device/sas_address",
    "sas_device_handle": "device/sas_device_handle", "support_discard": "queue/discard_granularity",
    "rotational": "queue/rotational", "nr_requests": "queue/nr_requests",
    "scheduler": "queue/scheduler", "sectorsize": "queue/logical_block_size", "start": "start",
    "diskseq": "diskseq",
}  # fmt: skip
PVS = "pv_name,pv_size,pv_free,vg_name,vg_uuid"
LVS = "lv_name,lv_uuid,lv_size,lv_attr,lv_tags,vg_name,vg_uuid,devices"


def current(settings: Settings, path: str | None = None, identity: str | None = None) -> Storage:
    """The current storage. With `path`, only that device, its parents and its children are read, so
    that another, failing disk causes no delay. Raises AgentError."""
    return Storage(scan(settings, path, identity))


def scan(settings: Settings, path: str | None = None, identity: str | None = None) -> Scan:
    """Raises AgentError (`storage_unknown`)."""
    found: Scan = {
        "boot": boot_id(), "lsblk": [], "facts": {}, "links": {}, "pvs": [], "lvs": [],
        "allowed": [], "probes": {},
    }  # fmt: skip
    if settings.devices == ():
        return found
    columns = "NAME,KNAME,TYPE,SIZE,MAJ:MIN,MOUNTPOINT"
    tree = _json("lsblk", "--json", "--bytes", "--paths", "--output", columns)["blockdevices"]
    found["lsblk"] = [row for row in tree if _is_disk(settings, row)]
    rows = {row["kname"]: row for row in _flat(found["lsblk"])}
    found["facts"] = {name: _facts(name, row["maj:min"]) for name, row in rows.items()}
    links = [*glob.glob("/dev/disk/by-*/*"), *glob.glob("/dev/mapper/*"), *glob.glob("/dev/md/*")]
    found["links"] = {link: os.path.realpath(link) for link in sorted(links)}
    found["allowed"] = [name for name in rows if is_allowed(settings, name)]
    has_volumes = any(row["type"] == "lvm" for row in rows.values())
    # The name of a logical volume is known only to LVM
    if has_volumes or (path and not os.path.exists(path)):
        _ask_lvm(found, must=has_volumes)
    found["probes"] = _probe_all(Storage(found).to_probe(path, identity))
    if not found["pvs"] and any("TYPE=LVM2_member" in str(p) for p in found["probes"].values()):
        _ask_lvm(found, must=False)
    return found


def boot_id() -> str:
    """Changes on each boot, when devices get their names."""
    return Path("/proc/sys/kernel/random/boot_id").read_text().strip()


def is_allowed(settings: Settings, path: str) -> bool:
    """Whether the host's settings let us use this device, by any of its names."""
    if settings.devices is None:
        return True
    real = os.path.realpath(path)
    return any(
        fnmatch.fnmatchcase(real, pattern)
        or real in {os.path.realpath(found) for found in glob.glob(pattern)}
        for pattern in settings.devices
    )


def fingerprint(settings: Settings) -> list[Any]:
    """Changes when a device is added, removed, written, mounted or mapped. Starts no process."""
    if settings.devices == ():
        return [boot_id()]
    mounted = {line.split()[0] for line in Path("/proc/self/mounts").read_text().splitlines()}
    disks = [name for name in mounted if name.startswith("/dev/") and not NOT_DISKS.match(name)]
    found: list[Any] = [boot_id(), sorted(disks)]
    for place in sorted(BLOCKS.iterdir()):
        if NOT_DISKS.match(f"/dev/{place.name}") or not _is_wanted(settings, f"/dev/{place.name}"):
            continue
        try:  # udev looks at a device again whenever a program has written to it
            seen = (UDEV / f"b{_text(place / 'dev')}").stat().st_mtime_ns
        except OSError:
            seen = 0
        found.append([place.name, _text(place / "diskseq"), _text(place / "size"), seen])
    return found


def _is_wanted(settings: Settings, name: str) -> bool:
    """Loop devices count only where the settings name them."""
    return not name.startswith("/dev/loop") or (
        any("/loop" in pattern for pattern in settings.devices or ()) and is_allowed(settings, name)
    )


def _is_disk(settings: Settings, row: dict[str, Any]) -> bool:
    name = row["kname"]
    return (
        row["type"] in ("disk", "loop")
        and not NOT_DISKS.match(name)
        and _is_wanted(settings, name)
        and int(row["size"] or 0) > 0
        and os.path.exists(name)
    )


def _flat(rows: list[dict[str, Any]]) -> Iterator[dict[str, Any]]:
    for row in rows:
        yield row
        yield from _flat(row.get("children", []))


def _json(*args: str) -> Any:
    done = programs.run(args, limit=2 * PROBE_LIMIT, more={"LC_ALL": "C.UTF-8"})
    try:
        if not done["status"]:
            # lsblk prints nothing where there is no device
            return json.loads(done["out"].strip() or '{"blockdevices": []}')
    except ValueError:
        pass
    message = done["err"].strip().splitlines()[-1:] or [f"exit status {done['status']}"]
    raise refusal(
        "storage_unknown",
        f"The contents of this host's disks are unknown: `{args[0]}` failed: {message[0].strip()}",
        f"Run `{args[0]}` on the host, and fix the cause",
        done["status"] if done["status"] == errno.ENOENT else errno.EIO,
    )


def _ask_lvm(found: Scan, must: bool) -> None:
    """Without the LVM tools, a physical volume is known only by its signature, as foreign data."""
    args = ["--reportformat", "json", "--units", "b", "--nosuffix", "--options"]
    try:
        found["pvs"] = _json("pvs", *args, PVS)["report"][0]["pv"]
        found["lvs"] = _json("lvs", *args, LVS)["report"][0]["lv"]
    except AgentError as error:
        if must or error.error_code != errno.ENOENT:
            raise
    for row in found["lvs"]:
        row["lv_tags"] = re.sub(r"(secret=)[^,]*", r"\1", row["lv_tags"])


def _text(path: Path) -> str:
    try:
        return path.read_text(errors="replace").strip()
    except OSError:
        return ""


def _facts(name: str, number: str) -> dict[str, str]:
    """What the kernel and udev know without asking the device."""
    place = BLOCKS / name[len("/dev/") :].replace("/", "!")
    facts = {key: _text(place / file) for key, file in SYSFS.items()}
    for line in _text(UDEV / f"b{number}").splitlines():
        if re.match(r"E:(ID_(VENDOR|MODEL|SERIAL|SCSI_SERIAL|WWN|BUS)|DM_MULTIPATH_DEVICE)", line):
            key, _, facts[key] = line[2:].partition("=")
    return {key: value for key, value in facts.items() if value}


def _probe_all(names: list[str]) -> dict[str, dict[str, Any]]:
    """In parallel, in threads that can be abandoned: a read of a failing disk may never return."""
    probes: dict[str, dict[str, Any]] = {}

    def probe(name: str) -> None:
        probes[name] = _probe(name)

    threads = [threading.Thread(target=probe, args=[name], daemon=True) for name in names]
    for thread in threads:
        thread.start()
    deadline = time.monotonic() + PROBE_LIMIT
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))
    silent = {"error": f"no answer within {PROBE_LIMIT:g} s"}
    return {name: probes.get(name, silent) for name in names}


def _probe(name: str) -> dict[str, Any]:
    """blkid has the same exit status for an empty and an unreadable device, so read it first."""
    try:
        with open(name, "rb", buffering=0) as device:
            # OSDs and virtual machines write past the kernel's cache
            os.posix_fadvise(device.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
            for offset, length in samples.edges(device.seek(0, os.SEEK_END)):
                samples.read(device.fileno(), offset, length)
        labels = {str(offset): label for offset, label in read_labels(name).items()}
    except OSError as error:
        return {"error": error.strerror}
    blkid = programs.run(["blkid", "-p", "-o", "export", name], limit=PROBE_LIMIT)
    probe: dict[str, Any] = {"labels": labels, "blkid": blkid}
    # Of several signatures blkid names none, and that of util-linux 2.41 ends as if there were none
    if not re.search("^TYPE=", blkid["out"], re.MULTILINE):
        args = ["wipefs", "--no-act", "--noheadings", "--output", "TYPE", name]
        probe["wipefs"] = programs.run(args, limit=PROBE_LIMIT)
    if not (labels or re.search("^(PT)?TYPE=", blkid["out"], re.MULTILINE)):
        try:
            probe["data_at"] = samples.first_data(name)
        except OSError as error:
            return {"error": error.strerror}
    return probe
