"""Chooses the flags that keep Ceph from marking a host's OSDs out."""

from __future__ import annotations

from collections.abc import Iterable

from ..cluster.osd_map import OsdMap
from ..rados.flags.scopes import ScopedFlag
from ..rados.holds.settings import Flag


def noout_for(osd_map: OsdMap, osds: Iterable[int]) -> list[Flag]:
    """Return the flag of each CRUSH host that has only these OSDs, and that of each other OSD."""
    left = set(osds)
    out = {osd.id for osd in osd_map.osds if not osd.in_}
    flags = []
    for node in osd_map.tree.nodes:
        if node.type != "host" or left.isdisjoint(node.children):
            continue
        covered = left & covered_by(osd_map, node.name)
        if covered and {*node.children} <= left | out:
            flags.append(Flag(ScopedFlag("noout", "host", node.name)))
            left -= covered
    return flags + noout_for_each(osd_map, left)


def noout_for_each(osd_map: OsdMap, osds: Iterable[int]) -> list[Flag]:
    known = sorted(osd for osd in osds if osd in osd_map.osd_by_id)
    return [Flag(ScopedFlag("noout", "osd", str(osd))) for osd in known]


def covered_by(osd_map: OsdMap, bucket: str) -> set[int]:
    """Return the OSDs that a bucket's flag protects. Ceph looks at only one parent of an OSD."""
    own = {osd_map.bucket_ids.get(bucket)}
    return {osd for osd, paths in osd_map.ancestry.items() if {path[0] for path in paths} == own}
