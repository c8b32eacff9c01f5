"""Snapshots of pools: made, removed, and refused where a client makes its own."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import Conflict, Invalid, NotFound
from cthulhu.requests.expectations import all_hold
from cthulhu.resources.snapshot import RESOURCE, SnapshotRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import as_osd_map

from .test_pool_factory import POOL, a_map

SNAP = {"snapid": 3, "name": "monday", "stamp": "2026-11-21T17:20:28.512070+0000"}
KEPT = POOL | {"pool_snaps": [SNAP]}


def factory_for(*pools: dict[str, Any]) -> Checked:
    cluster = Maps()
    cluster.receive(SyncType.OSD_MAP, a_map(*pools))
    return Checked("snapshot", SnapshotRequestFactory(cluster.view))


def test_a_snapshot_is_created() -> None:
    plan = factory_for(POOL).create({"pool": 1, "name": "monday"})
    assert plan is not None
    assert plan.commands == [("osd pool mksnap", {"pool": "data", "snap": "monday"})]
    assert all_hold(plan.expect, as_osd_map(a_map(KEPT)))
    assert not all_hold(plan.expect, as_osd_map(a_map(POOL)))


def test_a_snapshot_is_removed() -> None:
    plan = factory_for(KEPT).delete((1, 3))
    assert plan is not None
    assert plan.commands == [("osd pool rmsnap", {"pool": "data", "snap": "monday"})]
    assert all_hold(plan.expect, as_osd_map(a_map(POOL)))


@pytest.mark.parametrize(
    ("pool", "word"),
    [
        (KEPT, "already exists"),
        (POOL | {"flags_names": "hashpspool,selfmanaged_snaps"}, "unmanaged snaps mode"),
    ],
)
def test_a_snapshot_that_would_do_harm_is_refused(pool: dict[str, Any], word: str) -> None:
    with pytest.raises(Conflict) as caught:
        factory_for(pool).create({"pool": "1", "name": "monday"})
    assert word in caught.value.detail


def test_a_snapshot_of_a_pool_of_rbd_has_a_risk() -> None:
    pool = POOL | {"application_metadata": {"rbd": {}}}
    plan = factory_for(pool).create({"pool": 1, "name": "monday"})
    assert [risk.code for risk in plan.risks] == ["blocks_snapshots"]


def test_pool_and_name_must_be_there() -> None:
    factory = factory_for(POOL)
    for attributes in ({"name": "x"}, {"pool": 1}, {"pool": 1, "name": "a\x00"}):
        with pytest.raises(Invalid):
            factory.create(attributes)
    for pool, error in ((9, NotFound), ("x", Invalid), ("1.5", Invalid), (-1, Invalid)):
        with pytest.raises(error):
            factory.create({"pool": pool, "name": "monday"})


def test_snapshots_are_listed_by_pool() -> None:
    view = factory_for(KEPT, POOL | {"pool": 2, "pool_name": "other"}).view
    (row,) = rows = RESOURCE.rows(view)
    assert (row.id, row.name, row.created_at) == (
        "1.3",
        "monday",
        "2026-11-21T17:20:28.512070+00:00",
    )
    assert list(RESOURCE.select(view, rows, {"pool": ["2"]})) == []
    assert list(RESOURCE.select(view, rows, {"pool": ["1"]})) == [row]
    with pytest.raises(NotFound):
        RESOURCE.select(view, rows, {"pool": ["7"]})
    assert RESOURCE.parse_id("1.3") == RESOURCE.id_of(row)
    for text in ("1", "1.x", "monday", "1.3.4"):
        with pytest.raises(NotFound):
            RESOURCE.parse_id(text)
