"""Placement groups are packed pool by pool, in the order of their numbers."""

from __future__ import annotations

import json
import zlib
from typing import Any, cast

from calamari_agent import placement_groups
from calamari_agent.mon_client import MonClient


def row(pgid: str, **values: Any) -> dict[str, Any]:
    return {
        "pgid": pgid,
        "state": "active+clean",
        "up": [0, 1],
        "acting": [0, 1],
        "up_primary": 0,
        "acting_primary": 0,
        "something_else": 1,
        **values,
    }


def unpacked(block: bytes) -> list[list[Any]]:
    rows: list[list[Any]] = json.loads(zlib.decompress(block))
    return rows


def test_only_the_wanted_pools_are_packed_sorted_by_number() -> None:
    rows = [row("2.10"), row("2.9"), row("12.0"), row("2.a", state="peering"), row("1.0")]
    packed = placement_groups.pack(rows, [2, 12, 7])
    assert sorted(packed) == ["12", "2", "7"]
    assert [each[0] for each in unpacked(packed["2"][0])] == ["2.9", "2.a", "2.10"]
    assert unpacked(packed["2"][0])[1] == ["2.a", "peering", [0, 1], [0, 1], 0, 0]
    assert packed["7"] == []


def test_a_big_pool_comes_in_blocks() -> None:
    rows = [row(f"1.{number:x}") for number in range(placement_groups.BLOCK + 1)]
    blocks = placement_groups.pack(rows, [1])["1"]
    assert [len(unpacked(block)) for block in blocks] == [placement_groups.BLOCK, 1]


class Asked:
    """A client that answers `pg ls` for one pool, as Ceph does."""

    def __init__(self) -> None:
        self.pools: list[int] = []

    def json(self, prefix: str, *, pool: int) -> dict[str, Any]:
        assert prefix == "pg ls"
        self.pools.append(pool)
        rows = [row(f"{pool}.{number}", **STATS) for number in (1, 0)]
        return {"pg_ready": True, "pg_stats": rows}


STATS = {
    "last_scrub_stamp": "2026-11-22T00:26:41.347745+0000",
    "last_deep_scrub_stamp": "0.000000",
    "stat_sum": {"num_objects": 3, "num_bytes": 4096},
}


def test_scrubs_and_contents_come_after_the_fields_that_are_always_there() -> None:
    client = Asked()
    answer = placement_groups.stats(cast(MonClient, client), [4, 2])
    assert client.pools == [4, 2]
    assert answer["fields"][-4:] == ["last_scrub", "last_deep_scrub", "objects", "bytes"]
    (block,) = answer["pools"]["4"]
    assert unpacked(block) == [
        [f"4.{number}", "active+clean", [0, 1], [0, 1], 0, 0,
         "2026-11-22T00:26:41.347745+0000", "0.000000", 3, 4096]
        for number in (0, 1)
    ]  # fmt: skip
