"""How full the OSDs are, and how far the full ratio may be raised. A missing figure means no."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass
from typing import NamedTuple

import msgspec

from ...base.yielding import Yielder, yielding
from ...cluster import replies
from ...cluster.config_dump import RunningOption, Value, options_in
from ...cluster.osd_map import OsdMap
from ...cluster.reply_types import Always
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import ClusterUnavailable, Conflict
from ...unclean.words import named_osds

FAILSAFE = "osd_failsafe_full_ratio"
DEFAULT_FAILSAFE = 0.97
"""An OSD refuses all writes there, whatever the map says. A higher value is not relied on."""
STEP = 0.01
"""A raise leaves this much room above the fullest OSD."""
LEAST_STEP = 0.002
MARGIN = 0.005
"""Clients go on writing for some seconds after an OSD has passed a ratio."""
RESERVE_KIB = 1 << 20
"""BlueStore compacts its RocksDB when it starts. It keeps this much free, and the size of that
database once more."""
ASKED_OSDS = 5
"""Of this many full OSDs, the running configuration is read. It includes their ceph.conf."""


class Fill(msgspec.Struct, gc=False):
    """A row of `osd df`, sizes in KiB. They are 0 for an OSD that has not reported."""

    id: int
    kb: Always[int] = 0
    kb_used: Always[int] = 0
    kb_avail: Always[int] = 0
    kb_used_data: Always[int] = 0
    kb_used_omap: Always[int] = 0
    kb_used_meta: Always[int] = 0

    @property
    def is_reported(self) -> bool:
        return self.kb > 0 and min(msgspec.structs.astuple(self)) >= 0

    @property
    def ratio(self) -> float:
        return self.kb_used / self.kb

    @property
    def highest_ratio(self) -> float:
        """Return the ratio at which only its reserve is left. A DB device adds only to `kb`."""
        reserve = RESERVE_KIB + self.kb_used_omap + self.kb_used_meta
        return (min(self.kb, self.kb_used + self.kb_avail) - reserve) / self.kb


class _OsdDf(msgspec.Struct):
    nodes: list[Fill]
    stray: list[Fill] = []


Fills = Mapping[int, Fill]
"""By id, of the OSDs that are up and have reported."""


class Figures(NamedTuple):
    fills: Fills
    failsafe: float
    """The lowest failsafe ratio that is configured."""


@dataclass(frozen=True)
class Limit:
    ratio: float
    why: str
    """A clause that says why the full ratio must not be higher."""


def percent(ratio: float) -> str:
    return f"{ratio * 100:.3g} %"


def full_osds(osd_map: OsdMap) -> list[int]:
    """Return those that stop the writes to their pools."""
    return [osd.id for osd in osd_map.osds if "full" in osd.state and osd.up and osd.in_]


def read_figures(view: ClusterView) -> Figures:
    """Raises ClusterUnavailable if they may be old, and what `view.ask` raises."""
    doubt = view.manager_contact.doubt
    if why := doubt.sentence if doubt else view.why_stale(SyncType.OSD_MAP):
        raise ClusterUnavailable(f"How full the OSDs are is not known. {why}")
    serving = [osd.id for osd in view.osd_map.osds if osd.up and osd.in_]
    asked = full_osds(view.osd_map)[:ASKED_OSDS] or serving[:1]
    shows = [("config show", {"who": f"osd.{osd}", "__target__": ["mgr"]}) for osd in asked]
    commands = [("osd df", {}), ("config dump", {}), *shows]
    usage, stored, *shown = view.asker.ask(commands, resume=False)
    found = replies.read(usage, _OsdDf, "osd df", Yielder())
    up = {osd.id for osd in view.osd_map.osds if osd.up}
    rows = yielding([*found.nodes, *found.stray])
    fills = {row.id: row for row in rows if row.id in up and row.is_reported}
    values = [option.value for option in options_in(stored) if option.name == FAILSAFE]
    for reply in shown:
        running = replies.read(reply, list[RunningOption], "config show")
        values += [option.value for option in running if option.name == FAILSAFE]
    return Figures(fills, min([DEFAULT_FAILSAFE, *map(_as_ratio, values)]))


def _as_ratio(value: Value) -> float:
    """An OSD takes a value above 1 for a percentage. What is no number allows no raise."""
    try:
        number = float(value)
    except ValueError:
        return 0.0
    if not math.isfinite(number):
        return 0.0
    return number / 100 if number > 1 else number


def unreported(osd_map: OsdMap, fills: Fills) -> list[int]:
    """Return the OSDs that are in, and whose fill is not known."""
    return [osd.id for osd in osd_map.osds if osd.in_ and osd.id not in fills]


def limit_of(osd_map: OsdMap, fills: Fills, failsafe: float) -> Limit:
    """Return the highest full ratio. It applies to all OSDs, so each of them must keep its reserve.

    It does not depend on the present ratio, so repeated raises cannot pass it.
    """
    limits = [Limit(failsafe - MARGIN, f"the OSDs refuse all writes at {percent(failsafe)}")]
    inside = [fills[osd.id] for osd in osd_map.osds if osd.in_ and osd.id in fills]
    if tightest := min(inside, key=lambda fill: fill.highest_ratio, default=None):
        why = f"osd.{tightest.id} needs its remaining space to be able to start"
        limits.append(Limit(tightest.highest_ratio, why))
    return min(limits, key=lambda limit: limit.ratio)


def raised_ratio(osd_map: OsdMap, fills: Fills, failsafe: float) -> float:
    """Return the full ratio that lets writes go on. Raises Conflict if none is safe."""
    if unknown := unreported(osd_map, fills):
        raise _refusal(f"it is not known how much space is left on {named_osds(unknown)}")
    if not osd_map.nearfull_ratio <= osd_map.backfillfull_ratio <= osd_map.full_ratio:
        raise _refusal("the nearfull, backfillfull and full ratios are not in ascending order")
    fullest = max([osd_map.full_ratio, *(fills[osd.id].ratio for osd in osd_map.osds if osd.in_)])
    limit = limit_of(osd_map, fills, failsafe)
    # Ceph keeps its ratios with less precision, so 0.95 arrives as 0.94999999
    ratio = math.floor(min(fullest + STEP, limit.ratio) * 1000 + 0.001) / 1000
    if ratio < fullest + LEAST_STEP:
        raise _refusal(limit.why)
    return ratio


def _refusal(why: str) -> Conflict:
    return Conflict(f"The full ratio cannot be raised safely, because {why}")


def is_used_up(osd_map: OsdMap, fills: Fills) -> bool:
    """Return whether an OSD has reached the full ratio. The map says so for some seconds longer."""
    return any(fill.ratio > osd_map.full_ratio - LEAST_STEP / 2 for fill in fills.values())


def has_room(osd_map: OsdMap, fills: Fills, ratio: float) -> bool:
    """Return whether all OSDs that take writes are known to be well below this ratio."""
    serving = [osd.id for osd in osd_map.osds if osd.up and osd.in_]
    return bool(serving) and all(
        osd in fills and fills[osd].ratio < ratio - MARGIN for osd in serving
    )
