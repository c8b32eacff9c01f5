"""Lists of placement groups fetch the pools that are read, and no others."""

from __future__ import annotations

import json
import time
import zlib
from typing import Any

import pytest

from cthulhu.cluster import placement_groups
from cthulhu.cluster.placement_groups import FIELDS, GroupList, PgBrief, PlacementGroups
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import NoReply, NotFound, NotReady
from cthulhu.listing.parameters import parse
from cthulhu.listing.rows import query_rows
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import FSID

SIZES = {1: 10_000, 3: 100, 4: 200, 9: 9_000}


class Agent:
    """`ceph.pg_brief` as docs/dev/agent.md promises it, with a note of what it was asked for."""

    def __init__(self) -> None:
        self.asked: list[list[int]] = []
        self.silent = False
        self.state = "active+clean"
        self.unknown: set[str] = set()

    def call(self, function: str, fsid: str, name: str, pools: list[int], timeout: float) -> Any:
        assert (function, fsid, name) == ("ceph.pg_brief", FSID, "ceph")
        if self.silent:
            raise NoReply("silent")
        self.asked.append(pools)
        return {"fields": FIELDS, "pools": {str(pool): self._blocks(pool) for pool in pools}}

    def _blocks(self, pool: int) -> list[bytes]:
        rows = [
            [f"{pool}.{number:x}", self.state, [0, 1], [0, 1], 0, 0]
            for number in range(SIZES[pool])
            if f"{pool}.{number:x}" not in self.unknown
        ]
        return [
            zlib.compress(json.dumps(rows[start : start + 4096]).encode())
            for start in range(0, len(rows), 4096)
        ]


@pytest.fixture
def agent(monkeypatch: pytest.MonkeyPatch) -> Agent:
    monkeypatch.setattr(
        placement_groups, "COST_FACTOR", 0.0
    )  # what a fetch costs makes nothing fresh
    return Agent()


@pytest.fixture
def maps(agent: Agent, monkeypatch: pytest.MonkeyPatch) -> Maps:
    maps = Maps()
    pools = [
        {"pool": pool, "pool_name": f"p{pool}", "pg_num": size, "crush_rule": 0}
        for pool, size in SIZES.items()
    ]
    maps.receive(SyncType.OSD_MAP, {"epoch": 5, "fsid": FSID, "pools": pools})
    maps.receive(SyncType.PG_SUMMARY, {"by_osd": {}, "by_pool": {}, "all": {}})
    monkeypatch.setattr(maps.view, "call", agent.call)
    return maps


def every(maps: Maps) -> GroupList[str]:
    pools = sorted(maps.view.osd_map.pools, key=lambda pool: pool.id)
    return GroupList(maps.view.placement_groups, pools, lambda brief, pool: brief.pgid)


def test_a_page_fetches_its_pool_alone(maps: Maps, agent: Agent) -> None:
    rows = every(maps)
    assert rows[4090:4100] == [f"1.{number:x}" for number in range(4090, 4100)]
    assert agent.asked == [[1]]


def test_a_page_goes_on_into_the_next_pools_which_come_together(maps: Maps, agent: Agent) -> None:
    assert every(maps)[9_999:10_102] == ["1.270f", *(f"3.{n:x}" for n in range(100)), "4.0", "4.1"]
    assert agent.asked == [[1], [3, 4]]


def test_the_length_and_a_place_are_known_without_fetching_anything(
    maps: Maps, agent: Agent
) -> None:
    rows = every(maps)
    assert len(rows) == sum(SIZES.values())
    assert (rows.place_of((1, 7)), rows.place_of((4, 5))) == (7, 10_105)
    assert rows.place_of((2, 7)) == 10_000  # a pool that is gone
    assert agent.asked == []


def test_all_rows_come_in_order_one_after_the_other(maps: Maps, agent: Agent) -> None:
    rows = list(every(maps))
    assert len(rows) == len(set(rows)) == sum(SIZES.values())
    assert (rows[0], rows[10_000], rows[-1]) == ("1.0", "3.0", "9.2327")
    assert agent.asked == [[1], [3, 4], [9]]


