"""CRUSH buckets: which commands a change becomes, and what cannot be asked for."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import CalamariError, Conflict, Invalid, NotFound
from cthulhu.requests.crush_expectations import CrushBucketIs
from cthulhu.requests.expectations import all_hold
from cthulhu.requests.query_expectations import OptionIs
from cthulhu.resources.crush_node import RESOURCE, CrushNodeRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.fixtures.service.crush_world import ONE, RACK, a_map, bucket, crush
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import as_osd_map


@pytest.fixture
def factory() -> Checked:
    maps = Maps()
    maps.receive(SyncType.OSD_MAP, a_map())
    return Checked("crush_node", CrushNodeRequestFactory(maps.view))


def with_buckets(**changed: dict[str, Any]) -> Any:
    """The map with some buckets replaced or added, by name."""
    raw = crush()
    raw["buckets"] = [b for b in raw["buckets"] if b["name"] not in changed]
    raw["buckets"] += changed.values()
    return as_osd_map(a_map(crush=raw))


def test_the_rows_have_the_originals_fields_and_no_shadows(
    factory: Checked,
) -> None:
    rows = {row.name: row for row in RESOURCE.rows(factory.view)}
    assert sorted(rows) == ["a", "b", "default", "empty", "lonely", "rack1", "rack2"]
    row = rows["a"]
    assert (row.id, row.bucket_type, row.alg, row.hash) == (-4, "host", "straw2", "rjenkins1")
    assert row.weight == 2.0
    assert [(item.id, item.weight, item.pos) for item in row.items] == [(0, 1.0, 0), (1, 1.0, 1)]


def test_a_new_bucket_gets_buckets_and_osds_without_a_gap(factory: Checked) -> None:
    body = {"name": "new", "bucket_type": "rack", "items": [{"id": -6, "weight": 1.0}]}
    plan = factory.create(body)
    assert plan is not None
    assert plan.headline == "Creating CRUSH node in ceph"
    assert plan.commands == [
        ("osd crush add-bucket", {"name": "new", "type": "rack"}),
        ("osd crush move", {"name": "lonely", "args": ["rack=new"]}),
    ]
    assert not all_hold(plan.expect, factory.view.osd_map)
    assert all_hold(plan.expect, with_buckets(new=bucket(-20, "new", RACK, {-6: ONE})))


def test_an_osd_is_moved_in_one_command_and_stays_there_when_it_restarts(
    factory: Checked,
) -> None:
    items = [{"id": 3, "weight": 1.0}, {"id": 2, "weight": 0.5}]
    plan = factory.create({"name": "n", "bucket_type": "host", "items": items, "parent": -2})
    assert plan is not None
    place = "root=default rack=rack1 host=n"
    assert plan.commands == [
        ("osd crush add-bucket", {"name": "n", "type": "host", "args": ["rack=rack1"]}),
        ("osd crush move", {"name": "osd.3", "args": ["host=n"]}),
        ("osd crush set", {"id": 2, "weight": 0.5, "args": ["host=n"]}),
        ("config set", {"who": "osd.2", "name": "crush_location", "value": place}),
        ("config set", {"who": "osd.3", "name": "crush_location", "value": place}),
    ]
    assert plan.expect == [CrushBucketIs("n", "host", [(3, ONE), (2, ONE // 2)], [-2])]
    # The map cannot show the last two.
    assert plan.asks == [OptionIs(f"osd.{n}", "crush_location", place) for n in (2, 3)]
    assert plan.repeatable


def test_an_osd_that_goes_home_needs_no_location(factory: Checked) -> None:
    plan = factory.update(-4, {"items": [{"id": 1}, {"id": 0}, {"id": 2}]})
    assert plan is not None
    assert plan.commands[-1][1]["value"] == "root=default rack=rack1 host=a"
    home = factory.update(-5, {"items": [{"id": 2, "weight": 1.0}, {"id": 0}]})
    assert home is not None
    assert [command[0] for command in home.commands] == ["osd crush move", "config set"]
    maps = Maps()
    raw = crush()
    raw["buckets"][3]["items"] = raw["buckets"][3]["items"][1:]
    raw["buckets"][5]["items"].append({"id": 0, "weight": ONE, "pos": 1})
    maps.receive(SyncType.OSD_MAP, a_map(crush=raw))
    back = Checked("crush_node", CrushNodeRequestFactory(maps.view)).update(
        -4, {"items": [{"id": 1}, {"id": 0}]}
    )
    assert back is not None
    assert back.commands[-1] == ("config rm", {"who": "osd.0", "name": "crush_location"})
    assert back.asks == [OptionIs("osd.0", "crush_location", None)]


def test_an_osd_that_the_crush_map_lacks_is_added(factory: Checked) -> None:
    raw = crush()
    raw["buckets"] = [b for b in raw["buckets"] if b["name"] != "lonely"]
    maps = Maps()
    maps.receive(SyncType.OSD_MAP, a_map(crush=raw))
    items = [{"id": 2}, {"id": 3, "weight": 0.25}]
    plan = Checked("crush_node", CrushNodeRequestFactory(maps.view)).update(-5, {"items": items})
    assert plan is not None
    assert plan.commands[0] == ("osd crush add", {"id": 3, "weight": 0.25, "args": ["host=b"]})


def test_a_weight_is_changed_in_place(factory: Checked) -> None:
    plan = factory.update(-4, {"items": [{"id": 0, "weight": 1.5}, {"id": 1, "weight": 1.0}]})
    assert plan is not None
    assert plan.commands == [("osd crush set", {"id": 0, "weight": 1.5, "args": ["host=a"]})]
    assert plan.headline == "Updating CRUSH node in ceph"
    assert all_hold(plan.expect, with_buckets(a=bucket(-4, "a", 1, {0: ONE * 3 // 2, 1: ONE})))


def test_what_is_left_out_leaves_the_bucket_and_nothing_below_is_lost(
    factory: Checked,
) -> None:
    plan = factory.update(-4, {"items": [{"id": 1}]})
    assert plan is not None
    assert plan.commands == [("osd crush rm", {"name": "osd.0", "ancestor": "a"})]
    plan = factory.update(-1, {"items": [{"id": -2}]})
    assert plan is not None
    assert plan.commands == [("osd crush unlink", {"name": "rack2", "ancestor": "default"})]


def test_name_and_type_are_changed_where_the_bucket_stands(
    factory: Checked,
) -> None:
    plan = factory.update(-2, {"name": "row1", "bucket_type": "row"})
    assert plan is not None
    assert plan.commands == [
        ("osd crush rename-bucket", {"srcname": "rack1", "dstname": "row1"}),
        ("calamari crush edit", {"bucket_type": {"id": -2, "type": 4}}),
    ]
    # OSDs look for their host by its name: those in a renamed host must know the new one.
    plan = factory.update(-4, {"name": "a2"})
    assert plan is not None
    assert [command[1]["value"] for command in plan.commands[1:]] == [
        "root=default rack=rack1 host=a2"
    ] * 2


@pytest.mark.parametrize(
    "attributes",
    [
        {},
        {"name": "a"},
        {"bucket_type": "host", "name": "a"},
        {"items": [{"id": 1}, {"id": 0}]},
        {"items": [{"id": 0, "weight": 1.00001, "pos": 5}, {"id": 1, "weight": 1.0}]},
    ],
)
def test_what_is_so_already_needs_no_request(factory: Checked, attributes: dict[str, Any]) -> None:
    assert factory.update(-4, attributes) is None


@pytest.mark.parametrize(
    ("bucket_id", "attributes", "error", "field"),
    [
        (-4, {"items": [{"id": 0}, {"id": 0}]}, Invalid, "items.1.id"),
        (-4, {"items": [{"id": -4}]}, Invalid, "items.0.id"),
        (-4, {"items": [{"id": -1}]}, Invalid, "items.0.id"),
        (-2, {"items": [{"id": -1}]}, Invalid, "items.0.id"),
        (-4, {"items": [{"id": 9}]}, NotFound, None),
        (-4, {"items": [{"id": -99}]}, NotFound, None),
        (-4, {"items": [{"id": -15}]}, NotFound, None),
        (-4, {"bucket_type": "galaxy"}, Invalid, "bucket_type"),
        (-4, {"bucket_type": "osd"}, Invalid, "bucket_type"),
        (-4, {"name": "b"}, Conflict, "name"),
        (-4, {"name": "osd.1"}, Conflict, "name"),
        (-4, {"id": -5}, Invalid, "id"),
    ],
)
def test_what_cannot_be_names_its_field(
    factory: Checked,
    bucket_id: int,
    attributes: dict[str, Any],
    error: type[CalamariError],
    field: str | None,
) -> None:
    with pytest.raises(error) as caught:
        factory.update(bucket_id, attributes)
    assert caught.value.field == field


def test_only_an_empty_bucket_that_no_rule_takes_is_removed(
    factory: Checked,
) -> None:
    plan = factory.delete(-7)
    assert plan is not None
    assert plan.commands == [("osd crush rm", {"name": "empty"})]
    assert plan.headline == "Removing CRUSH node in ceph"
    with pytest.raises(Conflict) as caught:
        factory.delete(-4)
    assert caught.value.code == "bucket_not_empty"
    raw = crush()
    raw["rules"][0]["steps"] = [{"op": "take", "item": -7, "item_name": "empty"}]
    maps = Maps()
    maps.receive(SyncType.OSD_MAP, a_map(crush=raw))
    with pytest.raises(Conflict, match="replicated_rule"):
        Checked("crush_node", CrushNodeRequestFactory(maps.view)).delete(-7)


def test_a_bucket_is_moved_with_all_it_holds(factory: Checked) -> None:
    plan = factory.apply(-5, "move", {"to": {"type": "rack", "name": "rack1"}})
    assert plan is not None
    assert plan.commands == [("osd crush move", {"name": "b", "args": ["rack=rack1"]})]
    assert factory.apply(-5, "move", {"to": {"type": "rack", "name": "rack2"}}) is None
    for to in (
        {"type": "host", "name": "b"},
        {"type": "root", "name": "rack1"},
        {"type": "rack", "name": "rack2~ssd"},
        {"type": "rack", "name": "nosuch"},
    ):
        with pytest.raises(Invalid):
            factory.apply(-5, "move", {"to": to})
    with pytest.raises(Invalid, match="below itself"):
        factory.apply(-1, "move", {"to": {"type": "host", "name": "a"}})


def test_a_subtree_is_weighted(factory: Checked) -> None:
    plan = factory.apply(-2, "reweight", {"weight": 2.0})
    assert plan is not None
    assert plan.commands == [("osd crush reweight-subtree", {"name": "rack1", "weight": 2.0})]
    assert not all_hold(plan.expect, factory.view.osd_map)
    assert all_hold(plan.expect, with_buckets(a=bucket(-4, "a", 1, {0: 2 * ONE, 1: 2 * ONE})))
    assert factory.apply(-2, "reweight", {"weight": 1.0}) is None
    with pytest.raises(Invalid):
        factory.apply(-7, "reweight", {"weight": 1.0})


@pytest.mark.parametrize("text", ["4", "x", "", "--4", "-x", "-99999999999"])
def test_what_cannot_be_the_id_of_a_bucket_is_not_found(text: str) -> None:
    with pytest.raises(NotFound):
        RESOURCE.parse_id(text)
