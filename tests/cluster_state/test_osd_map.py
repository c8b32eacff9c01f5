"""The OSD map, typed: what is computed from it is computed once, and nothing in it is changed."""

from __future__ import annotations

import time
from typing import Any

import msgspec
import pytest

from cthulhu.cluster.osd_map import OsdMap
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.resources import osd
from tests.fixtures.service.maps_only import Maps

WEIGHT = 0x10000


def big_map(osds: int = 10_000, per_host: int = 24, hosts_per_rack: int = 20) -> dict[str, Any]:
    """A root with racks with hosts with OSDs, as `osd dump`, `osd tree` and `crush dump` print it."""
    hosts = [list(range(first, min(first + per_host, osds))) for first in range(0, osds, per_host)]
    host_ids = [-1000 - number for number in range(len(hosts))]
    racks = [
        host_ids[first : first + hosts_per_rack]
        for first in range(0, len(host_ids), hosts_per_rack)
    ]
    rack_ids = [-10 - number for number in range(len(racks))]
    children = {
        -1: rack_ids,
        **dict(zip(rack_ids, racks, strict=True)),
        **dict(zip(host_ids, hosts, strict=True)),
    }

    def kind(bucket: int) -> str:
        return "root" if bucket == -1 else "rack" if bucket > -1000 else "host"

    nodes = [
        {"id": bucket, "name": f"{kind(bucket)}{-bucket}", "type": kind(bucket), "children": below}
        for bucket, below in children.items()
    ]
    buckets = [
        {
            "id": node["id"],
            "name": node["name"],
            "type_name": node["type"],
            "weight": WEIGHT * 4,
            "items": [{"id": child, "weight": WEIGHT} for child in node["children"]],
        }
        for node in nodes
    ]
    take_all = {"rule_id": 0, "rule_name": "all", "steps": [{"op": "take", "item": -1}]}
    take_rack = {"rule_id": 1, "rule_name": "rack", "steps": [{"op": "take", "item": rack_ids[0]}]}
    return {
        "epoch": 7,
        "osds": [
            {"osd": n, "uuid": f"u{n}", "up": 1, "in": 1, "weight": 1.0, "state": ["exists", "up"]}
            for n in range(osds)
        ],
        "pools": [{"pool": n, "pool_name": f"pool{n}", "crush_rule": n % 2} for n in range(1, 41)],
        "tree": {"nodes": nodes, "stray": []},
        "crush": {"buckets": buckets, "rules": [take_all, take_rack]},
        "osd_metadata": [{"id": n, "hostname": f"h{n // per_host}"} for n in range(osds)],
    }


@pytest.fixture(scope="module")
def raw() -> bytes:
    return msgspec.json.encode(big_map())


def decode(raw: bytes) -> OsdMap:
    return msgspec.json.decode(raw, type=OsdMap, strict=False)


@pytest.mark.thorough
def test_the_rows_of_ten_thousand_osds_are_made_quickly(raw: bytes) -> None:
    maps = Maps()
    began = time.process_time()
    maps.receive(SyncType.OSD_MAP, msgspec.json.decode(raw))
    body = msgspec.json.encode(osd.RESOURCE.rows(maps.view))
    # A second: the original needed one walk for each pool and rule.
    assert time.process_time() - began < 5.0
    rows = msgspec.json.decode(body)
    assert len(rows) == 10_000
    assert rows[0]["pools"] == list(range(1, 41))
    assert rows[-1]["pools"] == list(range(2, 41, 2))
    assert rows[25]["crush_node_ancestry"] == [[-1001, -10, -1]]


def test_weights_are_as_the_mon_printed_them_however_often_one_looks(raw: bytes) -> None:
    osd_map = decode(raw)
    for _ in range(3):
        assert osd_map.osd_by_id[0].weight == 1.0
        assert osd_map.crush.buckets[0].weight == WEIGHT * 4
        assert osd_map.crush.buckets[0].items[0].weight == WEIGHT
        _ = osd_map.pools_by_osd, osd_map.osds_by_rule, osd_map.ancestry
    assert msgspec.json.encode(osd_map.crush) == msgspec.json.encode(decode(raw).crush)


@pytest.mark.parametrize("name", ["osds_by_rule", "pools_by_osd", "ancestry", "osd_by_id"])
def test_what_a_map_implies_is_computed_once(raw: bytes, name: str) -> None:
    osd_map = decode(raw)
    assert getattr(osd_map, name) is getattr(osd_map, name)


def test_an_osd_in_two_roots_has_two_paths() -> None:
    raw = {
        "epoch": 1,
        "osds": [{"osd": 0}],
        "tree": {
            "nodes": [
                {"id": -1, "name": "default", "type": "root", "children": [-2]},
                {"id": -2, "name": "a", "type": "host", "children": [0]},
                {"id": -3, "name": "flash", "type": "root", "children": [-4]},
                {"id": -4, "name": "a-flash", "type": "host", "children": [0]},
                {"id": 0, "name": "osd.0", "type": "osd"},
            ]
        },
    }
    assert msgspec.convert(raw, OsdMap).ancestry == {0: [[-2, -1], [-4, -3]]}


def test_fields_that_a_release_lacks_have_defaults() -> None:
    osd_map = msgspec.convert({"epoch": "12", "unknown": 1}, OsdMap, strict=False)
    assert (osd_map.epoch, osd_map.pools, osd_map.flag_names) == (12, [], frozenset())
    assert osd_map.pools_by_osd == {}
