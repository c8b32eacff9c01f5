"""Tells the OSDs that are created during a movement from those that were there."""

from __future__ import annotations

from ..cluster.osd_map import Osd, OsdMap
from ..errors import listed
from .record import Record


def has_booted(osd: Osd) -> bool:
    """An id that is used again keeps the `up_from` of its earlier disk."""
    return bool(osd.up_from) and not osd.destroyed and "new" not in osd.state


def has_weight(osd: Osd, osd_map: OsdMap) -> bool:
    node = osd_map.osd_node_by_id.get(osd.id)
    return node is not None and node.crush_weight > 0


def takes_data(osd: Osd, osd_map: OsdMap) -> bool:
    return bool(osd.in_) and has_weight(osd, osd_map)


def arrived(record: Record, osd_map: OsdMap) -> list[Osd]:
    """While the movement awaits them: those that are up, and in the CRUSH tree."""
    placed = {node.id for node in osd_map.tree.nodes}
    return [
        osd
        for osd in osd_map.osds
        if osd.up and osd.id in placed and record.uuids.get(osd.id) != osd.uuid
    ]


def not_held_back(record: Record, osd_map: OsdMap) -> list[str]:
    """Warnings about OSDs that neither the initial weight nor `noin` keeps empty."""
    found = [
        f"osd.{osd.id} is destroyed but still in, so its replacement gets its degraded PGs at once"
        for osd in osd_map.osds
        if osd.destroyed and takes_data(osd, osd_map)
    ]
    return found + [
        f"osd.{osd.id} has started in and with a CRUSH weight, so its first backfills were not paced"
        for osd in arrived(record, osd_map)
        if takes_data(osd, osd_map)
    ]


def left_out(record: Record, osd_map: OsdMap) -> list[str]:
    """About new OSDs that the movement's settings have kept empty, and that it has not counted:
    they have come too late, or it ends too early."""
    if record.empty_at_start is None:
        return []
    old = set(record.empty_at_start)
    empty = [
        osd
        for osd in osd_map.osds
        if osd.up and not takes_data(osd, osd_map)
        if osd.uuid not in old and osd.id not in record.before.reweights
    ]
    groups = {
        "at the CRUSH weight 0": [osd for osd in empty if not has_weight(osd, osd_map)],
        "out": [osd for osd in empty if has_weight(osd, osd_map)],
    }
    return [
        f"Not added, and left {how}: {listed([f'osd.{osd.id}' for osd in osds], 10)}"
        for how, osds in groups.items()
        if osds
    ]


def awaiting_disks(osd_map: OsdMap) -> list[int]:
    """Return the destroyed OSDs that keep their weight. Ceph marks the next disk in when it boots."""
    return [osd.id for osd in osd_map.osds if not has_booted(osd) and has_weight(osd, osd_map)]
