"""OSDs: which commands a change becomes, and what cannot be asked for."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import Invalid, MethodNotAllowed, NotFound
from cthulhu.requests.expectations import all_hold
from cthulhu.requests.plan import Plan
from cthulhu.resources.osd import RESOURCE, OsdRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.fixtures.service.crush_world import HOST, ONE, a_map, bucket, crush
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import as_osd_map, osd_map

EPOCH = 40


@pytest.fixture
def cluster() -> Maps:
    return Maps()


@pytest.fixture
def factory(cluster: Maps) -> Checked:
    """OSDs 0 (up, in), 1 (down, in) and 2 (up, out)."""
    raw = osd_map({"a": [0, 1, 2]}, epoch=EPOCH, down=(1,), out=(2,))
    cluster.receive(SyncType.OSD_MAP, raw)
    return Checked("osd", OsdRequestFactory(cluster.view))


def changed(**values: Any) -> Any:
    """The same map two epochs later, with OSD 0 changed."""
    raw = osd_map({"a": [0, 1, 2]}, epoch=EPOCH + 2, down=(1,), out=(2,))
    raw["osds"][0] |= values
    return as_osd_map(raw)


CHANGES = [
    ({"in": False}, [("osd out", {"ids": ["0"]})], "Marking ceph-osd.0 out", {"in": 0}),
    ({"up": False}, [("osd down", {"ids": ["0"]})], "Marking ceph-osd.0 down", {"up": 0}),
    (
        {"reweight": 0.5},
        [("osd reweight", {"id": 0, "weight": 0.5})],
        "Re-weighting ceph-osd.0 to 50.0%",
        {"weight": 0.5},
    ),
    (
        {"up": False, "reweight": 0.25},
        [("osd down", {"ids": ["0"]}), ("osd reweight", {"id": 0, "weight": 0.25})],
        "Modifying ceph-osd.0 (up=False, reweight=0.25)",
        {"up": 0, "weight": 0.25},
    ),
]


@pytest.mark.parametrize(("attributes", "commands", "headline", "effect"), CHANGES)
def test_a_change_becomes_the_commands_for_what_differs(
    factory: Checked,
    attributes: dict[str, Any],
    commands: list[Any],
    headline: str,
    effect: dict[str, Any],
) -> None:
    plan = factory.update(0, attributes)
    assert plan is not None
    assert (plan.kind, plan.commands, plan.headline) == ("osd_map", commands, headline)
    assert all_hold(plan.expect, changed(**effect))
    assert not all_hold(plan.expect, factory.view.osd_map)


def test_an_osd_that_is_out_is_marked_in(factory: Checked) -> None:
    plan = factory.update(2, {"in": True})
    assert plan is not None
    assert plan.commands == [("osd in", {"ids": ["2"]})]
    assert plan.headline == "Marking ceph-osd.2 in"


@pytest.mark.parametrize(
    ("osd_id", "attributes"),
    [
        (0, {}),
        (0, {"in": True}),
        (0, {"up": True, "in": True, "reweight": 1.0}),
        (0, {"reweight": 1}),
        (0, {"reweight": 0.99999}),
        (1, {"up": False}),
        (2, {"in": False, "reweight": 0.0}),
    ],
)
def test_what_is_so_already_needs_no_request(
    factory: Checked, osd_id: int, attributes: dict[str, Any]
) -> None:
    assert factory.update(osd_id, attributes) is None


def test_a_reweight_is_compared_as_the_mons_round_it(cluster: Maps) -> None:
    raw = osd_map({"a": [0]})
    raw["osds"][0]["weight"] = 0.300003
    cluster.receive(SyncType.OSD_MAP, raw)
    assert Checked("osd", OsdRequestFactory(cluster.view)).update(0, {"reweight": 0.3}) is None


def test_an_osd_cannot_be_marked_up(factory: Checked) -> None:
    with pytest.raises(Invalid) as caught:
        factory.update(1, {"up": True})
    assert (caught.value.status, caught.value.field) == (400, "up")


@pytest.mark.parametrize(
    ("attributes", "field"),
    [
        ({"uuid": "x"}, "uuid"),
        ({"in": 2}, "in"),
        ({"in": "maybe"}, "in"),
        ({"up": None}, "up"),
        ({"reweight": "half"}, "reweight"),
        ({"reweight": True}, "reweight"),
        ({"reweight": 1.01}, "reweight"),
        ({"reweight": -0.01}, "reweight"),
        ({"reweight": float("nan")}, "reweight"),
        ({"in": False, "reweight": 0.5}, "reweight"),
    ],
)
def test_what_makes_no_sense_names_its_field(
    factory: Checked, attributes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as caught:
        factory.update(0, attributes)
    assert caught.value.field == field
    assert list(caught.value.errors or {field: []}) == [field]


def test_a_client_may_send_back_the_fields_that_it_does_not_change(
    factory: Checked,
) -> None:
    plan = factory.update(0, {"in": False, "up": True, "reweight": 1.0})
    assert plan is not None
    assert plan.commands == [("osd out", {"ids": ["0"]})]


def test_an_osd_that_was_down_and_came_back_has_been_marked_down(
    factory: Checked,
) -> None:
    plan = factory.update(0, {"up": False})
    assert plan is not None
    assert all_hold(plan.expect, changed(up=1, down_at=EPOCH + 1))
    assert not all_hold(plan.expect, changed(up=1, down_at=EPOCH))


@pytest.mark.parametrize(
    ("command", "prefix", "words"),
    [
        ("scrub", "osd scrub", "scrub"),
        ("deep_scrub", "osd deep-scrub", "deep scrub"),
        ("repair", "osd repair", "repair"),
    ],
)
def test_a_command_goes_to_the_osd(factory: Checked, command: str, prefix: str, words: str) -> None:
    plan = factory.apply(0, command, {})
    assert plan == Plan(
        kind="rados",
        headline=f"Initiating {words} on ceph-osd.0",
        commands=[(prefix, {"who": "0"})],
    )


def test_which_commands_are_valid_depends_on_whether_the_osd_is_up(
    factory: Checked,
) -> None:
    assert factory.valid_commands([0, 1]) == {
        0: ["scrub", "deep_scrub", "repair", "move"],
        1: ["lost", "destroy", "purge", "move"],
    }


def test_a_destroyed_osd_is_purged_or_keeps_its_id_for_another_place(cluster: Maps) -> None:
    raw = osd_map({"a": [0]}, down=(0,))
    raw["osds"][0]["state"] = ["destroyed", "exists"]
    cluster.receive(SyncType.OSD_MAP, raw)
    factory = Checked("osd", OsdRequestFactory(cluster.view))
    assert factory.valid_commands([0]) == {0: ["purge", "move"]}


def test_declaring_an_osd_lost_needs_confirmation(factory: Checked) -> None:
    for arguments in ({}, {"confirm": False}, {"confirm": "maybe"}):
        with pytest.raises(Invalid) as caught:
            factory.apply(1, "lost", arguments)
        assert caught.value.field == "confirm"
    plan = factory.apply(1, "lost", {"confirm": True})
    assert plan is not None
    assert plan.commands == [("osd lost", {"id": 1, "yes_i_really_mean_it": True})]


def test_what_is_forced_goes_to_the_mgr_and_is_never_done_twice(
    factory: Checked,
) -> None:
    plan = factory.apply(1, "purge", {"force": True})
    assert plan is not None
    assert plan.commands == [
        ("osd purge", {"id": 1, "__target__": ["mgr"], "force": True}),
        ("config rm", {"who": "osd.1", "name": "crush_location"}),
    ]
    assert plan.repeatable is False
    assert not all_hold(plan.expect, factory.view.osd_map)
    assert all_hold(plan.expect, as_osd_map(osd_map({"a": [0, 2]})))


@pytest.mark.parametrize(
    ("held", "wanted", "commands"),
    [
        ("hdd", "ssd", ["osd crush rm-device-class", "osd crush set-device-class"]),
        ("hdd", None, ["osd crush rm-device-class"]),
        ("", "ssd", ["osd crush set-device-class"]),
    ],
)
def test_a_device_class_is_taken_away_before_another_is_given(
    cluster: Maps, held: str, wanted: str | None, commands: list[str]
) -> None:
    raw = osd_map({"a": [0]})
    raw["tree"]["nodes"].append(
        {"id": 0, "name": "osd.0", "type": "osd", "device_class": held, "crush_weight": 1.0}
    )
    cluster.receive(SyncType.OSD_MAP, raw)
    factory = Checked("osd", OsdRequestFactory(cluster.view))
    assert factory.update(0, {"device_class": held or None, "crush_weight": 1.00001}) is None
    plan = factory.update(0, {"device_class": wanted})
    assert plan is not None
    assert [prefix for prefix, _ in plan.commands] == commands


def test_one_osd_is_moved_to_a_bucket_and_whatever_else_is_there_stays(cluster: Maps) -> None:
    cluster.receive(SyncType.OSD_MAP, a_map())
    factory = Checked("osd", OsdRequestFactory(cluster.view))
    plan = factory.apply(0, "move", {"to": {"type": "host", "name": "b"}})
    assert plan is not None
    place = "root=default rack=rack2 host=b"
    assert plan.commands == [
        ("osd crush move", {"name": "osd.0", "args": ["host=b"]}),
        ("config set", {"who": "osd.0", "name": "crush_location", "value": place}),
    ]
    assert plan.headline == "Moving ceph-osd.0 to host b"
    assert not all_hold(plan.expect, cluster.view.osd_map)
    raw = crush()
    raw["buckets"][3] = bucket(-4, "a", HOST, {1: ONE})
    raw["buckets"][4] = bucket(-5, "b", HOST, {2: ONE, 3: ONE, 0: ONE})
    cluster.receive(SyncType.OSD_MAP, a_map(crush=raw))
    assert all_hold(plan.expect, cluster.view.osd_map)
    assert factory.apply(0, "move", {"to": {"type": "host", "name": "b"}}) is None
    home = factory.apply(0, "move", {"to": {"type": "host", "name": "a"}})
    assert home is not None
    assert home.commands[-1] == ("config rm", {"who": "osd.0", "name": "crush_location"})


def test_an_osd_that_the_crush_map_lacks_is_put_there_without_a_share(cluster: Maps) -> None:
    raw = crush()
    raw["buckets"] = [one for one in raw["buckets"] if one["name"] != "lonely"]
    cluster.receive(SyncType.OSD_MAP, a_map(crush=raw))
    plan = Checked("osd", OsdRequestFactory(cluster.view)).apply(
        3, "move", {"to": {"type": "host", "name": "b"}}
    )
    assert plan is not None
    assert plan.commands[0] == ("osd crush add", {"id": 3, "weight": 0.0, "args": ["host=b"]})


@pytest.mark.parametrize(("kind", "name"), [("rack", "b"), ("host", "nosuch"), ("host", "b~ssd")])
def test_an_osd_is_only_moved_to_a_bucket_that_is_there(
    cluster: Maps, kind: str, name: str
) -> None:
    cluster.receive(SyncType.OSD_MAP, a_map())
    with pytest.raises(Invalid) as caught:
        Checked("osd", OsdRequestFactory(cluster.view)).apply(
            0, "move", {"to": {"type": kind, "name": name}}
        )
    assert caught.value.field == "to.name"


def test_an_osd_outside_the_crush_map_has_no_weight_there(cluster: Maps) -> None:
    raw = osd_map({"a": [0]})
    raw["tree"] = {"nodes": [], "stray": [{"id": 0, "name": "osd.0", "type": "osd"}]}
    cluster.receive(SyncType.OSD_MAP, raw)
    (row,) = RESOURCE.rows(cluster.view)
    assert (row.crush_weight, row.crush_node_ancestry) == (None, [])
    with pytest.raises(Invalid) as caught:
        Checked("osd", OsdRequestFactory(cluster.view)).update(0, {"crush_weight": 2.0})
    assert caught.value.field == "crush_weight"


def test_osds_are_neither_created_nor_deleted(factory: Checked) -> None:
    with pytest.raises(MethodNotAllowed):
        factory.create({})
    with pytest.raises(MethodNotAllowed):
        factory.delete(0)


def test_the_list_is_filtered_by_pool_and_by_id(cluster: Maps) -> None:
    raw = osd_map({"a": [0, 1], "b": [2]})
    raw["pools"] = [{"pool": 7, "pool_name": "p", "crush_rule": 0}]
    raw["crush"] = {
        "buckets": [
            {"id": -2, "name": "a", "items": [{"id": 0}, {"id": 1}]},
            {"id": -3, "name": "b", "items": [{"id": 2}]},
        ],
        "rules": [{"rule_id": 0, "rule_name": "only-a", "steps": [{"op": "take", "item": -2}]}],
    }
    cluster.receive(SyncType.OSD_MAP, raw)
    rows = RESOURCE.rows(cluster.view)

    def ids(**query: list[str]) -> list[int]:
        return [row.id for row in RESOURCE.select(cluster.view, rows, query)]

    assert ids(pool=["7"]) == [0, 1]
    assert ids(**{"id__in[]": ["2", "0"]}) == [0, 2]
    assert ids(pool=["7"], **{"id__in[]": ["2"]}) == []
    with pytest.raises(NotFound):
        ids(pool=["8"])
    for text in ("x", "", "-1", "1.0", "²"):
        with pytest.raises(Invalid):
            ids(pool=[text])
