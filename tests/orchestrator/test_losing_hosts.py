"""A disk dies, a host is frozen, and the host of a monitor dies for good."""

from __future__ import annotations

import random
from collections.abc import Iterator

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import Deployed, declare
from tests.fixtures.rack import Managed, own_rack

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]


@pytest.fixture(scope="module")
def managed(new_path: NewPath) -> Iterator[Managed]:
    with own_rack(new_path("own")) as made:
        yield made


@pytest.fixture(scope="module")
def lab(managed: Managed) -> Deployed:
    made = declare(
        managed, "lab", hosts=list(managed.rack.hosts), osds=[{"data_devices": {"all": True}}]
    )
    made.wait_until_ready()
    return made


def test_beside_a_frozen_host_all_else_goes_on(lab: Deployed) -> None:
    lab.hosts["n4"].freeze()
    try:
        lab.change(services=[{"service_type": "crash"}])
        lab.until(lambda: len(lab.daemons("crash")) == 3)
    finally:
        lab.hosts["n4"].thaw()
    lab.wait_until_ready()
    assert len(lab.daemons("crash")) == 4


def test_a_lost_monitor_is_replaced_though_cthulhu_dies_in_the_middle(lab: Deployed) -> None:
    lab.change(mon={"replace_after": 10})
    first = lab.ceph("mon", "dump")["epoch"]
    lab.hosts["n3"].power_off()
    lab.until(lambda: any("from the monitor map" in line for line in lab.headlines()))
    lab.managed.crash("cthulhu", random.Random(1))
    lab.until(lambda: lab.condition("MonsReady")["holds"])
    now = lab.ceph("mon", "dump")
    assert {mon["addr"].split(":")[0] for mon in now["mons"]} == {
        lab.hosts[n].address for n in ("n1", "n2", "n4")
    }
    sizes = [
        len(lab.ceph("mon", "dump", str(epoch))["mons"]) for epoch in range(first, now["epoch"] + 1)
    ]
    assert (sizes, len(now["quorum"])) == ([3, 2, 3], 3)
    lab.until(lambda: lab.condition("OsdsReady")["hosts"] == ["n3"])
    lab.hosts["n3"].boot()
    lab.until(lambda: not lab.get("daemon?host=n3&type=mon"))
    lab.wait_until_ready()
    assert lab.ceph("mon", "dump")["epoch"] == now["epoch"]


def test_a_host_that_the_document_no_longer_names_is_drained_and_removed(lab: Deployed) -> None:
    plan = lab.change(hosts=["n1", "n2", "n4"], mon={})
    assert "moves_data" in {step["impact"] for step in plan}
    lab.until(lambda: lab.admin.get("host/n3").status_code == 404)
    assert len(lab.ceph("osd", "ls")) == 3


def test_a_dead_disk_is_named_by_its_host(lab: Deployed) -> None:
    lab.hosts["n2"].pull_disk(lab.hosts["n2"].disks[0])
    lab.says("osd pool create something 8")
    lab.until(lambda: lab.condition("OsdsReady")["hosts"] == ["n2"])
    assert lab.declared()["state"] == "NotReady"


def test_a_host_that_will_never_come_back_is_forgotten_with_its_key(lab: Deployed) -> None:
    lab.hosts["n2"].power_off()
    lab.until(
        lambda: (
            lab.admin.post("host/n2/give_up", {"accept_risks": ["not_safe_to_destroy"]}).status_code
            < 300
        )
    )
    lab.until(lambda: lab.admin.get("host/n2").status_code == 404)
    assert len(lab.ceph("osd", "ls")) == len(lab.ceph("mon", "dump")["mons"]) == 2
    assert "calamari-host.n2" not in lab.says("auth ls")
    assert lab.declared()["drift"] == ["The host n2 is not in the cluster"]
