"""The disk layout of each OSD, so that its replacement can get the same.

Layouts are stored, since the disk is usually dead when its layout is needed.
"""

from __future__ import annotations

import time
from typing import Any

from .storage.devices import Device
from .storage.model import Storage

KEPT_FOR = 365 * 86400.0
"""Seconds after the last device of an OSD was seen."""
Layout = dict[str, Any]
Remembered = dict[str, Any]
"""uuid to the layout, and when it was seen."""


def update(remembered: Remembered, storage: Storage) -> Remembered:
    """Add the OSDs that are present now. Missing devices keep their previous values."""
    now = time.time()
    found = {uuid: kept for uuid, kept in remembered.items() if now - kept[1] < KEPT_FOR}
    for uuid in {device.osd.uuid for device in storage.devices if device.osd}:
        before = found[uuid][0] if uuid in found else {}
        found[uuid] = [_layout(uuid, storage.parts_of(uuid), before), now]
    return dict(sorted(found.items()))


def _layout(uuid: str, parts: list[Device], before: Layout) -> Layout:
    layout = {"method": "raw", "encrypted": False, **before, "uuid": uuid}
    for part in parts:
        assert part.osd is not None
        tags = part.volume.tags if part.volume else {}
        if "ceph.osd_fsid" in tags or part.osd.role != "block":
            layout["method"] = "lvm"
        if part.osd.encrypted or part.type == "crypt":
            layout |= {"method": "lvm", "encrypted": True}
        for role in ("db", "wal"):
            if f"ceph.{role}_uuid" in tags:  # even if that disk is missing
                layout.setdefault(role, {"identity": "", "size": None})
        place = part.parents[0] if part.is_disposable else part
        if part.osd.role in ("db", "wal"):
            size = part.size if part.is_disposable else None
            layout[part.osd.role] = {"identity": place.identity, "size": size}
        elif part.osd.role != "journal":
            whole = place.group.size if place.group else part.size
            layout |= {"data": place.identity, "slots": max(1, round(whole / part.size))}
        opened = {child.path for child in part.children if child.type == "crypt"}
        layout["mappings"] = sorted({*layout.get("mappings", ()), *opened})
    return layout
