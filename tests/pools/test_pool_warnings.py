"""Warnings about risky pool settings: missing replicas, too few replicas, uneven PGs."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.resources.pool import PoolRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.fixtures.service.maps_only import Maps

from .test_pool_factory import POOL, a_map


def step(op: str, **more: Any) -> dict[str, Any]:
    return {"op": op, **more}


EMIT = step("emit")
BY_HOST = [step("take", item=-1), step("chooseleaf_firstn", num=0, type="host"), EMIT]
BY_OSD = [step("take", item=-1), step("choose_firstn", num=0, type="osd"), EMIT]
RULES = [
    {"rule_id": 0, "rule_name": "by-host", "steps": BY_HOST},
    {"rule_id": 4, "rule_name": "by-osd", "steps": BY_OSD},
]


def bucket(identifier: int, name: str, kind: str, *items: int) -> dict[str, Any]:
    held = [{"id": item, "weight": 0x10000} for item in items]
    return {"id": identifier, "name": name, "type_name": kind, "items": held}


def warned(
    pool: dict[str, Any] | None = None,
    out: tuple[int, ...] = (),
    release: str = "pacific",
    **given: Any,
) -> list[str]:
    """Fields that there is a warning of, on three hosts with an OSD each."""
    cluster = Maps()
    hosts = [bucket(-2 - number, f"node{number}", "host", number) for number in range(3)]
    crush = {"rules": RULES, "buckets": [bucket(-1, "default", "root", -2, -3, -4), *hosts]}
    osds = [
        {"osd": n, "up": 1, "in": int(n not in out), "weight": float(n not in out)}
        for n in range(3)
    ]
    cluster.receive(
        SyncType.OSD_MAP,
        a_map(POOL | (pool or {})) | {"crush": crush, "osds": osds, "require_osd_release": release},
    )
    cluster.receive(SyncType.CONFIG, {"mon_allow_pool_size_one": "true"})
    factory = Checked("pool", PoolRequestFactory(cluster.view))
    new = {"name": "new", "pg_num": 8} | given
    plan = factory.create(new) if pool is None else factory.update(1, given)
    assert plan is not None
    return [f"{one.field}: {one.message}" for one in plan.warnings]


@pytest.mark.parametrize(
    ("given", "field", "words"),
    [
        ({"size": 1}, "size", "a single disk failure"),
        ({"size": 2}, "min_size", "single replica"),
        ({"size": 3, "min_size": 1}, "min_size", "single replica"),
        ({"pg_num": 33}, "pg_num", "Use 32 or 64"),
        ({"size": 4}, "size", "finds 3 for 4 replicas"),
    ],
)
def test_warnings_name_their_field(given: dict[str, Any], field: str, words: str) -> None:
    assert warned() == []
    (told,) = warned(**given)
    assert told.startswith(f"{field}: ")
    assert words in told


def test_a_host_without_usable_osds_is_named_when_replicas_cannot_be_placed() -> None:
    (told,) = warned(out=(1,))
    assert "rule by-host puts each replica on a different host, and finds 2 for 3 replicas" in told
    assert told.endswith("no OSD that is up and in on node1")
    assert "on osd.1" in warned(out=(1,), crush_rule="by-osd")[0]


def test_a_change_is_warned_of_by_what_it_changes() -> None:
    held = {"size": 3, "min_size": 1, "pg_num": 33, "pg_num_target": 33}
    assert warned(held, quota_max_bytes=5) == []
    assert len(warned(held, size=2)) == 1
    assert warned(held, min_size=2) == []


def test_from_ceph_18_on_a_new_pool_should_name_its_application() -> None:
    assert warned() == warned(release="reef", applications=["rbd"]) == []
    [told] = warned(release="reef")
    assert told.startswith("applications: ")
