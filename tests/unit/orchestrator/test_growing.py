"""From one monitor to what is wanted: the reconciler on the model of hosts."""

from __future__ import annotations

import random

import pytest

from cthulhu.orchestrator.steps.step import Step

from .model import Model


def wanted(model: Model) -> Model:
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
        model.want(spec)
    return model


def daemons(model: Model, kind: str) -> list[str]:
    return sorted(
        daemon.name
        for h in model.hosts.values()
        for daemon in h.daemons.values()
        if daemon.type == kind
    )


def test_a_cluster_grows_to_what_is_wanted_and_then_nothing_happens() -> None:
    model = wanted(Model().born())
    model.settle()
    assert daemons(model, "mon") == ["mon.a", "mon.b", "mon.c"]
    assert len(daemons(model, "mgr")) == 2
    assert daemons(model, "osd") == ["osd.0", "osd.1", "osd.2", "osd.3"]
    assert len(daemons(model, "mds")) == 1
    assert all(host.mon_host == model.mon_host() for host in model.hosts.values())
    assert model.settle() == []


def test_a_host_where_a_monitor_failed_is_passed_over() -> None:
    model = wanted(Model().born())
    model.fails = lambda step: "port 3300 is taken" if step.key == "mon on n2" else None
    model.settle()
    assert {mon.host for mon in model.mons()} == {"n1", "n3", "n4"}
    assert "b" not in {mon.name for mon in model.mons()}, "the name of the one that failed is gone"


def test_no_monitor_comes_while_another_is_out_of_the_quorum() -> None:
    model = wanted(Model().born())
    model.want({"service_type": "mon", "placement": {"count": 2}})
    model.settle()
    model.silent_mons = {"b"}
    model.want({"service_type": "mon", "placement": {"count": 3}})
    model.settle()
    assert len(model.mons()) == 2
    assert any("mon.b is not in the quorum" in wait.why for wait in model.waits)


def test_a_host_that_does_not_report_keeps_its_daemons() -> None:
    model = wanted(Model().born())
    model.settle()
    home = next(h for h in model.hosts.values() if any(d.type == "mds" for d in h.daemons.values()))
    home.online = False
    assert model.settle() == []
    assert len(daemons(model, "mds")) == 1


def test_a_host_that_only_reports_stays_untouched() -> None:
    model = wanted(Model().born())
    model.hosts["n4"].manage = False
    model.settle()
    assert model.hosts["n4"].daemons == {}
    assert any("manage: true" in wait.why for wait in model.waits)


def test_fewer_are_wanted_and_the_last_ones_go() -> None:
    model = wanted(Model().born())
    model.settle()
    model.want({"service_type": "mon", "placement": {"count": 1}})
    model.want({"service_type": "mgr", "placement": {"count": 1}})
    model.settle()
    assert len(daemons(model, "mon")) == 1
    assert len(daemons(model, "mgr")) == 1
    model.want({"service_type": "mon", "placement": {"count": 3}})
    model.settle()
    assert {"b", "c"}.isdisjoint(mon.name for mon in model.mons()), "no name is used twice"


def test_a_service_that_is_given_up_goes_with_its_daemons() -> None:
    model = wanted(Model().born())
    model.settle()
    model.services["mds.fs"].deleting = True
    model.services["osd.all"].deleting = True
    model.settle()
    assert daemons(model, "mds") == []
    assert model.services.keys() == {"mon", "mgr"}
    assert len(daemons(model, "osd")) == 4, "they hold data"


@pytest.mark.parametrize("seed", range(40))
def test_whatever_fails_on_the_way_the_same_cluster_comes_of_it(seed: int) -> None:
    chance = random.Random(seed)
    model = wanted(Model(hosts=chance.randint(4, 7), disks=chance.randint(1, 3)).born())

    def fails(step: Step) -> str | None:
        return "lost" if chance.random() < 0.3 else None

    model.fails = fails
    for _ in range(chance.randint(1, 12)):
        model.settle()
        model.failures = {}  # their rest is over
        assert len(daemons(model, "mon")) <= 3
    model.fails = lambda _: None
    model.settle()
    assert len(daemons(model, "mon")) == 3
    assert len(daemons(model, "mgr")) == 2
    assert len(daemons(model, "osd")) == sum(len(host.disks) for host in model.hosts.values())
