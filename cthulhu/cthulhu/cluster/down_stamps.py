"""When each OSD was last marked down. The typed OSD map leaves that out, because it is rarely needed."""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime

import msgspec

from .sync_objects import SyncType
from .view import ClusterView


class _ExtraInfo(msgspec.Struct, gc=False):
    osd: int
    down_stamp: str = ""


class _Dump(msgspec.Struct):
    osd_xinfo: list[_ExtraInfo] = []


def down_stamps(view: ClusterView) -> dict[int, float]:
    """Return epoch seconds on the monitors' clock, by OSD, as far as the map has them."""
    stamps = {}
    with suppress(msgspec.DecodeError):
        for info in msgspec.json.decode(view.object(SyncType.OSD_MAP).raw, type=_Dump).osd_xinfo:
            # An OSD that was never down has `0.000000`
            with suppress(ValueError):
                stamps[info.osd] = datetime.fromisoformat(info.down_stamp).timestamp()
    return stamps
