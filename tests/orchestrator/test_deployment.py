"""From one monitor to the desired state: the reconciler on the model of hosts."""

from __future__ import annotations

import random

import pytest

from cthulhu.orchestrator.steps.step import Step
from tests.fixtures.orchestrator.model import Model


def with_specs(model: Model) -> Model:
    for spec in (
        {"service_type": "mon", "placement": {"count": 3}},
        {"service_type": "mgr", "placement": {"count": 2}},
        {"service_type": "mds", "service_id": "fs", "placement": {"count": 1}},
        {
            "service_type": "osd",
            "service_id": "all",
            "placement": {"host_pattern": "*"},
            "spec": {"data_devices": {"all": True}},
        },
    ):
        model.apply(spec)
    return model


def daemons(model: Model, kind: str) -> list[str]:
    return sorted(
        daemon.name
        for h in model.hosts.values()
        for daemon in h.daemons.values()
        if daemon.type == kind
    )


def test_a_cluster_grows_to_the_desired_state_and_then_nothing_happens() -> None:
    model = with_specs(Model().bootstrapped())
    model.settle()
    assert daemons(model, "mon") == ["mon.a", "mon.b", "mon.c"]
    assert len(daemons(model, "mgr")) == 2
    assert daemons(model, "osd") == ["osd.0", "osd.1", "osd.2", "osd.3"]
    assert len(daemons(model, "mds")) == 1
    assert all(host.mon_host == model.mon_host() for host in model.hosts.values())
    assert model.settle() == []


def test_a_host_where_a_monitor_failed_is_passed_over() -> None:
    model = with_specs(Model().bootstrapped())
    model.fails = lambda step: "port 3300 is taken" if step.key == "mon on n2" else None
    model.settle()
    assert {mon.host for mon in model.mons()} == {"n1", "n3", "n4"}
    assert "b" not in {mon.name for mon in model.mons()}, "the name of the one that failed is gone"


def test_no_monitor_comes_while_another_is_out_of_the_quorum() -> None:
    model = with_specs(Model().bootstrapped())
    model.apply({"service_type": "mon", "placement": {"count": 2}})
    model.settle()
    model.silent_mons = {"b"}
    model.apply({"service_type": "mon", "placement": {"count": 3}})
    model.settle()
    assert len(model.mons()) == 2
    assert any("mon.b is not in the quorum" in wait.why for wait in model.waits)


def test_a_host_that_does_not_report_keeps_its_daemons() -> None:
    model = with_specs(Model().bootstrapped())
    model.settle()
    home = next(h for h in model.hosts.values() if any(d.type == "mds" for d in h.daemons.values()))
    home.online = False
    assert model.settle() == []
    assert len(daemons(model, "mds")) == 1


def test_an_unmanaged_host_stays_untouched() -> None:
    model = with_specs(Model().bootstrapped())
    model.hosts["n4"].manage = False
    model.settle()
    assert model.hosts["n4"].daemons == {}
    assert any("manage: true" in wait.why for wait in model.waits)


def test_a_lower_count_removes_the_last_daemons() -> None:
    model = with_specs(Model().bootstrapped())
    model.settle()
    model.apply({"service_type": "mon", "placement": {"count": 1}})
    model.apply({"service_type": "mgr", "placement": {"count": 1}})
    model.settle()
    assert len(daemons(model, "mon")) == 1
    assert len(daemons(model, "mgr")) == 1
    model.apply({"service_type": "mon", "placement": {"count": 3}})
    model.settle()
    assert {"b", "c"}.isdisjoint(mon.name for mon in model.mons()), "no name is used twice"


def test_removing_a_service_removes_its_daemons() -> None:
    model = with_specs(Model().bootstrapped())
    model.settle()
    model.services["mds.fs"].deleting = True
    model.services["osd.all"].deleting = True
    model.settle()
    assert daemons(model, "mds") == []
    assert model.services.keys() == {"mon", "mgr"}
    assert len(daemons(model, "osd")) == 4, "they hold data"


@pytest.mark.parametrize("seed", range(40))
@pytest.mark.thorough
def test_random_failures_converge_on_the_same_cluster(seed: int) -> None:
    chance = random.Random(seed)
    model = with_specs(Model(hosts=chance.randint(4, 7), disks=chance.randint(1, 3)).bootstrapped())

    def fails(step: Step) -> str | None:
        return "lost" if chance.random() < 0.3 else None

    model.fails = fails
    for _ in range(chance.randint(1, 12)):
        model.settle()
        model.failures = {}  # their backoff is over
        assert len(daemons(model, "mon")) <= 3
    model.fails = lambda _: None
    model.settle()
    assert len(daemons(model, "mon")) == 3
    assert len(daemons(model, "mgr")) == 2
    assert len(daemons(model, "osd")) == sum(len(host.disks) for host in model.hosts.values())
