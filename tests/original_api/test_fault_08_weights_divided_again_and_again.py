"""Fault 8: CRUSH weights were divided by 65536 in place, once more each time a map was looked at."""

from __future__ import annotations

import msgspec

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.resources import crush_dump, crush_node, crush_rule, osd
from tests.fixtures.service.crush_world import ONE, a_map
from tests.fixtures.service.maps_only import Maps


def test_weights_are_the_same_however_often_one_looks() -> None:
    maps = Maps()
    maps.receive(SyncType.OSD_MAP, a_map())
    before = msgspec.json.encode(maps.view.osd_map.crush)
    shown = []
    for _ in range(3):
        shown.append(msgspec.json.encode(crush_node.RESOURCE.rows(maps.view)))
        for resource in (crush_dump.RESOURCE, crush_rule.RESOURCE, osd.RESOURCE):
            resource.rows(maps.view)
    assert shown[0] == shown[1] == shown[2]
    rows = {row["name"]: row for row in msgspec.json.decode(shown[0])}
    assert (rows["default"]["weight"], rows["a"]["weight"]) == (3.0, 2.0)
    assert [item["weight"] for item in rows["a"]["items"]] == [1.0, 1.0]
    assert msgspec.json.encode(maps.view.osd_map.crush) == before
    assert maps.view.osd_map.crush.node_by_id[-5].weight == ONE
