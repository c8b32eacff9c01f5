"""The OSDs of a host in maintenance have noout from before they stop until they are up again."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.orchestrator.reconciler import decide
from tests.fixtures.orchestrator.declared import declared_model
from tests.fixtures.orchestrator.model import FSID, Model, ModelHost

pytestmark = pytest.mark.thorough


class SlowOsds(Model):
    """An OSD that has started is up only when a test says so."""

    def _start(self, host: ModelHost, given: dict[str, Any]) -> None:
        super()._start(host, given)
        if given["name"].startswith("osd."):
            self.osds[int(given["name"][4:])]["up"] = False


def enter(model: Model, name: str = "n4") -> ModelHost:
    host = model.hosts[name]
    host.desired.maintenance = True
    host.desired.stopped = [[FSID, daemon] for daemon in host.daemons]
    return host


def osd_of(model: Model) -> int:
    return next(number for number, osd in model.osds.items() if osd["host"] == "n4")


@pytest.fixture
def model() -> Model:
    made = SlowOsds()
    declared_model({"hosts": list(made.hosts), "osds": [{"data_devices": {"all": True}}]}, made)
    made.settle()
    return made


@pytest.fixture
def returning(model: Model) -> Model:
    """The maintenance of n4 has ended; its OSD runs, and is not up."""
    host = enter(model)
    model.settle()
    host.desired.maintenance = False
    model.settle()
    return model


def test_nothing_stops_before_the_flag_is_set(model: Model) -> None:
    host = enter(model)
    model.fails = lambda step: "the monitors refuse" if step.about == "hold" else None
    model.settle()
    assert {daemon.state for daemon in host.daemons.values()} == {"running"}


def test_a_host_that_is_off_already_gets_the_flag(model: Model) -> None:
    enter(model).online = False
    model.settle()
    assert model.flags == {"n4": ["noout"]}


def test_the_flag_stays_until_the_osd_is_up(returning: Model) -> None:
    assert returning.flags == {"n4": ["noout"]}
    (wait,) = returning.waits
    assert f"noout on host n4 stays until osd.{osd_of(returning)} is up" in wait.why
    returning.osds[osd_of(returning)]["up"] = True
    returning.settle()
    assert (returning.flags, returning.hosts["n4"].desired.stopped) == ({"n4": []}, [])


def test_a_daemon_that_somebody_stops_meanwhile_is_not_started_again(returning: Model) -> None:
    host = returning.hosts["n4"]
    returning._stop(host, {"name": f"osd.{osd_of(returning)}"})
    assert returning.settle() == []
    returning.osds[osd_of(returning)]["in"] = False
    returning.settle()
    assert not [name for name in returning.cluster.annotations if name.startswith("maintenance")]
    assert host.desired.stopped == []


def test_a_map_from_before_the_osd_stopped_does_not_end_it(model: Model) -> None:
    host = enter(model)
    model.settle()
    host.desired.maintenance, model.osds[osd_of(model)]["up"] = False, True
    (holding,) = decide(model.snapshot())[2]
    assert holding.settings


def test_an_osd_that_is_marked_out_is_not_waited_for(returning: Model) -> None:
    returning.osds[osd_of(returning)]["in"] = False
    returning.settle()
    assert (returning.flags, returning.hosts["n4"].desired.stopped) == ({"n4": []}, [])


def test_nor_is_it_once_somebody_has_unset_the_flag(model: Model) -> None:
    host = enter(model)
    model.settle()
    host.desired.maintenance = False
    model.fails = lambda step: "no disk" if "osd." in step.key else None
    model.settle()
    assert host.desired.stopped
    model.flags = {}
    model.settle()
    assert (model.flags, host.desired.stopped) == ({}, [])


def test_an_osd_outside_of_its_hosts_bucket_gets_a_flag_of_its_own(model: Model) -> None:
    number = osd_of(model)
    model.osds[number]["host"] = "n4-ssd"
    enter(model)
    assert model.settle()[0].startswith(f"Setting noout on osd {number}")


def test_that_flag_goes_although_the_osd_has_returned_to_the_bucket(model: Model) -> None:
    osd = model.osds[number := osd_of(model)]
    osd |= {"host": "n4-ssd"}
    host = enter(model)
    model.settle()
    host.desired.maintenance = False
    model.settle()
    osd |= {"host": "n4", "up": True}
    (headline,) = model.settle()
    assert headline.startswith(f"Unsetting noout on osd {number}")


def test_what_another_cluster_waits_for_is_left_to_that_one(model: Model) -> None:
    model.hosts["n4"].desired.stopped = [["another fsid", "osd.0"]]
    assert decide(model.snapshot()) == ([], [], [])


def test_a_flag_that_was_set_before_stays_afterwards(model: Model) -> None:
    model.flags["n4"] = ["noout"]
    host = enter(model)
    model.settle()
    host.desired.maintenance = False
    model.settle()
    assert (model.flags, host.desired.stopped) == ({"n4": ["noout"]}, [])
    assert not [key for key in model.cluster.annotations if key.startswith("maintenance")]
