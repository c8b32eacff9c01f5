"""Expectations about removed OSDs, and about flags on OSDs, buckets and device classes."""

from __future__ import annotations

import msgspec

from ..cluster.osd_map import OsdMap


class OsdLost(msgspec.Struct, frozen=True, tag="osd_lost"):
    """OSD `id` was declared lost in an epoch later than `after`."""

    id: int
    after: int

    def holds(self, osd_map: OsdMap) -> bool:
        osd = osd_map.osd_by_id.get(self.id)
        return osd is not None and osd.lost_at > self.after


class OsdDestroyed(msgspec.Struct, frozen=True, tag="osd_destroyed"):
    id: int

    def holds(self, osd_map: OsdMap) -> bool:
        osd = osd_map.osd_by_id.get(self.id)
        return osd is not None and osd.destroyed


class OsdGone(msgspec.Struct, frozen=True, tag="osd_gone"):
    """The OSD is not in the map; another one may have taken its id."""

    id: int
    uuid: str

    def holds(self, osd_map: OsdMap) -> bool:
        osd = osd_map.osd_by_id.get(self.id)
        return osd is None or osd.uuid != self.uuid


class PartFlagIs(msgspec.Struct, frozen=True, tag="part_flag"):
    """Whether a flag is set on an OSD, a CRUSH bucket or a device class, according to `scope`."""

    flag: str
    scope: str
    target: str
    set: bool

    def holds(self, osd_map: OsdMap) -> bool:
        return (self.flag in osd_map.flags_of_part(self.scope, self.target)) == self.set
