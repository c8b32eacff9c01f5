"""A host's `location` reaches CRUSH when it is given, also if the host has OSDs already."""

from __future__ import annotations

import pytest

from cthulhu.orchestrator.pending_changes import pending_changes
from cthulhu.orchestrator.steps import locations
from tests.fixtures.orchestrator.declared import declared_model

from .crush_model import CrushModel

pytestmark = pytest.mark.thorough


def declare(model: CrushModel, **given: dict[str, str]) -> list[str]:
    """Returns the plan."""
    hosts = [{"hostname": name, "location": given.get(name, {})} for name in model.hosts]
    declared_model({"hosts": hosts, "osds": [{"data_devices": {"all": True}}]}, model)
    return [step.headline for step in pending_changes(model.snapshot())]


@pytest.fixture
def model() -> CrushModel:
    """n1 and n2 in the rack r1; n3 and n4 have no location."""
    made = CrushModel()
    declare(made, n1={"rack": "r1"}, n2={"rack": "r1"})
    assert not [line for line in made.settle() if line.startswith("Moving")]
    return made


def test_a_host_with_osds_is_moved_as_the_plan_says(model: CrushModel) -> None:
    plan = declare(model, n3={"zone": "a", "rack": "r2"})
    assert plan == ["Move n3 to rack=r2 zone=a in the CRUSH map"]
    assert model.settle() == ["Moving n3 to rack=r2 zone=a in the CRUSH map"]
    assert (model.path("n3"), model.path("n4")) == (["r2", "a", "default"], ["default"])
    assert pending_changes(model.snapshot()) == []


def test_a_rack_moves_when_all_its_hosts_are_given_a_zone(model: CrushModel) -> None:
    declare(model, n1={"rack": "r1", "zone": "a"}, n2={"rack": "r1", "zone": "a"})
    model.settle()
    assert model.path("n1") == model.path("n2") == ["r1", "a", "default"]


def test_a_rack_does_not_take_a_host_along_that_was_not_asked_for(model: CrushModel) -> None:
    declare(model, n1={"rack": "r1", "zone": "a"})
    assert model.settle() == []
    assert "n2 is in the rack r1 too" in model.waits[0].why


def test_what_lies_above_the_location_stays(model: CrushModel) -> None:
    model.move("n3", datacenter="east", root="fast")
    declare(model, n3={"rack": "r2"})
    model.settle()
    assert model.path("n3") == ["r2", "east", "fast"]


def test_a_host_changes_its_root_only_when_the_location_names_it(model: CrushModel) -> None:
    model.move("n3", root="fast")
    declare(model, n3={"rack": "r1"})
    assert model.settle() == []
    assert "r1 is in default" in model.waits[0].why
    declare(model, n3={"rack": "r1", "root": "default"})
    model.settle()
    assert model.path("n3") == ["r1", "default"]


def test_an_empty_rack_outside_of_every_root_is_brought_in(model: CrushModel) -> None:
    model.buckets["r2"] = ("rack", None)
    declare(model, n3={"rack": "r2"})
    model.settle()
    assert model.path("n3") == ["r2", "default"]


@pytest.mark.parametrize("location", [{"zone": "r1"}, {"rack": "x", "zone": "x"}])
def test_a_name_cannot_be_of_two_types(model: CrushModel, location: dict[str, str]) -> None:
    declare(model, n3=location)
    assert model.settle() == []
    assert "is the name of a rack" in model.waits[0].why


def test_a_type_that_crush_does_not_have_moves_nothing(model: CrushModel) -> None:
    assert declare(model, n3={"floor": "first"}) == []
    assert model.settle() == []


def test_a_bucket_that_an_operator_moved_stays_until_the_location_is_given_again(
    model: CrushModel,
) -> None:
    model.move("n1", rack="r9", root="default")
    assert (model.settle(), pending_changes(model.snapshot())) == ([], [])
    assert [host.name for host in locations.misplaced(model.snapshot())] == ["n1"]
    declare(model, n1={"rack": "r1"})
    assert model.settle() == ["Moving n1 to rack=r1 in the CRUSH map"]


def test_stretch_mode_begins_once_hosts_with_osds_are_in_their_sites() -> None:
    model = CrushModel(hosts=5)
    osds = [{"placement": {"host_pattern": "n[1-4]"}, "data_devices": {"all": True}}]
    declared_model({"hosts": list(model.hosts), "mon": {"count": 5}, "osds": osds}, model).settle()
    zones = zip(model.hosts, "aabbc", strict=True)
    stretched = {
        "hosts": [{"hostname": name, "location": {"zone": zone}} for name, zone in zones],
        "mon": {"count": 5, "spread": "zone", "arbiter": "c"},
        "osds": osds,
    }
    noted = model.cluster.annotations
    declared_model(
        stretched, model
    ).cluster.annotations = noted  # as an earlier release has applied it
    assert model.settle() == []
    assert "n1 is in zone=a in the CRUSH map: apply the cluster spec again" in model.waits[0].why
    declared_model(stretched, model)
    model.fails = lambda step: "the model has no stretch mode" if step.key == "stretch" else None
    assert [line.split()[0] for line in model.settle()] == ["Moving"] * 4
    assert "when there is a pool" in model.waits[0].why
    model.pools = [{"pool": 1, "pool_name": ".mgr"}]
    assert [line.split()[0] for line in model.settle()] == ["Enabling"]
