"""A disk dies, and is replaced: the OSD keeps its id and its place."""

from __future__ import annotations

import pytest

from tests.fixtures.deployed import Deployed

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("paced", [False, True], ids=["at once", "paced"])
def test_an_osd_comes_back_on_a_new_disk_with_its_id(deployed: Deployed, paced: bool) -> None:
    osd = next(
        row for row in deployed.get("daemon") if row["type"] == "osd" and row["host"] == "n4"
    )
    number = int(osd["daemon_id"])
    weight = _weight(deployed, number)
    body = {"osd": number, "replace": True, "paced": paced}
    reply = deployed.admin.post(deployed.path("osd_removal"), body)
    assert reply.status_code == (200 if paced else 201), reply.text
    if paced:
        movement = f"movement/{reply.json()['id']}"
        # Two at a time take minutes for this OSD's PGs. tests/movement checks the pace.
        faster = deployed.admin.patch(deployed.path(movement), {"backfills_per_osd": 16})
        assert faster.status_code == 200, faster.text
        deployed.wait_until(
            lambda: deployed.get(movement)["ended_at"], lambda: deployed.get(movement)
        )
        assert deployed.get(movement)["stage"] == "complete"
    removal = f"osd_removal/{number}"
    old = deployed.get(removal)["disk"]
    deployed.wait_until(
        lambda: deployed.get(removal)["phase"] == "waiting_for_disk", lambda: deployed.get(removal)
    )
    states = {
        node["id"]: node["status"]
        for node in deployed.ceph("osd", "tree")["nodes"]
        if "status" in node
    }
    assert states[number] == "destroyed"
    host = deployed.hosts["n4"]
    host.pull_disk(old)
    new = host.add_disk()
    deployed.wait_until(
        lambda: deployed.admin.get(deployed.path(removal)).status_code == 404,
        lambda: deployed.get(removal),
    )
    disks = {row["path"]: row["osd"] for row in deployed.get("disk") if row["host"] == "n4"}
    assert disks == {new: number}
    assert _weight(deployed, number) == weight
    deployed.wait_until_settled()


def _weight(deployed: Deployed, number: int) -> float:
    nodes = deployed.ceph("osd", "tree")["nodes"]
    return next(float(node["crush_weight"]) for node in nodes if node["id"] == number)
