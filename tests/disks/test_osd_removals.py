"""Removing and replacing OSDs."""

from __future__ import annotations

from dataclasses import replace

from cthulhu.orchestrator.reconciler import decide
from cthulhu.orchestrator.steps.removals import phase_of, to_check
from tests.fixtures.orchestrator.model import Model, empty_disk
from tests.orchestrator.test_deployment import daemons, with_specs


def deployed() -> Model:
    model = with_specs(Model().bootstrapped())
    model.settle()
    return model


def test_an_osd_is_drained_first() -> None:
    model = deployed()
    model.safe = False
    removal = model.remove_osd(1)
    assert model.settle() == ["Marking ceph-osd.1 out"]
    assert phase_of(model.snapshot(), removal) == "draining"
    assert model.osds[1]["up"]


def test_a_removed_osd_leaves_nothing_and_its_disk_stays_empty() -> None:
    model = deployed()
    removal = model.remove_osd(1, zap=True)
    host = model.hosts[removal.host]
    host.desired.kept_empty = [removal.disk]
    model.settle()
    assert model.removals == {}
    assert 1 not in model.osds
    assert daemons(model, "osd") == ["osd.0", "osd.2", "osd.3"]
    assert host.disks[0].available


def test_a_disk_is_replaced_and_the_osd_keeps_its_id() -> None:
    model = deployed()
    removal = model.remove_osd(2, replace=True)
    host = model.hosts[removal.host]
    model.settle()
    assert phase_of(model.snapshot(), removal) == "waiting_for_disk"
    assert model.osds[2]["state"] == ("destroyed",)
    host.disks = [empty_disk("/dev/sdx")]
    model.settle()
    assert model.removals == {}
    assert model.osds[2]["host"] == host.desired.name
    assert (model.osds[2]["up"], model.osds[2]["in"]) == (True, True)
    assert daemons(model, "osd") == ["osd.0", "osd.1", "osd.2", "osd.3"]


def test_the_new_osd_is_left_alone_while_the_map_still_shows_the_old_one_destroyed() -> None:
    model = deployed()
    removal = model.remove_osd(2, replace=True)
    model.settle()
    outdated = model.osd_map()
    model.osd_map = lambda: outdated
    model.hosts[removal.host].disks = [empty_disk("/dev/sdx")]
    assert model.settle() == [f"Creating osd.2 on {removal.host}:/dev/sdx"]
    assert phase_of(model.snapshot(), removal) == "creating"
    del model.osd_map
    model.settle()
    assert model.removals == {}


def test_a_failed_preparation_does_not_lose_the_id() -> None:
    model = deployed()
    removal = model.remove_osd(2, replace=True)
    model.settle()
    model.hosts[removal.host].disks = [empty_disk("/dev/sdx")]
    model.fails = lambda step: "the disk is broken" if "osd " in step.key else None
    model.settle()
    assert any("the disk is broken" in wait.why for wait in model.waits)
    model.fails, model.failures = lambda _: None, {}
    model.settle()
    assert model.osds[2]["up"]


def test_among_several_new_disks_somebody_has_to_choose() -> None:
    model = deployed()
    removal = model.remove_osd(2, replace=True)
    model.services["osd.all"].spec["unmanaged"] = True
    model.settle()
    host = model.hosts[removal.host]
    host.disks = [empty_disk("/dev/sdx"), empty_disk("/dev/sdy")]
    assert model.settle() == []
    assert any("choose one" in wait.why for wait in model.waits)
    removal.new_disk = "/dev/sdy"
    model.settle()
    assert model.osds[2]["up"]
    assert host.disks[0].available


def test_a_host_enters_and_exits_maintenance() -> None:
    model = deployed()
    host = model.hosts["n1"]
    names = sorted(host.daemons)
    host.desired.maintenance = True
    host.desired.stopped = [["5c3aa5c4-d5d4-4d0a-b8a0-b2a6f3a5d001", name] for name in names]
    done = model.settle()
    assert done[-1] == "Stopping mon.a on n1"
    assert {daemon.state for daemon in host.daemons.values()} == {"stopped"}
    host.desired.maintenance = False
    assert model.settle()[0] == "Starting mon.a on n1"
    assert model.flags == {"n1": []}
    assert {daemon.state for daemon in host.daemons.values()} == {"running"}
    assert host.desired.stopped == []


def test_a_dead_host_is_removed_with_its_daemons() -> None:
    model = deployed()
    host = model.hosts["n3"]
    host.online, host.desired.deleting = False, True
    for name in list(host.daemons):
        if name.startswith("osd."):
            model.osds[int(name[4:])]["up"] = False
    model.settle()
    assert "n3" not in model.hosts
    assert len(model.osds) == 3
    assert len(model.mons()) == 3


def test_a_replacement_ends_only_when_the_host_lists_its_new_disk_as_used() -> None:
    model = deployed()
    removal = model.remove_osd(2, replace=True)
    model.settle()
    host = model.hosts[removal.host]
    host.disks = [empty_disk("/dev/sdx")]
    (step,) = decide(model.snapshot())[0]
    model.do(step)
    host.disks = [empty_disk("/dev/sdx")]
    running = replace(model.snapshot(), in_progress={step.key: step.host})
    assert (phase_of(running, removal), decide(running)[0]) == ("creating", [])


def test_a_replacement_tells_what_is_wrong_with_the_chosen_disk() -> None:
    model = deployed()
    model.remove_osd(2, replace=True).new_disk = "/dev/sdx"
    model.settle()
    assert model.waits[0].why.endswith("the chosen /dev/sdx is missing")


def test_the_manager_is_asked_until_the_osd_is_destroyed() -> None:
    model = deployed()
    removal = model.remove_osd(2)
    model.fails = lambda step: "refused" if step.key.startswith("purge") else None
    model.settle()
    assert phase_of(model.snapshot(), removal) == "ending"
    assert list(to_check(model.snapshot())) == [removal]
