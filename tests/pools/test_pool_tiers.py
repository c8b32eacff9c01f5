"""Cache tiers: which commands in which order, so that no data is lost and a crash does no harm."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import Conflict, Invalid
from cthulhu.requests.expectations import all_hold
from cthulhu.resources.cache_tier import RESOURCE, CacheTierRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import as_osd_map

from .test_pool_factory import POOL, a_map

BASE = POOL | {"pool_name": "base"}
CACHE = POOL | {"pool": 2, "pool_name": "cache"}
TIERED = (
    BASE | {"tiers": [2], "read_tier": 2, "write_tier": 2},
    CACHE | {"tier_of": 1, "cache_mode": "writeback"},
)
FLUSH = ("calamari cache flush", {"pool": "cache"})
REMOVE_OVERLAY = ("osd tier remove-overlay", {"pool": "base"})
REMOVE = ("osd tier remove", {"pool": "base", "tierpool": "cache"})


def factory_for(*pools: dict[str, Any]) -> Checked:
    cluster = Maps()
    cluster.receive(SyncType.OSD_MAP, a_map(*pools))
    return Checked("cache_tier", CacheTierRequestFactory(cluster.view))


def mode(name: str) -> Any:
    return ("osd tier cache-mode", {"pool": "cache", "mode": name})


def cache_set(**values: str) -> list[Any]:
    return [("osd pool set", {"pool": "cache", "var": k, "val": v}) for k, v in values.items()]


def test_a_tier_is_added_with_mode_and_overlay_in_one_request() -> None:
    plan = factory_for(BASE, CACHE).create(
        {"pool": "base", "cache_pool": "cache", "target_max_objects": 5}
    )
    assert plan is not None
    assert plan.commands == [
        ("osd tier add", {"pool": "base", "tierpool": "cache"}),
        *cache_set(hit_set_type="bloom", hit_set_period="1200", hit_set_count="4"),
        *cache_set(target_max_objects="5"),
        mode("writeback"),
        ("osd tier set-overlay", {"pool": "base", "overlaypool": "cache"}),
    ]
    assert plan.repeatable
    assert all_hold(plan.expect, as_osd_map(a_map(*TIERED)))
    half_done = (BASE | {"tiers": [2]}, TIERED[1])
    assert not all_hold(plan.expect, as_osd_map(a_map(*half_done)))


@pytest.mark.parametrize(
    ("pools", "error", "field"),
    [
        ((BASE, CACHE | {"type": 3}), Invalid, "cache_pool"),
        ((BASE, CACHE | {"tiers": [3]}), Conflict, "cache_pool"),
        ((BASE, CACHE | {"tier_of": 3}), Conflict, "cache_pool"),
        ((BASE, CACHE | {"flags_names": "selfmanaged_snaps"}), Conflict, "cache_pool"),
        ((BASE, CACHE | {"pool_snaps": [{"snapid": 1}]}), Conflict, "cache_pool"),
        ((BASE | {"tier_of": 3}, CACHE), Conflict, "pool"),
        ((BASE | {"read_tier": 3}, CACHE), Conflict, "pool"),
        ((BASE,), Invalid, "cache_pool"),
        ((CACHE,), Invalid, "pool"),
    ],
)
def test_pools_that_cannot_be_tiers_are_refused(
    pools: tuple[dict[str, Any], ...], error: type[Invalid | Conflict], field: str
) -> None:
    with pytest.raises(error) as caught:
        factory_for(*pools).create({"pool": "base", "cache_pool": "cache"})
    assert caught.value.field == field


def test_a_cache_that_ceph_fills_needs_a_limit() -> None:
    with pytest.raises(Invalid) as caught:
        factory_for(BASE, CACHE).create({"pool": "base", "cache_pool": "cache"})
    assert caught.value.field == "target_max_bytes"
    with pytest.raises(Invalid):
        factory_for(TIERED[0], TIERED[1] | {"target_max_bytes": 9}).update(
            2, {"target_max_bytes": 0}
        )


def test_force_allows_only_a_cache_that_is_not_empty() -> None:
    wanted = {"pool": "base", "cache_pool": "cache", "mode": "readonly", "target_max_objects": 5}
    plan = factory_for(BASE, CACHE).create(wanted | {"force": True})
    assert [risk.code for risk in plan.risks] == ["stale_reads"]
    assert plan.commands[0][1]["force_nonempty"] == "--force-nonempty"


def test_mode_and_overlay_are_changed() -> None:
    factory = factory_for(*TIERED)
    plan = factory.update(2, {"mode": "proxy", "overlay": False})
    assert plan is not None
    assert plan.commands == [REMOVE_OVERLAY, mode("proxy")]
    assert [risk.code for risk in plan.risks] == ["data_lost"]
    assert factory.update(2, {"mode": "writeback", "overlay": True}) is None
    with pytest.raises(Conflict):
        factory.update(2, {"mode": "none"})


def test_a_tier_is_flushed_before_it_is_taken_away() -> None:
    plan = factory_for(*TIERED).delete(2)
    assert plan is not None
    assert plan.commands == [mode("proxy"), FLUSH, REMOVE_OVERLAY, REMOVE]
    assert all_hold(plan.expect, as_osd_map(a_map(BASE, CACHE)))
    assert not all_hold(plan.expect, as_osd_map(a_map(*TIERED)))


def test_a_tier_half_removed_is_removed_the_rest_of_the_way() -> None:
    plan = factory_for(BASE | {"tiers": [2]}, TIERED[1] | {"cache_mode": "proxy"}).delete(2)
    assert plan is not None
    assert plan.commands == [FLUSH, REMOVE]


def test_a_readonly_cache_is_not_flushed() -> None:
    plan = factory_for(TIERED[0], TIERED[1] | {"cache_mode": "readonly"}).delete(2)
    assert plan is not None
    assert plan.commands == [mode("none"), REMOVE_OVERLAY, REMOVE]


@pytest.mark.parametrize(
    "attributes",
    [
        {"mode": "fast"},
        {"overlay": 2},
        {"hit_set_count": -1},
        {"hit_set_type": "exact"},
        {"pool": "base"},
    ],
)
@pytest.mark.thorough
def test_a_change_that_cannot_be_names_the_field(attributes: dict[str, Any]) -> None:
    with pytest.raises(Invalid) as caught:
        factory_for(*TIERED).update(2, attributes)
    assert list(caught.value.errors or {}) == list(attributes)


def test_a_tier_shows_both_pools() -> None:
    (row,) = RESOURCE.rows(factory_for(*TIERED).view)
    assert (row.id, row.pool, row.cache_pool, row.mode, row.overlay) == (
        2,
        "base",
        "cache",
        "writeback",
        True,
    )
