"""No package is installed and no daemon restarts until the cluster is as Ceph's release notes demand."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable

import pytest

from cthulhu.errors import Invalid
from cthulhu.orchestrator import versions
from cthulhu.orchestrator.prerequisites import unmet

from .upgrading import Upgrading

pytestmark = pytest.mark.thorough

Fault = Callable[[Upgrading], object]
FAULTS: list[tuple[Fault, str]] = [
    (
        lambda it: it.stores.update({1: "filestore", 3: "filestore"}),
        "no FileStore, which is the store of osd.1, osd.3: replace each",
    ),
    (lambda it: it.stores.update({2: None}), "The object store of osd.2 is not known"),
    (
        lambda it: it.change("mon.b", kv_store="leveldb"),
        "no LevelDB, which is the store of mon.b: remove each",
    ),
    (lambda it: it.change("mon.c", kv_store=None), "the store of mon.c is not known"),
    (
        lambda it: setattr(it, "release", "octopus"),
        "is octopus, so OSDs of Ceph 18 could not join: run `ceph osd require-osd-release pacific`",
    ),
    (lambda it: setattr(it, "release", ""), "require_osd_release is not known"),
    (lambda it: it.silent_mons.add("c"), "The quorum lacks mon.c"),
    (
        lambda it: setattr(it.hosts["n4"], "version", "18.2.8"),
        "Newer packages are installed on n4: ask for 18.2.8",
    ),
]


@pytest.fixture
def model() -> Upgrading:
    return Upgrading()


@pytest.mark.parametrize(("fault", "words"), FAULTS)
def test_nothing_is_installed(model: Upgrading, fault: Fault, words: str) -> None:
    fault(model.begin())
    assert model.settle() == []
    assert words in model.why()


def test_they_are_checked_again_before_the_first_monitor_restarts(model: Upgrading) -> None:
    model.begin().settle_until("Restarting mon.a")
    assert model.hosts["n1"].version == "18.2.7"
    model.stores[0] = "filestore"
    assert model.settle() == []
    model.stores[0] = "bluestore"
    assert model.settle()[0].startswith("Restarting mon.a")


def test_filestore_may_go_to_17_when_it_is_known_to_have_rocksdb(model: Upgrading) -> None:
    model.stores[1] = "filestore"
    for store in (None, "leveldb"):
        model.change("osd.1", kv_store=store)
        assert "FileStore of osd.1" in unmet(model.snapshot(), "17.2.9")[0]
    model.change("osd.1", kv_store="rocksdb")
    assert unmet(model.snapshot(), "17.2.9") == []


def test_an_update_within_a_release_has_none_of_them(model: Upgrading) -> None:
    for fault, _ in FAULTS[:-1]:
        fault(model)
    assert unmet(model.snapshot(), "16.2.16") == []


def test_a_destroyed_osd_is_not_in_the_way(model: Upgrading) -> None:
    model.stores[1], model.osds[1]["state"] = "filestore", ("destroyed",)
    assert unmet(model.snapshot(), "18.2.7") == []


def test_maps_that_no_monitor_confirms_prove_nothing(model: Upgrading) -> None:
    (why,) = unmet(dataclasses.replace(model.snapshot(), current=False), "18.2.7")
    assert "not known" in why


def test_the_repaired_cephx_of_19_needs_that_of_20(model: Upgrading) -> None:
    model.release = "squid"
    model.run("19.2.5")
    assert unmet(model.snapshot(), "20.2.3") == []
    model.run("19.2.6")
    assert "ask for 20.2.4" in unmet(model.snapshot(), "20.2.3")[0]
    assert unmet(model.snapshot(), "20.2.4") == []


@pytest.mark.parametrize(("release", "version"), [("squid", "19.2.6"), ("tentacle", "20.2.4")])
def test_ceph_19_and_20_go_to_21(model: Upgrading, release: str, version: str) -> None:
    model.release = release
    model.run(version)
    assert "ask for 21.2.0" in unmet(model.snapshot(), "21.1.0")[0]
    assert "Setting require_osd_release to umbrella" in model.begin("21.2.0").settle()
    assert versions.running(model.snapshot()) == ["21.2.0"]


@pytest.mark.parametrize("device", ["bluestore_bdev", "bluefs_db", "bluefs_wal"])
def test_ceph_21_cannot_open_a_devdax_namespace(model: Upgrading, device: str) -> None:
    model.release = "squid"
    model.run("19.2.5")
    model.metadata = {
        0: {f"{device}_access_mode": "blk"},
        1: {f"{device}_access_mode": "chardevice"},
    }
    assert unmet(model.snapshot(), "20.2.4") == []
    (why,) = unmet(model.snapshot(), "21.2.0")
    assert "devdax namespace of osd.1:" in why


@pytest.mark.parametrize(
    ("runs", "target", "words"),
    [("18.2.7", "21.2.0", "go to 20 first"), ("21.2.0", "22.2.0", "update Calamari first")],
)
def test_a_target_out_of_reach_is_refused(model: Upgrading, runs, target, words) -> None:
    model.run(runs)
    with pytest.raises(Invalid, match=words):
        versions.check(model.snapshot(), target, "version")
