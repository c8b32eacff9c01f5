"""`count` in the placement of a drive group is the number of hosts that get OSDs."""

from __future__ import annotations

from dataclasses import replace

from cthulhu.orchestrator.preview import preview
from cthulhu.orchestrator.specs import ServiceSpec
from cthulhu.orchestrator.steps import osds
from tests.fixtures.orchestrator.model import Model


def spec(count):
    return {"service_name": "osd.a", "placement": {"count": count}, "data_devices": {"all": True}}


def homes(model):
    return sorted(osd["host"] for osd in model.osds.values())


def ready():
    model = Model(4, disks=2).bootstrapped()
    model.settle()
    return model


def test_hosts_without_a_disk_for_it_are_passed_over_and_the_plan_says_the_same():
    model = ready()
    model.hosts["n1"].disks = []
    plan = preview(model.snapshot(), ServiceSpec.from_json(spec(2)))
    model.apply(spec(2))
    model.settle()
    assert homes(model) == [row.host for row in plan.osds] == ["n2", "n2", "n3", "n3"]


def test_a_host_that_has_its_osds_keeps_its_place_when_it_is_down_or_the_count_falls():
    model = ready()
    model.apply(spec(2))
    model.settle()
    model.hosts["n1"].online = False
    assert model.settle() == []
    model.apply(spec(1))
    model.settle()
    assert homes(model) == ["n1", "n1", "n2", "n2"]


def test_a_host_counts_while_its_first_osd_is_being_created():
    model = ready()
    model.apply(spec(1))
    snapshot = replace(model.snapshot(), in_progress={"osd n3 /dev/sdb": "n3"})
    assert [step.host for step in osds.steps(snapshot)] == ["n3"]
