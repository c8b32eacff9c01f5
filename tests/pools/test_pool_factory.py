"""Pools: which commands a change becomes, what is refused, and what needs no request."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import Conflict, Invalid, NotReady
from cthulhu.requests.expectations import all_hold
from cthulhu.resources.pool import RESOURCE, PoolRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import as_osd_map, osd_map

POOL = {
    "pool": 1,
    "pool_name": "data",
    "type": 1,
    "size": 3,
    "min_size": 2,
    "crush_rule": 0,
    "pg_num": 16,
    "pg_num_target": 16,
    "pg_placement_num": 16,
    "pg_placement_num_target": 16,
    "flags_names": "hashpspool",
    "quota_max_bytes": 0,
    "quota_max_objects": 0,
    "erasure_code_profile": "",
}
RULES = [
    {"rule_id": 0, "rule_name": "replicated_rule", "steps": []},
    {"rule_id": 4, "rule_name": "on-flash", "steps": []},
    {"rule_id": 5, "rule_name": "chunks", "type": 3, "steps": []},
]
NEW = {"pool": "new", "pg_num": 8, "pool_type": "replicated"}
PROFILES = {"k2m1": {"k": "2", "m": "1", "plugin": "jerasure"}}


def a_map(*pools: dict[str, Any]) -> dict[str, Any]:
    return osd_map({"a": [0, 1, 2]}) | {
        "pools": list(pools),
        "crush": {"rules": RULES},
        "erasure_code_profiles": PROFILES,
    }


@pytest.fixture
def cluster() -> Maps:
    return Maps()


@pytest.fixture
def factory(cluster: Maps) -> Checked:
    """The pools `data` (1) and `other` (2), and a mon's configuration."""
    other = POOL | {"pool": 2, "pool_name": "other"}
    cluster.receive(SyncType.OSD_MAP, a_map(POOL, other))
    cluster.receive(SyncType.CONFIG, {"mon_max_pool_pg_num": "65536", "osd_pool_default_size": "3"})
    return Checked("pool", PoolRequestFactory(cluster.view))


def pool_set(name: str, **values: str) -> list[Any]:
    return [("osd pool set", {"pool": name, "var": k, "val": v}) for k, v in values.items()]


def create(factory: Checked, **attributes: Any) -> Any:
    plan = factory.create({"name": "new", "pg_num": 8} | attributes)
    assert plan is not None
    return plan


# Creating


def test_a_pool_is_created(factory: Checked) -> None:
    plan = create(factory)
    assert plan.commands == [("osd pool create", NEW)]
    assert (plan.kind, plan.headline) == ("pool_create", "Creating pool 'new'")
    assert not all_hold(plan.expect, factory.view.osd_map)
    assert all_hold(plan.expect, as_osd_map(a_map(POOL | {"pool": 3, "pool_name": "new"})))


def test_a_pool_is_created_with_everything(factory: Checked) -> None:
    plan = create(
        factory,
        pgp_num=8,
        size=2,
        crush_ruleset=4,
        hashpspool=False,
        quota_max_bytes=1 << 40,
        quota_max_objects=100,
        crash_replay_interval=45,
    )
    assert plan.commands == [
        ("osd pool create", NEW | {"rule": "on-flash", "size": 2}),
        (
            "osd pool set",
            {"pool": "new", "var": "hashpspool", "val": "0", "yes_i_really_mean_it": True},
        ),
        *pool_set("new", size="2", min_size="1"),
        ("osd pool set-quota", {"pool": "new", "field": "max_objects", "val": "100"}),
        ("osd pool set-quota", {"pool": "new", "field": "max_bytes", "val": str(1 << 40)}),
    ]
    made = POOL | {
        "pool": 3,
        "pool_name": "new",
        "size": 2,
        "min_size": 1,
        "crush_rule": 4,
        "flags_names": "",
        "quota_max_bytes": 1 << 40,
        "quota_max_objects": 100,
    }
    assert all_hold(plan.expect, as_osd_map(a_map(made)))
    assert not all_hold(plan.expect, as_osd_map(a_map(made | {"quota_max_objects": 0})))


