"""CRUSH rules: their rows, what a change becomes, and what cannot be asked for."""

from __future__ import annotations

from typing import Any

import msgspec
import pytest

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import Conflict, Invalid, NotFound
from cthulhu.requests.expectations import all_hold
from cthulhu.resources import crush_rule_set
from cthulhu.resources.crush_rule import RESOURCE, CrushRuleRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.fixtures.service.crush_world import REPLICATED_STEPS, a_map, crush
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import as_osd_map

STORED = [[1, -1, 0], [6, 0, 1], [4, 0, 0]]


def factory_of(**changes: Any) -> Checked:
    maps = Maps()
    maps.receive(SyncType.OSD_MAP, a_map(**changes))
    return Checked("crush_rule", CrushRuleRequestFactory(maps.view))


@pytest.fixture
def factory() -> Checked:
    return factory_of()


def test_the_rows_have_the_originals_fields(factory: Checked) -> None:
    rows = msgspec.to_builtins(RESOURCE.rows(factory.view))
    assert rows[0] == {
        "id": 0,
        "name": "replicated_rule",
        "ruleset": 0,
        "type": "replicated",
        "min_size": 1,
        "max_size": 10,
        "osd_count": 3,
        "steps": REPLICATED_STEPS,
    }
    assert (rows[1]["type"], rows[1]["osd_count"]) == ("erasure", 1)
    assert rows[1]["steps"][1] == {"op": "set_chooseleaf_vary_r", "num": 1}
    sets = msgspec.to_builtins(crush_rule_set.RESOURCE.rows(factory.view))
    assert sets == [{"id": 0, "rules": [rows[0]]}, {"id": 4, "rules": [rows[1]]}]


def test_a_rule_that_tries_again_from_its_beginning_has_a_type_of_its_own() -> None:
    """Squid and later: types 4 and 5, with the step `choosemsr`."""
    steps = [
        {"op": "take", "item": -1},
        {"op": "choosemsr", "num": 2, "type": "host"},
        {"op": "choosemsr", "num": 2, "type": "osd"},
        {"op": "emit"},
    ]
    body = {"name": "msr", "type": "erasure", "steps": steps}
    with pytest.raises(Invalid, match="choosemsr needs Ceph 19"):
        factory_of(require_osd_release="reef").create(body)
    squid = factory_of(require_osd_release="squid")
    with pytest.raises(Invalid, match="Only a new rule"):
        squid.update(4, {"steps": steps})
    plan = squid.create(body)
    assert plan is not None
    assert plan.commands[0][1]["rule"]["type"] == 5
    raw = crush()
    raw["rules"][1] |= {"type": 5, "steps": steps}
    factory = factory_of(crush=raw, require_osd_release="squid")
    row = msgspec.to_builtins(RESOURCE.rows(factory.view))[1]
    assert row["type"] == "erasure"
    assert factory.update(4, {"steps": row["steps"]}) is None


def test_a_release_without_sizes_of_rules_still_shows_some() -> None:
    raw = crush()
    for rule in raw["rules"]:
        for name in ("ruleset", "min_size", "max_size"):
            del rule[name]
    factory = factory_of(crush=raw)
    row = RESOURCE.rows(factory.view)[1]
    assert (row.ruleset, row.min_size, row.max_size) == (4, 1, 10)
    assert factory.update(4, {"min_size": 2, "max_size": 3, "ruleset": 4}) is None


def test_a_rule_is_made_of_its_steps(factory: Checked) -> None:
    body = {"name": "new", "type": "replicated", "steps": REPLICATED_STEPS, "max_size": 4}
    plan = factory.create(body)
    assert plan is not None
    assert plan.headline == "Creating CRUSH rule in ceph"
    rule = {"id": None, "name": "new", "type": 1, "steps": STORED, "max_size": 4}
    assert plan.commands == [("calamari crush edit", {"rule": rule})]
    raw = crush()
    assert not all_hold(plan.expect, as_osd_map(a_map(crush=raw)))
    raw["rules"].append({"rule_id": 1, "rule_name": "new", "steps": REPLICATED_STEPS})
    assert all_hold(plan.expect, as_osd_map(a_map(crush=raw)))


