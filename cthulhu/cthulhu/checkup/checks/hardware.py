"""The memory and the DB devices that OSDs report."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from calamari_api.scopes import Scope

from ...cluster.osd_map import OsdMap, OsdMetadata
from ...errors import listed
from ..check import DOCS, WARNING, Found, Unknown, check

HARDWARE = f"{DOCS}start/hardware-recommendations/"
GIB = 2**30
LEAST_MEMORY = 2 * GIB
MOST_OSDS_OF_A_DB_DEVICE = 15
"""Ceph's advice for NVMe. That for SATA is lower, but a device's name does not tell its speed."""


def _running(osd_map: OsdMap) -> list[OsdMetadata]:
    known = osd_map.metadata_by_id
    return [known.get(osd.id) or OsdMetadata(osd.id) for osd in osd_map.osds if osd.up]


@check(
    WARNING,
    "A host has too little memory for its OSDs",
    "They are slow, and during a recovery the kernel can kill them for lack of memory.",
    HARDWARE,
    Scope.OSD,
    guards=False,
)
def too_little_memory(osd_map: OsdMap) -> Iterator[Found | Unknown]:
    running = _running(osd_map)
    counts = Counter(
        (osd.hostname, int(osd.mem_total_kb) << 10) for osd in running if osd.mem_total_kb.isdigit()
    )
    if silent := len(running) - counts.total():
        yield Unknown(f"{silent} OSDs have not reported the memory of their host")
    short = [
        f"{host} ({memory / GIB:.1f} GiB for {count} OSDs)"
        for (host, memory), count in sorted(counts.items())
        if memory < count * LEAST_MEMORY
    ]
    if short:
        yield Found(
            f"There is less than 2 GiB of RAM for each OSD on {listed(short, 5)}",
            "Add memory. By default an OSD uses 4 GiB.",
        )


@check(
    WARNING,
    "Too many OSDs share a DB device",
    "It limits their speed, and all of them are lost if it fails.",
    HARDWARE,
    Scope.OSD,
    guards=False,
)
def shared_db_device(osd_map: OsdMap) -> Iterator[Found | Unknown]:
    reporting = {osd.id for osd in osd_map.osd_metadata if osd.hostname}
    if any(osd.up and osd.id not in reporting for osd in osd_map.osds):
        yield Unknown("Some OSDs have not reported their devices")
    counts = Counter(
        (osd.hostname, device)
        for osd in _running(osd_map)
        for device in {osd.bluefs_db_devices, osd.bluefs_wal_devices}
        # Several disks can be a mirror
        if device and device != osd.bluestore_bdev_devices and "," not in device
    )
    crowded = [
        f"{device} on {host} ({count} OSDs)"
        for (host, device), count in sorted(counts.items())
        if count > MOST_OSDS_OF_A_DB_DEVICE
    ]
    if crowded:
        yield Found(
            f"More than {MOST_OSDS_OF_A_DB_DEVICE} OSDs have their DB or WAL on {listed(crowded, 5)}",
            "Add DB devices, and move some of the DBs with `ceph-volume lvm migrate`.",
        )