def test_an_erasure_coded_pool_is_created_from_its_profile(factory: Checked) -> None:
    plan = create(factory, type="erasure", erasure_code_profile="k2m1")
    assert plan.commands == [
        (
            "osd pool create",
            NEW | {"pool_type": "erasure", "erasure_code_profile": "k2m1"},
        )
    ]
    with pytest.raises(Invalid) as caught:
        create(factory, type="erasure", size=2)
    assert caught.value.field == "size"


@pytest.mark.parametrize(
    ("attributes", "min_size"),
    [
        ({"size": 3}, "2"),
        ({"size": 2}, "1"),
        ({"size": 1}, "1"),
        ({"size": 3, "min_size": 3}, "3"),
        ({"size": 4, "min_size": 0}, "2"),
        ({"min_size": 0}, "2"),
        ({"min_size": 1}, "1"),
        ({"size": 2, "min_size": 3}, "2"),
    ],
)
def test_min_size_follows_size_unless_it_is_given(
    factory: Checked, attributes: dict[str, Any], min_size: str
) -> None:
    plan = create(factory, **attributes)
    assert pool_set("new", min_size=min_size)[0] in plan.commands


def test_the_mons_default_min_size_counts(cluster: Maps, factory: Any) -> None:
    cluster.receive(SyncType.CONFIG, {"osd_pool_default_min_size": "2"})
    assert pool_set("new", min_size="2")[0] in create(factory, size=5).commands
    assert pool_set("new", min_size="1")[0] in create(factory, size=1).commands


# Changing


def test_settings_come_first_and_the_new_name_last(factory: Checked) -> None:
    plan = factory.update(1, {"name": "renamed", "quota_max_objects": 5, "crush_ruleset": 4})
    assert plan is not None
    assert plan.commands == [
        *pool_set("data", crush_rule="on-flash"),
        ("osd pool set-quota", {"pool": "data", "field": "max_objects", "val": "5"}),
        ("osd pool rename", {"srcpool": "data", "destpool": "renamed"}),
    ]
    assert plan.kind == "osd_map"
    assert plan.headline.startswith("Modifying pool 'data' (")
    for part in ("name=renamed", "quota_max_objects=5", "crush_ruleset=4"):
        assert part in plan.headline
    done = POOL | {"pool_name": "renamed", "quota_max_objects": 5, "crush_rule": 4}
    assert all_hold(plan.expect, as_osd_map(a_map(done)))
    assert not all_hold(plan.expect, as_osd_map(a_map(done | {"pool_name": "data"})))


@pytest.mark.parametrize("goal", [17, 32])
def test_a_pool_grows(factory: Checked, goal: int) -> None:
    plan = factory.update(1, {"pg_num": goal})
    assert plan is not None
    assert (plan.kind, plan.headline) == ("pg_create", f"Growing pool 'data' to {goal} PGs")
    assert plan.commands == pool_set("data", pg_num=str(goal))
    growing = POOL | {"pg_num_target": goal}
    assert all_hold(plan.expect, as_osd_map(a_map(growing)))


def test_pgp_num_alone_is_expected_to_show(cluster: Maps, factory: Any) -> None:
    lagging = POOL | {"pg_placement_num": 8, "pg_placement_num_target": 8}
    cluster.receive(SyncType.OSD_MAP, a_map(lagging))
    plan = factory.update(1, {"pgp_num": 16})
    assert plan.commands == pool_set("data", pgp_num="16")
    assert not all_hold(plan.expect, as_osd_map(a_map(lagging)))
    assert all_hold(plan.expect, as_osd_map(a_map(POOL)))


def test_a_new_size_keeps_min_size_which_ceph_would_reset(factory: Checked) -> None:
    plan = factory.update(1, {"size": 2, "min_size": 2})
    assert plan is not None
    assert plan.commands == pool_set("data", size="2", min_size="2")
    plan = factory.update(1, {"size": 4})
    assert plan is not None
    assert plan.commands == pool_set("data", size="4", min_size="2")


