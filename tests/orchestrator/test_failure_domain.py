"""The default CRUSH rule of a new cluster: replicas on different OSDs while it has one host."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.orchestrator.pending_changes import pending_changes
from cthulhu.orchestrator.steps import failure_domain
from tests.fixtures.orchestrator.declared import declared_model

from .crush_model import CrushModel

ON_HOSTS = "Placing replicas on different hosts in ceph"


def declare(model: CrushModel, chooseleaf: int | None = None) -> list[str]:
    """Returns the plan."""
    document: dict[str, Any] = {
        "hosts": list(model.hosts),
        "mon": {"count": 1},
        "osds": [{"data_devices": {"all": True}}],
    }
    if chooseleaf is not None:
        document["config"] = {"global": {"osd crush chooseleaf type": chooseleaf}}
    return [step.headline for step in pending_changes(declared_model(document, model).snapshot())]


@pytest.fixture
def model() -> CrushModel:
    made = CrushModel(hosts=1, disks=3)
    assert "Place replicas on different OSDs" in declare(made)
    made.settle()
    return made


def test_one_host_keeps_replicas_on_different_osds(model: CrushModel) -> None:
    assert model.choose == {"op": "choose_firstn", "num": 0, "type": "osd"}
    assert (pending_changes(model.snapshot()), model.waits) == ([], [])


def test_replicas_go_to_different_hosts_once_a_second_host_has_all_its_osds(
    model: CrushModel,
) -> None:
    model.add_host("n2", disks=3)
    assert "Place replicas on different hosts" in declare(model)
    done = [line for line in model.settle() if line.startswith(("Creating an OSD", "Placing"))]
    assert (len(done), done[-1]) == (4, ON_HOSTS)
    assert model.choose == {"op": "chooseleaf_firstn", "num": 0, "type": "host"}
    assert pending_changes(model.snapshot()) == []


def test_one_host_is_enough_to_report_a_dead_osd_until_a_second_has_osds(model: CrushModel) -> None:
    assert model.config == {("mon", "mon_osd_reporter_subtree_level"): "osd"}
    model.add_host("n2")
    declare(model)
    model.settle()
    assert model.config == {}


def test_the_rule_waits_while_a_pool_has_more_replicas_than_there_are_hosts(
    model: CrushModel,
) -> None:
    model.pools = [{"pool": 1, "pool_name": "rbd", "size": 3, "min_size": 2, "crush_rule": 0}]
    model.add_host("n2")
    declare(model)
    assert ON_HOSTS not in model.settle()
    (wait,) = model.waits
    assert (wait.needs_person, "rbd could never be clean on 2 hosts" in wait.why) == (True, True)
    model.add_host("n3")
    declare(model)
    assert ON_HOSTS in model.settle()


def test_a_second_host_without_osds_changes_nothing(model: CrushModel) -> None:
    model.add_host("n2", disks=0)
    declare(model)
    assert ON_HOSTS not in model.settle()


def test_a_cluster_that_shrinks_to_one_host_keeps_its_rule() -> None:
    model = CrushModel(hosts=2, disks=0)
    declare(model)
    model.settle()
    del model.hosts["n2"]
    model.settle()
    assert model.choose["type"] == "host"


def test_hosts_that_are_declared_and_silent_count() -> None:
    model = CrushModel(hosts=3)
    assert not [line for line in declare(model) if "replicas" in line]
    model.hosts["n2"].online = model.hosts["n3"].online = False
    model.settle()
    assert model.choose["type"] == "host"


@pytest.mark.parametrize(
    ("hosts", "number", "domain"), [(1, 1, "host"), (3, 0, "osd"), (3, 3, "rack")]
)
def test_the_option_chooses_the_failure_domain(hosts: int, number: int, domain: str) -> None:
    model = CrushModel(hosts)
    declare(model, number)
    model.settle()
    assert (model.choose["type"], model.waits) == (domain, [])


def test_an_option_that_names_no_type_is_pointed_out() -> None:
    model = CrushModel(hosts=1)
    declare(model, 77)
    model.settle()
    assert "is not the number of a CRUSH bucket type" in model.waits[0].why


def test_deployment_with_the_option_at_0_is_pointed_out_until_it_is_taken_out() -> None:
    model = CrushModel(hosts=1)
    declare(model, 0)
    model.settle()
    model.add_host("n2")
    declare(model, 0)
    assert ON_HOSTS not in model.settle()
    assert "All replicas of an object may be on one host" in model.waits[0].why
    declare(model)
    assert ON_HOSTS in model.settle()


def test_a_cluster_created_on_one_host_with_the_option_at_0_still_follows_its_hosts() -> None:
    model = CrushModel(hosts=1)
    settings = {"global": {"osd_crush_chooseleaf_type": "0"}}
    model.cluster.annotate(failure_domain.KEY, failure_domain.initial_state(settings))
    model.bootstrapped().apply(
        {
            "service_type": "osd",
            "service_id": "all",
            "placement": {"host_pattern": "*"},
            "data_devices": {"all": True},
        }
    )
    model.settle()
    assert model.choose["type"] == "osd"
    model.add_host("n2")
    assert ON_HOSTS in model.settle()


def test_a_rule_that_an_operator_has_changed_stays(model: CrushModel) -> None:
    model.choose = {"op": "chooseleaf_firstn", "num": 0, "type": "rack"}
    model.add_host("n2")
    declare(model)
    model.settle()
    assert (model.choose["type"], pending_changes(model.snapshot())) == ("rack", [])


def test_the_rule_of_a_cluster_that_was_there_is_never_changed() -> None:
    model = CrushModel(hosts=1, disks=3)
    model.bootstrapped()
    declare(model, 0)
    model.settle()
    assert model.choose["type"] == "host"
