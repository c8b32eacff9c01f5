"""Remarks about pool settings that do no harm: uneven PGs, and no application."""

from __future__ import annotations

from typing import Any

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.resources.pool import PoolRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.fixtures.service.maps_only import Maps

from .test_pool_factory import POOL, a_map


def warned(pool: dict[str, Any] | None = None, release: str = "pacific", **given: Any) -> list[str]:
    """Return the warnings, each with its field."""
    cluster = Maps()
    cluster.receive(SyncType.OSD_MAP, a_map(POOL | (pool or {})) | {"require_osd_release": release})
    cluster.receive(SyncType.CONFIG, {"mon_allow_pool_size_one": "true"})
    factory = Checked("pool", PoolRequestFactory(cluster.view))
    new = {"name": "new", "pg_num": 8} | given
    plan = factory.create(new) if pool is None else factory.update(1, given)
    assert plan is not None
    return [f"{one.field}: {one.message}" for one in plan.warnings]


def test_a_number_of_pgs_is_remarked_on_only_when_it_is_set() -> None:
    assert warned() == warned({"pg_num": 33, "pg_num_target": 33}, quota_max_bytes=5) == []
    (told,) = warned(pg_num=33)
    assert told.startswith("pg_num: ")
    assert "Use 32 or 64" in told


def test_from_ceph_18_on_a_new_pool_should_name_its_application() -> None:
    assert warned() == warned(release="reef", applications=["rbd"]) == []
    [told] = warned(release="reef")
    assert told.startswith("applications: ")
