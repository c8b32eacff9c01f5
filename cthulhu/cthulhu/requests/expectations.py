"""Expectations: the effect of a request on the OSD map, as plain data.

They show whether the held map includes the change, and, after a crash, whether it was made.
"""

from __future__ import annotations

from typing import Any

import msgspec

from ..cluster.osd_map import OsdMap
from .crush_expectations import CrushExpectation
from .osd_expectations import OsdDestroyed, OsdGone, OsdLost, PartFlagIs
from .pool_expectations import PoolExists, PoolGone, PoolIs, ProfileIs, SnapshotIs, TierIs

REWEIGHT_STEP = 1e-4
"""Tolerance: the mon stores weights from 0 to 1 as 16-bit fractions."""
CRUSH_WEIGHT_STEP = 2e-5
"""The CRUSH map stores weights in units of 1/65536."""


class OsdIs(msgspec.Struct, frozen=True, tag="osd"):
    """OSD `id` has these values: `in` (boolean), `reweight` and `primary_affinity` (0 to 1),
    `crush_weight`, `device_class` (None: none)."""

    id: int
    values: dict[str, Any]

    def holds(self, osd_map: OsdMap) -> bool:
        osd = osd_map.osd_by_id.get(self.id)
        if osd is None:
            return False
        node = osd_map.osd_node_by_id.get(self.id)
        actual: dict[str, Any] = {
            "in": bool(osd.in_),
            "reweight": osd.weight,
            "primary_affinity": osd.primary_affinity,
            "crush_weight": node.crush_weight if node else -1.0,
            "device_class": (node.device_class or None) if node else None,
        }
        return all(_same(name, actual[name], value) for name, value in self.values.items())


def _same(name: str, actual: Any, wanted: Any) -> bool:
    if name == "device_class":
        return bool(actual == wanted)
    step = CRUSH_WEIGHT_STEP if name == "crush_weight" else REWEIGHT_STEP
    return abs(float(actual) - float(wanted)) < step


class OsdWentDown(msgspec.Struct, frozen=True, tag="osd_down"):
    """OSD `id` is down, or was at some epoch later than `after`."""

    id: int
    after: int

    def holds(self, osd_map: OsdMap) -> bool:
        osd = osd_map.osd_by_id.get(self.id)
        return osd is not None and (not osd.up or osd.down_at > self.after)


class FlagIs(msgspec.Struct, frozen=True, tag="flag"):
    """The cluster-wide OSD flag is set, or is not."""

    name: str
    set: bool

    def holds(self, osd_map: OsdMap) -> bool:
        names = {"pauserd", "pausewr"} if self.name == "pause" else {self.name}
        if self.set:
            return names <= osd_map.flag_names
        return names.isdisjoint(osd_map.flag_names)


Expectation = (
    OsdIs
    | OsdWentDown
    | FlagIs
    | PoolExists
    | PoolGone
    | PoolIs
    | ProfileIs
    | SnapshotIs
    | TierIs
    | OsdLost
    | OsdDestroyed
    | OsdGone
    | PartFlagIs
    | CrushExpectation
)


def all_hold(expectations: list[Expectation], osd_map: OsdMap) -> bool:
    return all(expectation.holds(osd_map) for expectation in expectations)