def test_a_rule_set_that_is_asked_for_is_its_place(factory: Checked) -> None:
    body = {"name": "new", "type": "erasure", "steps": REPLICATED_STEPS}
    plan = factory.create(body | {"ruleset": 7})
    assert plan is not None
    assert plan.commands[0][1]["rule"]["place"] == 7
    with pytest.raises(Conflict) as caught:
        factory.create(body | {"ruleset": 4})
    assert caught.value.field == "ruleset"


def test_a_simple_rule_is_left_to_ceph(factory: Checked) -> None:
    body = {"name": "new", "root": "default", "failure_domain": "rack"}
    plan = factory.create(body)
    assert plan is not None
    arguments = {"name": "new", "root": "default", "type": "rack"}
    assert plan.commands == [("osd crush rule create-replicated", arguments)]
    plan = factory.create(body | {"device_class": "ssd"})
    assert plan is not None
    assert plan.commands[0][1]["class"] == "ssd"


@pytest.mark.parametrize(
    ("body", "field"),
    [
        ({"root": "default", "failure_domain": "galaxy"}, "failure_domain"),
        ({"root": "default", "failure_domain": "rack", "device_class": "nvme"}, "device_class"),
        ({"erasure_code_profile": "nosuch"}, "erasure_code_profile"),
        (
            {"type": "replicated", "steps": REPLICATED_STEPS, "min_size": 9, "max_size": 3},
            "min_size",
        ),
    ],
)
def test_what_cannot_be_names_its_field(factory: Checked, body: dict[str, Any], field: str) -> None:
    with pytest.raises(Invalid) as caught:
        factory.create({"name": "new", **body})
    assert caught.value.field == field


def test_a_rule_below_a_bucket_that_is_not_there_is_not_found(
    factory: Checked,
) -> None:
    for root in ("nosuch", "default~ssd", "osd.1"):
        with pytest.raises(NotFound):
            factory.create({"name": "new", "root": root, "failure_domain": "host"})


def test_a_name_that_is_taken_is_a_conflict(factory: Checked) -> None:
    with pytest.raises(Conflict, match="CRUSH rule with name fast already exists"):
        factory.create({"name": "fast", "type": "replicated", "steps": REPLICATED_STEPS})
    with pytest.raises(Conflict):
        factory.update(0, {"name": "fast"})


def test_a_rule_sent_back_as_it_was_shown_is_no_change(factory: Checked) -> None:
    for row in msgspec.to_builtins(RESOURCE.rows(factory.view)):
        body = {name: row[name] for name in ("name", "ruleset", "min_size", "max_size", "steps")}
        assert factory.update(row["id"], body) is None


def test_only_what_differs_is_changed(factory: Checked) -> None:
    plan = factory.update(4, {"steps": REPLICATED_STEPS, "min_size": 3})
    assert plan is not None
    assert plan.commands == [("calamari crush edit", {"rule": {"id": 4, "steps": STORED}})]
    assert plan.headline == "Updating CRUSH rule in ceph"
    plan = factory.update(4, {"name": "faster"})
    assert plan is not None
    assert plan.commands == [("osd crush rule rename", {"srcname": "fast", "dstname": "faster"})]
    with pytest.raises(Invalid) as caught:
        factory.update(4, {"ruleset": 5})
    assert caught.value.field == "ruleset"


def test_a_rule_in_use_stays_and_its_pools_are_named(factory: Checked) -> None:
    with pytest.raises(Conflict, match="data"):
        factory.delete(0)
    plan = factory.delete(4)
    assert plan is not None
    assert plan.commands == [("osd crush rule rm", {"name": "fast"})]
    assert plan.headline == "Removing CRUSH rule in ceph"
