"""The states of a pool's placement groups come as runs, one per group that the OSD map has."""

from __future__ import annotations

import json
import zlib
from typing import Any

import pytest

from calamari_api.resources.pg_states import PgStatesRow
from cthulhu.cluster.placement_groups import FIELDS
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import NotFound
from cthulhu.resources.pg_states import RESOURCE
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import FSID

CLEAN, DEGRADED = "active+clean", "active+undersized+degraded"
GROUPS = {7: [CLEAN] * 5000 + [DEGRADED, DEGRADED, CLEAN], 9: []}


@pytest.fixture
def maps(monkeypatch: pytest.MonkeyPatch) -> Maps:
    maps = Maps()
    pools = [
        {"pool": 9, "pool_name": "new", "pg_num": 3, "crush_rule": 0},
        {"pool": 7, "pool_name": "big", "pg_num": 5003, "crush_rule": 0},
    ]
    maps.receive(SyncType.OSD_MAP, {"epoch": 5, "fsid": FSID, "pools": pools})
    maps.receive(SyncType.PG_SUMMARY, {"by_osd": {}, "by_pool": {}, "all": {}})

    def call(function: str, fsid: str, name: str, pools: list[int], timeout: float) -> Any:
        return {"fields": FIELDS, "pools": {str(pool): blocks(pool) for pool in pools}}

    monkeypatch.setattr(maps.view, "call", call)
    return maps


def blocks(pool: int, missing: frozenset[int] = frozenset()) -> list[bytes]:
    rows = [
        [f"{pool}.{number:x}", state, [0, 1], [0, 1], 0, 0]
        for number, state in enumerate(GROUPS[pool])
        if number not in missing
    ]
    return [
        zlib.compress(json.dumps(rows[start : start + 4096]).encode())
        for start in range(0, len(rows), 4096)
    ]


def test_each_pool_is_one_row_of_a_few_runs(maps: Maps) -> None:
    rows = RESOURCE.fetch(maps.view, {}).value
    assert rows == [
        PgStatesRow(7, "big", 5003, [CLEAN, DEGRADED], [(0, 5000), (1, 2), (0, 1)]),
        PgStatesRow(9, "new", 3, ["unknown"], [(0, 3)]),
    ]


def test_one_pool_is_reported_alone_and_one_that_is_not_there_is_not_found(maps: Maps) -> None:
    assert RESOURCE.fetch_one(maps.view, 9).value.name == "new"
    with pytest.raises(NotFound):
        RESOURCE.fetch_one(maps.view, 8)


def test_groups_that_nobody_has_reported_leave_no_gap(
    maps: Maps, monkeypatch: pytest.MonkeyPatch
) -> None:
    def call(function: str, fsid: str, name: str, pools: list[int], timeout: float) -> Any:
        missing = frozenset({0, 4999, 5002})
        return {"fields": FIELDS, "pools": {str(pool): blocks(pool, missing) for pool in pools}}

    monkeypatch.setattr(maps.view, "call", call)
    row = RESOURCE.fetch_one(maps.view, 7).value
    assert [(row.states[index], count) for index, count in row.runs] == [
        ("unknown", 1),
        (CLEAN, 4998),
        ("unknown", 1),
        (DEGRADED, 2),
        ("unknown", 1),
    ]