def test_a_pool_has_its_size_before_it_gets_a_rule_that_takes_no_other(
    cluster: Maps, factory: Checked
) -> None:
    small = RULES[1] | {"min_size": 1, "max_size": 2}
    crush = {"crush": {"rules": [RULES[0], small]}}
    cluster.receive(SyncType.OSD_MAP, a_map(POOL) | crush)
    assert create(factory, size=2, crush_ruleset=4).commands[0][1]["size"] == 2
    shrinks = factory.update(1, {"size": 2, "crush_ruleset": 4})
    cluster.receive(SyncType.OSD_MAP, a_map(POOL | {"size": 2, "crush_rule": 4}) | crush)
    grows = factory.update(1, {"size": 3, "crush_ruleset": 0})
    for plan, order in (
        (shrinks, ["size", "min_size", "crush_rule"]),
        (grows, ["crush_rule", "size", "min_size"]),
    ):
        assert plan is not None
        assert [arguments["var"] for _, arguments in plan.commands] == order
    for refused in ({"size": 3}, {}):
        with pytest.raises(Invalid, match="on-flash is for 1 to 2 replicas, not 3"):
            create(factory, crush_rule="on-flash", **refused)


def test_what_ceph_refuses_of_sizes_is_refused_before_anything_is_made(
    cluster: Maps, factory: Checked
) -> None:
    cluster.receive(SyncType.CONFIG, {"mon_allow_pool_size_one": "false"})
    for size, why in ((99, "between 1 and 10"), (1, "mon_allow_pool_size_one true")):
        with pytest.raises(Invalid, match=why) as raised:
            create(factory, size=size)
        assert raised.value.field == "size"
        with pytest.raises(Invalid, match=why):
            factory.update(1, {"size": size})
    cluster.receive(SyncType.CONFIG, {"mon_allow_pool_size_one": "true"})
    assert create(factory, size=1).commands[0][1]["yes_i_really_mean_it"] is True


def test_size_one_is_accepted_where_it_is_the_default(cluster, factory) -> None:
    cluster.receive(
        SyncType.CONFIG, {"mon_allow_pool_size_one": "false", "osd_pool_default_size": "1"}
    )
    assert "size" not in create(factory).commands[0][1]


def test_size_one_is_confirmed_to_the_mons(factory: Checked) -> None:
    plan = factory.update(1, {"size": 1})
    assert plan is not None
    assert plan.commands[0][1] == {
        "pool": "data",
        "var": "size",
        "val": "1",
        "yes_i_really_mean_it": True,
    }
    assert plan.commands[1:] == pool_set("data", min_size="1")


@pytest.mark.parametrize(
    "attributes",
    [
        {},
        {"name": "data"},
        {"pg_num": 16},
        {"pg_num": 16, "pgp_num": 16, "size": 3, "min_size": 2, "crush_ruleset": 0},
        {"hashpspool": True, "quota_max_bytes": 0},
        {"crash_replay_interval": 45},
    ],
)
def test_what_is_so_already_needs_no_request(factory: Checked, attributes: dict[str, Any]) -> None:
    assert factory.update(1, attributes) is None


def test_a_pool_that_is_still_growing_to_that_goal_needs_no_request(
    cluster: Maps, factory: Checked
) -> None:
    cluster.receive(SyncType.OSD_MAP, a_map(POOL | {"pg_num_target": 32}))
    assert factory.update(1, {"pg_num": 32}) is None
    with pytest.raises(Invalid):
        factory.update(1, {"pg_num": 24})


def test_a_pool_is_deleted_by_its_name_and_gone_by_its_id(factory: Checked) -> None:
    sentence = "delete data with unknown size and 0 clients"
    with pytest.raises(Conflict, match=f"confirm with: {sentence}$"):
        factory.delete(1)
    plan = factory.apply(1, "remove", {"confirm": sentence})
    assert plan is not None
    ((prefix, arguments),) = plan.commands
    assert (prefix, arguments["pool"], arguments["pool2"]) == ("osd pool delete", "data", "data")
    assert plan.headline == "Deleting pool 'data'"
    assert not all_hold(plan.expect, factory.view.osd_map)
    assert all_hold(plan.expect, as_osd_map(a_map(POOL | {"pool": 9})))


# Refusing


@pytest.mark.parametrize("verb", ["create", "update"])
def test_a_pool_name_that_exists_is_a_conflict(factory: Checked, verb: str) -> None:
    arguments = [{"name": "other", "pg_num": 16, "crush_ruleset": 77}]
    with pytest.raises(Conflict) as caught:
        getattr(factory, verb)(*([] if verb == "create" else [1]), *arguments)
    assert caught.value.status == 409
    assert (caught.value.errors or {})["name"] == ["Pool with name other already exists"]


