"""Fault 9: for each request and each pool every rule's tree was walked again."""

from __future__ import annotations

import time
from typing import Any

import msgspec
import pytest

from cthulhu.cluster.osd_map import OsdMap
from tests.cluster_state.test_osd_map import big_map

RULES = POOLS = 100


def with_many_rules(osds: int) -> OsdMap:
    """Each third rule takes a rack, the others the root; each pool has a rule of its own."""
    raw: dict[str, Any] = big_map(osds)
    racks = [b["id"] for b in raw["crush"]["buckets"] if b["name"].startswith("rack")]
    raw["crush"]["rules"] = [
        {
            "rule_id": n,
            "rule_name": f"rule{n}",
            "steps": [{"op": "take", "item": racks[n % len(racks)] if n % 3 == 0 else -1}],
        }
        for n in range(RULES)
    ]
    raw["pools"] = [
        {"pool": n + 1, "pool_name": f"pool{n}", "crush_rule": n % RULES} for n in range(POOLS)
    ]
    return msgspec.convert(raw, OsdMap)


@pytest.mark.thorough
def test_ten_thousand_osds_and_a_hundred_rules_are_matched_at_once() -> None:
    osd_map = with_many_rules(10_000)
    began = time.process_time()
    pools = osd_map.pools_by_osd
    first = time.process_time() - began
    assert len(pools) == 10_000
    assert all(len(found) >= POOLS * 2 // 3 for found in pools.values())
    # 40 ms on an idle core; pools times rules times a walk of the tree are minutes.
    assert first < 1.0
    began = time.process_time()
    for _ in range(100):
        assert osd_map.pools_by_osd is pools
        _ = osd_map.osds_by_rule
    assert time.process_time() - began < 0.05


def test_rules_that_take_the_same_share_one_set() -> None:
    osd_map = with_many_rules(1000)
    sets = {id(osds) for osds in osd_map.osds_by_rule.values()}
    taken = {rule.takes for rule in osd_map.crush.rules}
    assert len(sets) == len(taken) < RULES


@pytest.mark.parametrize("pool", [1, 2])
def test_the_pools_of_an_osd_are_those_whose_rule_reaches_it(pool: int) -> None:
    osd_map = with_many_rules(1000)
    reached = osd_map.osds_by_rule[pool - 1]
    for osd_id, pools in osd_map.pools_by_osd.items():
        assert (pool in pools) == (osd_id in reached)
