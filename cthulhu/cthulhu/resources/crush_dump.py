"""The CRUSH map as `osd crush dump` prints it, with its version."""

from __future__ import annotations

from typing import Any

import msgspec

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import ClusterResource


class _Held(msgspec.Struct):
    """The parts of the cached OSD map that are needed; the dump is not decoded."""

    crush_version: int = 0
    crush: dict[str, msgspec.Raw] = {}


class CrushDumpResource(ClusterResource):
    maps = (SyncType.OSD_MAP,)

    def rows(self, view: ClusterView) -> Any:
        """`{"version", "devices", "types", "buckets", "rules", "tunables", "choose_args"}`."""
        raw = view.object(SyncType.OSD_MAP).raw
        held = msgspec.json.decode(raw, type=_Held, strict=False)
        return {"version": held.crush_version, **held.crush}


RESOURCE = CrushDumpResource()
