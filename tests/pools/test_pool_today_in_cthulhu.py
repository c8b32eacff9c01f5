"""Pools with what Ceph has added since: which commands, in which order, and what is refused."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import Conflict, Invalid
from cthulhu.requests.expectations import all_hold
from cthulhu.resources.pool import RESOURCE, PoolRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import as_osd_map

from .test_pool_factory import NEW, POOL, a_map, create, pool_set

PACIFIC = {"require_osd_release": "pacific"}


def factory_for(pool: dict[str, Any], *others: dict[str, Any], **config: str) -> Checked:
    """On a Pacific cluster of three OSDs that holds these pools."""
    cluster = Maps()
    cluster.receive(SyncType.OSD_MAP, a_map(pool, *others) | PACIFIC)
    cluster.receive(SyncType.CONFIG, config)
    return Checked("pool", PoolRequestFactory(cluster.view))


def commands(factory: Checked, **attributes: Any) -> list[Any]:
    plan = factory.update(1, attributes)
    assert plan is not None
    return plan.commands


def test_a_pool_is_created_with_settings_of_today() -> None:
    factory = factory_for(POOL)
    plan = create(
        factory,
        crush_rule="on-flash",
        applications=["rbd"],
        compression_mode="passive",
        compression_required_ratio=0.5,
        pg_autoscale_mode="off",
        target_size_ratio=0.2,
        nodelete=True,
        bulk=False,
    )
    assert plan.commands == [
        ("osd pool create", NEW | {"rule": "on-flash"}),
        *pool_set("new", target_size_ratio="0.2", compression_mode="passive"),
        *pool_set("new", compression_required_ratio="0.5"),
        (
            "osd pool application enable",
            {"pool": "new", "app": "rbd", "yes_i_really_mean_it": True},
        ),
        *pool_set("new", pg_autoscale_mode="off", nodelete="1"),
    ]
    made = POOL | {
        "pool_name": "new",
        "pool": 7,
        "crush_rule": 4,
        "flags_names": "hashpspool,nodelete",
        "pg_autoscale_mode": "off",
        "application_metadata": {"rbd": {}},
        "options": {
            "compression_mode": "passive",
            "compression_required_ratio": 0.5,
            "target_size_ratio": 0.2,
        },
    }
    assert all_hold(plan.expect, as_osd_map(a_map(made)))
    assert not all_hold(plan.expect, as_osd_map(a_map(made | {"options": {}})))


def test_applications_that_are_missing_in_the_list_are_disabled() -> None:
    factory = factory_for(POOL | {"application_metadata": {"rbd": {}, "backup": {}}})
    assert [
        (prefix, arguments["app"])
        for prefix, arguments in commands(factory, applications=["rgw", "rbd", "rgw"])
    ] == [("osd pool application disable", "backup"), ("osd pool application enable", "rgw")]
    assert factory.update(1, {"applications": ["backup", "rbd"]}) is None


def test_a_compression_that_was_never_set_needs_not_be_unset() -> None:
    factory = factory_for(POOL)
    unset = {"compression_mode": "unset", "compression_required_ratio": 0, "pg_num_max": 0}
    assert factory.update(1, unset) is None
    factory = factory_for(POOL | {"options": {"compression_mode": "force"}})
    assert commands(factory, **unset) == pool_set("data", compression_mode="unset")


def test_a_lock_is_opened_before_the_change_and_closed_after_it() -> None:
    factory = factory_for(POOL | {"flags_names": "hashpspool,nosizechange"})
    assert commands(factory, size=2, nosizechange=False, nodelete=True, name="renamed") == [
        *pool_set("data", nosizechange="0", size="2", min_size="2", nodelete="1"),
        ("osd pool rename", {"srcpool": "data", "destpool": "renamed"}),
    ]


@pytest.mark.parametrize(
    ("flag", "change"), [("nosizechange", {"size": 2}), ("nopgchange", {"pg_num": 32})]
)
def test_a_lock_that_is_not_opened_is_a_conflict(flag: str, change: dict[str, int]) -> None:
    factory = factory_for(POOL | {"flags_names": f"hashpspool,{flag}"})
    with pytest.raises(Conflict) as caught:
        factory.update(1, change)
    assert flag in caught.value.detail


def test_an_explicit_pg_num_turns_the_autoscaler_to_giving_advice() -> None:
    factory = factory_for(POOL | {"pg_autoscale_mode": "on"})
    assert commands(factory, pg_num=32) == pool_set("data", pg_autoscale_mode="warn", pg_num="32")
    assert factory.update(1, {"pg_num": 16}) is None


def test_an_autoscaler_that_is_asked_for_takes_over_last() -> None:
    factory = factory_for(POOL | {"pg_autoscale_mode": "off"})
    wanted = {"pg_autoscale_mode": "on", "pg_num": 32, "pg_num_min": 8, "pg_num_max": 64}
    assert commands(factory, **wanted) == pool_set(
        "data", pg_num_max="64", pg_num="32", pg_num_min="8", pg_autoscale_mode="on"
    )


def test_a_pool_shrinks_where_placement_groups_can_be_merged() -> None:
    plan = factory_for(POOL).update(1, {"pg_num": 8})
    assert plan is not None
    assert (plan.kind, plan.headline) == ("pg_merge", "Shrinking pool 'data' to 8 PGs")
    assert plan.commands == pool_set("data", pg_num="8")


def test_too_many_placement_groups_per_osd_are_refused_in_the_monitors_words() -> None:
    factory = factory_for(POOL, mon_max_pg_per_osd="250")
    with pytest.raises(Invalid) as caught:
        factory.update(1, {"pg_num": 512})
    assert caught.value.errors == {
        "pg_num": [
            "pg_num 512 size 3 would mean 1536 total pgs, which exceeds max 750 "
            "(mon_max_pg_per_osd 250 * num_in_osds 3)"
        ]
    }
    with pytest.raises(Invalid):
        create(factory, pg_num=512)
    assert factory.update(1, {"pg_num": 250}) is not None
    assert create(factory, pg_num=256, size=2) is not None


@pytest.mark.parametrize(
    ("attributes", "field"),
    [
        ({"pg_autoscale_mode": "maybe"}, "pg_autoscale_mode"),
        ({"compression_mode": 3}, "compression_mode"),
        ({"compression_required_ratio": 1.5}, "compression_required_ratio"),
        ({"target_size_ratio": float("nan")}, "target_size_ratio"),
        ({"target_size_ratio": -0.1}, "target_size_ratio"),
        ({"applications": "rbd"}, "applications"),
        ({"applications": [""]}, "applications.0"),
        ({"pg_num_min": 17}, "pg_num_min"),
        ({"pg_num_max": 15}, "pg_num_max"),
        ({"applications": ["a\nb"]}, "applications"),
        ({"nodelete": "maybe"}, "nodelete"),
        ({"allow_ec_overwrites": True}, "allow_ec_overwrites"),
        ({"fast_read": True}, "fast_read"),
        ({"crush_rule": "nowhere"}, "crush_rule"),
        ({"crush_rule": "chunks"}, "crush_rule"),
        ({"crush_rule": "on-flash", "crush_ruleset": 0}, "crush_rule"),
        ({"crush_ruleset": 5}, "crush_ruleset"),
    ],
)
def test_what_cannot_be_set_is_named(attributes: dict[str, Any], field: str) -> None:
    with pytest.raises(Invalid) as caught:
        factory_for(POOL).update(1, attributes)
    assert list(caught.value.errors or {}) == [field]


CHUNKS = POOL | {"type": 3, "crush_rule": 5, "erasure_code_profile": "k2m1"}


def test_an_erasure_coded_pool_keeps_its_size() -> None:
    factory = factory_for(CHUNKS)
    with pytest.raises(Invalid) as caught:
        factory.update(1, {"size": 4})
    assert caught.value.field == "size"
    assert factory.update(1, {"size": 3}) is None


def test_overwrites_are_enabled_once_and_for_all() -> None:
    assert commands(factory_for(CHUNKS), allow_ec_overwrites=True) == pool_set(
        "data", allow_ec_overwrites="true"
    )
    factory = factory_for(CHUNKS | {"flags_names": "hashpspool,ec_overwrites"})
    assert factory.update(1, {"allow_ec_overwrites": True}) is None
    with pytest.raises(Invalid):
        factory.update(1, {"allow_ec_overwrites": False})


@pytest.mark.parametrize(
    "attributes",
    [
        {"type": "erasure", "erasure_code_profile": "unknown"},
        {"type": "replicated", "erasure_code_profile": "k2m1"},
    ],
)
def test_a_profile_must_fit(attributes: dict[str, str]) -> None:
    with pytest.raises(Invalid) as caught:
        create(factory_for(POOL), **attributes)
    assert caught.value.field == "erasure_code_profile"


# Deleting


@pytest.mark.parametrize(
    ("pool", "word"),
    [
        (POOL | {"flags_names": "hashpspool,nodelete"}, "nodelete"),
        (POOL | {"tier_of": 2}, "cache tier of pool other"),
        (POOL | {"tiers": [2]}, "has the cache tier other"),
    ],
)
def test_a_pool_that_must_stay_is_not_deleted(pool: dict[str, Any], word: str) -> None:
    factory = factory_for(pool, POOL | {"pool": 2, "pool_name": "other"})
    with pytest.raises(Conflict) as caught:
        factory.delete(1)
    assert word in caught.value.detail


def test_a_refused_deletion_says_how_to_allow_it() -> None:
    factory = factory_for(POOL, mon_allow_pool_delete="false")
    with pytest.raises(Conflict) as caught:
        factory.delete(1)
    assert "ceph config set mon mon_allow_pool_delete true" in caught.value.detail
    with pytest.raises(Conflict, match="confirm with"):
        factory_for(POOL, mon_allow_pool_delete="true").delete(1)


# Showing


def test_a_pool_shows_what_was_set_and_what_was_not() -> None:
    factory = factory_for(POOL | {"options": {"target_size_bytes": 5}, "flags_names": "bulk"})
    (row,) = RESOURCE.rows(factory.view)
    assert (row.target_size_bytes, row.target_size_ratio, row.compression_mode) == (5, 0.0, "unset")
    assert (row.bulk, row.hashpspool, row.crush_rule) == (True, False, "replicated_rule")