def test_rows_are_kept_until_a_map_says_that_they_changed(maps: Maps, agent: Agent) -> None:
    groups = maps.view.placement_groups
    for _ in range(3):
        assert groups.one("3.a")[0].state == "active+clean"
    assert agent.asked == [[3]]
    agent.state = "peering"
    maps.receive(SyncType.PG_SUMMARY, {"by_osd": {}, "by_pool": {}, "all": {"peering": 1}})
    assert groups.one("3.a")[0].state == "peering"


def test_rows_that_cannot_be_fetched_again_are_served_as_unconfirmed(
    maps: Maps, agent: Agent
) -> None:
    first = every(maps)
    assert first[10_000:10_001]
    assert not first.unconfirmed
    agent.silent = True
    maps.receive(SyncType.PG_SUMMARY, {"by_osd": {}, "by_pool": {}, "all": {"peering": 1}})
    second = every(maps)
    assert second[10_000:10_001] == ["3.0"]
    assert second.unconfirmed
    assert second.when == first.when
    with pytest.raises(NoReply):
        list(every(maps)[0:1])


@pytest.mark.parametrize("pgid", ["2.0", "3.64", "1.2710", "77.0"])
def test_a_group_of_an_unknown_pool_or_number_does_not_exist(maps: Maps, pgid: str) -> None:
    with pytest.raises(NotFound):
        maps.view.placement_groups.one(pgid)


def test_a_group_that_nobody_has_reported_yet_is_not_said_to_be_missing(
    maps: Maps, agent: Agent
) -> None:
    agent.unknown = {"3.5"}
    with pytest.raises(NotReady):
        maps.view.placement_groups.one("3.5")
    assert maps.view.placement_groups.one("3.6")[0].pgid == "3.6"


def test_a_partly_reported_pool_is_fetched_again_soon(
    maps: Maps, agent: Agent, monkeypatch: pytest.MonkeyPatch
) -> None:
    now = time.time()
    monkeypatch.setattr(placement_groups.time, "time", lambda: now)
    agent.unknown = {"3.5"}
    assert len(every(maps)[10_000:10_100]) == 99
    agent.unknown = set()
    now += 1
    assert len(every(maps)[10_000:10_100]) == 99
    now += 1.5
    assert len(every(maps)[10_000:10_100]) == 100
    now += 30
    assert len(every(maps)[10_000:10_100]) == 100
    assert agent.asked == [[3, 4], [3]]


def test_what_is_kept_is_bounded(maps: Maps, agent: Agent, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(placement_groups, "MAX_BYTES", 1)
    groups = PlacementGroups(maps.view)
    groups.one("3.0")
    groups.one("4.0")
    groups.one("3.0")
    assert agent.asked == [[3], [4], [3]]


@pytest.mark.thorough
def test_sorting_reads_each_block_once(maps: Maps, monkeypatch: pytest.MonkeyPatch) -> None:
    groups = maps.view.placement_groups
    pools = sorted(maps.view.osd_map.pools, key=lambda pool: pool.id)
    rows = GroupList(groups, pools, lambda brief, pool: brief)
    read: list[bytes] = []
    decoded = groups.decoded

    def noting(block: bytes) -> list[PgBrief]:
        read.append(block)
        return decoded(block)

    monkeypatch.setattr(groups, "decoded", noting)
    listing = parse({"sort": ["-pgid"], "limit": ["3"]})
    assert listing is not None
    page = query_rows(listing, rows, lambda brief: brief.pgid, PgBrief)
    assert [brief.pgid for brief in page["results"]] == ["9.fff", "9.ffe", "9.ffd"]
    assert page["count"] == sum(SIZES.values())
    assert len(read) == 3 + 1 + 1 + 3


def test_a_search_is_cached_until_the_next_fetch(maps: Maps, agent: Agent) -> None:
    first = every(maps).scan()
    assert len(first.rows) == sum(SIZES.values())
    assert every(maps).scan() is first
    agent.state = "peering"
    maps.receive(SyncType.PG_SUMMARY, {"by_osd": {}, "by_pool": {}, "all": {"peering": 1}})
    assert every(maps).scan() is not first
    assert len(maps.view.placement_groups.scans) == 1


@pytest.mark.thorough
def test_more_than_can_be_kept_is_searched_all_the_same(
    maps: Maps, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(placement_groups, "MAX_SCAN_ROWS", 1000)
    assert every(maps).scan().rows == list(every(maps))
    assert not maps.view.placement_groups.scans