@pytest.mark.parametrize(
    ("attributes", "field"),
    [
        ({"name": None}, "name"),
        ({"name": ""}, "name"),
        ({"name": []}, "name"),
        ({"name": "a\nb"}, "name"),
        ({"name": "x" * 256}, "name"),
        ({"pg_num": None}, "pg_num"),
        ({"pg_num": 0}, "pg_num"),
        ({"pg_num": -8}, "pg_num"),
        ({"pg_num": "eight"}, "pg_num"),
        ({"pg_num": True}, "pg_num"),
        ({"pg_num": 65537}, "pg_num"),
        ({"pgp_num": 9}, "pgp_num"),
        ({"size": 0}, "size"),
        ({"crush_ruleset": 1}, "crush_ruleset"),
        ({"quota_max_bytes": 2**63}, "quota_max_bytes"),
        ({"hashpspool": 2}, "hashpspool"),
        ({"type": "striped"}, "type"),
        ({"full": True}, "full"),
        ({"id": 3}, "id"),
    ],
)
def test_a_pool_that_cannot_be_created_names_the_field(
    factory: Checked, attributes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as caught:
        create(factory, **attributes)
    assert list(caught.value.errors or {}) == [field]


@pytest.mark.parametrize(
    ("attributes", "field", "message"),
    [
        ({"pg_num": 8}, "pg_num", "Must be greater than or equal to 16"),
        ({"pgp_num": 8}, "pgp_num", "Must be greater than or equal to 16"),
        ({"pgp_num": 32}, "pgp_num", "Must be less than or equal to pg_num"),
        ({"pg_num": 65537}, "pg_num", "Must be less than or equal to 65536"),
        ({"type": "erasure"}, "type", "Not allowed during PATCH"),
        ({"full": False}, "full", "Not allowed during PATCH"),
    ],
)
def test_a_change_that_cannot_be_names_the_field(
    factory: Checked, attributes: dict[str, Any], field: str, message: str
) -> None:
    with pytest.raises(Invalid) as caught:
        factory.update(1, attributes)
    assert caught.value.errors == {field: [message]}


def test_every_wrong_field_is_named_at_once(factory: Checked) -> None:
    for wrong in ({"size": "x", "colour": "red"}, {"crush_ruleset": 9, "fast_read": True}):
        with pytest.raises(Invalid) as caught:
            create(factory, **wrong)
        assert set(caught.value.errors or {}) == set(wrong)


def test_without_the_mons_configuration_pg_num_cannot_be_validated(cluster: Maps) -> None:
    cluster.receive(SyncType.OSD_MAP, a_map(POOL))
    factory = Checked("pool", PoolRequestFactory(cluster.view))
    with pytest.raises(NotReady) as caught:
        factory.create({"name": "new", "pg_num": 8})
    assert caught.value.status == 503
    assert factory.update(1, {"name": "renamed"}) is not None


# Showing


def test_the_template_is_made_of_the_mons_configuration(cluster: Maps) -> None:
    cluster.receive(SyncType.OSD_MAP, a_map())
    cluster.receive(
        SyncType.CONFIG, {"osd_pool_default_size": "4", "osd_pool_default_crush_rule": "4"}
    )
    row = RESOURCE.template(cluster.view)
    assert (row.id, row.name, row.pg_num, row.full) == (None, None, None, None)
    assert (row.size, row.min_size, row.crush_ruleset) == (4, 2, 4)


def test_there_is_no_template_before_configuration_and_rules_are_known(
    cluster: Maps,
) -> None:
    cluster.receive(SyncType.OSD_MAP, a_map())
    with pytest.raises(NotReady):
        RESOURCE.template(cluster.view)
    cluster.receive(SyncType.CONFIG, {})
    cluster.receive(SyncType.OSD_MAP, osd_map({"a": [0]}))
    with pytest.raises(NotReady):
        RESOURCE.template(cluster.view)


def test_releases_before_luminous_call_the_rule_a_ruleset(cluster: Maps) -> None:
    old = {k: v for k, v in POOL.items() if k not in ("crush_rule", "pg_num_target")}
    cluster.receive(SyncType.OSD_MAP, a_map(old | {"crush_ruleset": 4}))
    (row,) = RESOURCE.rows(cluster.view)
    assert (row.crush_ruleset, row.pg_num) == (4, 16)
