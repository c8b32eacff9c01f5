"""The advice for a large omap object that is a shard of a bucket's index."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from cthulhu.monitoring.health import omap_advice
from cthulhu.monitoring.health.omap_advice import Index, LargeShards, shards_in

ID = "590d60a2-6703-4a10-8856-e7189c87e4ed.4120.3"


def advice(shard: str, index: Index | None) -> str:
    line = (
        f"Large omap object found. Object: 5:a1b2c3d4:::.dir.{ID}{shard}:head PG: 5.2bc34d85 (5.1) "
        "Key count: 240000 Size (bytes): 71000000"
    )
    found = LargeShards(shards_in([line, "Health check failed"]), {ID: index} if index else {})
    osd_map = SimpleNamespace(pool_by_id={5: SimpleNamespace(name="index")})
    held = SimpleNamespace(peek=lambda _: osd_map)
    view: Any = SimpleNamespace(
        state=lambda _: found, release=20, osd_map=osd_map, sync_objects=held
    )
    given = omap_advice.for_large_indexes(view, "")
    assert given
    return given.text


@pytest.mark.parametrize(("shard", "generation"), [("", None), (".7", 0), (".2.7", 2)])
def test_the_bucket_is_named_with_the_command(shard: str, generation: int | None) -> None:
    text = advice(shard, Index("lab/photos", 11, generation))
    assert "`radosgw-admin bucket reshard --bucket=lab/photos --num-shards=59`" in text
    assert "`ceph osd pool deep-scrub index`" in text


def test_a_resharded_bucket_needs_only_the_scrub() -> None:
    assert "bucket reshard" not in advice(".7", Index("photos", 59, 1))


def test_a_key_that_cannot_read_the_name_gets_the_id() -> None:
    assert ID in advice(".7", None)
