"""A cluster begins on one host, grows to two, and gets racks and zones. Each test builds on the last."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from cthulhu.orchestrator.steps.settings import REPORTER_LEVEL
from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import Deployed, declare
from tests.fixtures.rack import own_rack

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]
PATIENCE = 900
ON_N1 = {"placement": {"hosts": ["n1"]}, "data_devices": {"all": True}}
ON_N2 = {
    "service_id": "n2",
    "placement": {"hosts": ["n2"]},
    "data_devices": {"size": "1G:", "limit": 1},
}


@pytest.fixture(scope="module")
def lab(new_path: NewPath) -> Iterator[Deployed]:
    with own_rack(new_path("own"), hosts=2, disks=3) as managed:
        made = declare(
            managed, "lab", hosts=["n1"], mon={"count": 1}, mgr={"count": 1}, osds=[ON_N1]
        )
        ready(made)
        yield made


def ready(lab: Deployed) -> None:
    lab.wait_until(lambda: lab.declared()["state"] == "Ready", lab.declared, PATIENCE)


def placement_groups(lab: Deployed) -> list[dict[str, Any]]:
    return list(lab.ceph("pg", "ls").get("pg_stats", ()))


def above(lab: Deployed, host: str) -> dict[str, str]:
    (osd, *_) = lab.ceph("osd", "ls-tree", host)
    found: dict[str, str] = lab.ceph("osd", "find", str(osd))["crush_location"]
    return {kind: name for kind, name in found.items() if kind != "host"}


def test_one_host_with_three_osds_becomes_healthy(lab: Deployed) -> None:
    lab.says("osd pool create images 8")
    lab.says("osd pool set images pg_autoscale_mode off")
    lab.says("osd pool application enable images rbd")
    lab.wait_until(
        lambda: (
            len(groups := placement_groups(lab)) >= 8
            and {(it["state"], len(it["acting"])) for it in groups} == {("active+clean", 3)}
            and lab.ceph("health")["status"] == "HEALTH_OK"
        ),
        lambda: lab.says("status"),
    )
    assert lab.says(f"config get mon {REPORTER_LEVEL}").strip() == "osd"


def test_a_second_host_gets_a_replica_of_everything_once_the_pools_fit(lab: Deployed) -> None:
    plan = lab.change(hosts=["n1", "n2"], osds=[ON_N1, ON_N2])
    assert "Place replicas on different hosts" in [step["headline"] for step in plan]
    lab.until(
        lambda: "could never be clean on 2 hosts" in lab.admin.get(f"orchestrator/{lab.fsid}").text
    )
    for pool in lab.ceph("osd", "pool", "ls"):
        lab.says(f"osd pool set {pool} size 2")
    ready(lab)
    assert lab.says(f"config get mon {REPORTER_LEVEL}").strip() == "host"
    (second,) = lab.ceph("osd", "ls-tree", "n2")
    lab.wait_until(
        lambda: all(
            second in it["up"] and second in it["acting"] and len(it["acting"]) == 2
            for it in placement_groups(lab)
        ),
        lambda: lab.says("pg ls"),
    )


def test_hosts_with_osds_move_to_their_rack_and_the_rack_to_its_zone(lab: Deployed) -> None:
    for location in ({"rack": "r1"}, {"rack": "r1", "zone": "a"}):
        plan = lab.change(hosts=[{"hostname": it, "location": location} for it in ("n1", "n2")])
        assert {step["impact"] for step in plan} == {"moves_data"}
        ready(lab)
        assert above(lab, "n1") == above(lab, "n2") == {**location, "root": "default"}
    assert lab.declared()["drift"] == []


def test_a_host_that_an_operator_moved_is_drift_until_the_document_is_applied(
    lab: Deployed,
) -> None:
    lab.says("osd crush move n2 rack=r9 root=default")
    lab.until(lambda: lab.declared()["drift"])
    assert lab.declared()["drift"] == ["The host n2 is not in rack=r1 zone=a in the CRUSH map"]
    assert (lab.declared()["state"], above(lab, "n2")["rack"]) == ("Ready", "r9")
    lab.change()
    lab.until(lambda: above(lab, "n2")["rack"] == "r1")


def test_a_location_given_through_the_api_moves_the_host(lab: Deployed) -> None:
    assert lab.admin.post("cluster_spec/lab/release").status_code == 204
    assert lab.admin.patch("host/n2", {"location": {"rack": "r2"}}).status_code == 200
    lab.until(lambda: above(lab, "n2") == {"rack": "r2", "zone": "a", "root": "default"})


def test_an_osd_outside_of_its_hosts_bucket_has_noout_during_maintenance(lab: Deployed) -> None:
    (number,) = lab.ceph("osd", "ls-tree", "n2")

    def state() -> set[str]:
        """Return the OSD's state, with the flags of the bucket that it is in."""
        dump = lab.ceph("osd", "dump")
        own = next(osd["state"] for osd in dump["osds"] if osd["osd"] == number)
        return {*own, *dump["crush_node_flags"].get("n2-fast", ())} & {"up", "noout"}

    lab.says(f"osd crush move osd.{number} host=n2-fast root=default")
    lab.until(lambda: "n2-fast" in str(lab.get("crush_node")))
    assert (
        lab.admin.post("host/n2/enter_maintenance", {"accept_risks": ["pgs_inactive"]}).status_code
        == 200
    )
    lab.wait_until(lambda: state() == {"noout"}, state)
    assert lab.admin.post("host/n2/exit_maintenance").status_code == 200
    lab.wait_until(lambda: "noout" not in state(), state)
    assert state() == {"up"}
