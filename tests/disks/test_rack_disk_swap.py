"""A disk dies, and is replaced: the OSD keeps its id and its place."""

from __future__ import annotations

import pytest

from tests.fixtures.deployed import Deployed

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking,
    pytest.mark.rotating("ceph20"),
    pytest.mark.timeout(900),
]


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
        assert "To pace the refill" in deployed.get(movement)["status"]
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
    new = _refill_at_a_pace(deployed, number) if paced else host.add_disk()
    deployed.wait_until(
        lambda: deployed.admin.get(deployed.path(removal)).status_code == 404,
        lambda: deployed.get(removal),
    )
    disks = {row["path"]: row["osd"] for row in deployed.get("disk") if row["host"] == "n4"}
    assert disks == {new: number}
    assert _weight(deployed, number) == weight
    deployed.wait_until_settled()


def _refill_at_a_pace(deployed: Deployed, number: int) -> str:
    """The orchestrator must leave it to the movement to mark the OSD in. Returns the new disk."""
    goal = {"kind": "change", "new_osds": 1, "backfills_per_osd": 16}
    reply = deployed.admin.post(deployed.path("movement"), goal)
    assert reply.status_code == 201, reply.text
    movement = f"movement/{reply.json()['id']}"

    def wait_for(path: str, field: str, text: str) -> None:
        deployed.wait_until(
            lambda: text in (deployed.get(path)[field] or ""), lambda: deployed.get(path)
        )

    wait_for(movement, "stage", "awaiting_osds")
    deployed.admin.post(deployed.path(f"{movement}/pause"), {})
    disk = deployed.hosts["n4"].add_disk()
    wait_for(f"osd_removal/{number}", "status", "stays out while it has the flag noin")
    assert not deployed.get(f"osd/{number}")["in"]
    deployed.admin.post(deployed.path(f"{movement}/resume"), {})
    wait_for(movement, "stage", "complete")
    return disk


def _weight(deployed: Deployed, number: int) -> float:
    nodes = deployed.ceph("osd", "tree")["nodes"]
    return next(float(node["crush_weight"]) for node in nodes if node["id"] == number)


def test_a_disk_with_data_is_formatted_only_after_its_release(deployed: Deployed) -> None:
    host = deployed.hosts["n4"]
    (old,) = host.disks
    number = next(row["osd"] for row in deployed.get("disk") if row["host"] == "n4")
    disk = f"disk/n4:{old.removeprefix('/dev/')}"
    reply = deployed.admin.post(deployed.path("osd_removal"), {"osd": number, "zap": True})
    assert reply.status_code == 201, reply.text
    deployed.wait_until(
        lambda: not deployed.get("osd_removal"), lambda: deployed.get("osd_removal")
    )
    deployed.wait_until(lambda: deployed.get(disk)["available"], lambda: deployed.get(disk))

    # As plain dm-crypt would leave it. The rack has no udev, so only the agent's guard can see it
    host.run("dd", "if=/dev/urandom", f"of={old}", "bs=1M", "count=64", "conv=fsync")
    checksum = "sh", "-c", f"head -c 64M {old} | sha256sum"
    written = host.run(*checksum).stdout
    assert deployed.admin.patch(deployed.path(disk), {"kept_empty": False}).status_code == 200
    deployed.wait_until(
        lambda: "is not blank" in str(deployed.get("service")), lambda: deployed.get("service")
    )
    assert [content["kind"] for content in deployed.get(disk)["holds"]] == ["data"]
    refusal = deployed.admin.post(deployed.path(f"{disk}/zap"), {}).json()
    assert [risk["code"] for risk in refusal["risks"]] == ["data_lost"]
    assert host.run(*checksum).stdout == written

    accepted = {"accept_risks": ["data_lost"]}
    deployed.wait_for_request(deployed.admin.post(deployed.path(f"{disk}/zap"), accepted))
    deployed.wait_until(lambda: deployed.get(disk)["osd"] is not None, lambda: deployed.get(disk))
    deployed.wait_until_settled()
