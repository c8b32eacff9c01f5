"""Summaries of new maps for the stream, which often save a browser from fetching them."""

from __future__ import annotations

from typing import Any

from .maps import Health, PgSummary
from .osd_map import OsdMap
from .sync_objects import SyncObject

MAX_CHANGES = 100


def summary_of(old: SyncObject | None, new: SyncObject) -> dict[str, Any]:
    """The `summary` of a `map` message (docs/api.md)."""
    data = new.data
    if isinstance(data, OsdMap):
        return _osd_map(old.data if old else None, data)
    if isinstance(data, Health):
        return {"status": data.level, "checks": len(data.checks)}
    if isinstance(data, PgSummary):
        return {"all": data.all}
    return {}


def _osd_map(old: OsdMap | None, new: OsdMap) -> dict[str, Any]:
    before = {osd.id: (osd.up, osd.in_) for osd in old.osds} if old else {}
    changed = [
        {"id": osd.id, "up": bool(osd.up), "in": bool(osd.in_)}
        for osd in new.osds
        if old is not None and before.get(osd.id) != (osd.up, osd.in_)
    ]
    return {
        "epoch": new.epoch,
        "num_osds": len(new.osds),
        "num_up": sum(1 for osd in new.osds if osd.up),
        "num_in": sum(1 for osd in new.osds if osd.in_),
        "changed": changed[:MAX_CHANGES],
    }
