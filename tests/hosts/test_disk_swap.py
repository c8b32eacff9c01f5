"""A disk dies, and is replaced: the OSD keeps its id and its place."""

from __future__ import annotations

import pytest

from tests.fixtures.grown import Grown

pytestmark = [pytest.mark.slow, pytest.mark.long]


def test_an_osd_comes_back_on_a_new_disk_with_its_id(grown: Grown) -> None:
    osd = next(row for row in grown.get("daemon") if row["type"] == "osd" and row["host"] == "n4")
    number = int(osd["daemon_id"])
    weight = _weight(grown, number)
    reply = grown.admin.post(grown.path("osd_removal"), {"osd": number, "replace": True})
    assert reply.status_code == 201, reply.text
    removal = f"osd_removal/{number}"
    grown.wait_until(
        lambda: grown.get(removal)["phase"] == "waiting_for_disk", lambda: grown.get(removal)
    )
    states = {
        node["id"]: node["status"]
        for node in grown.ceph("osd", "tree")["nodes"]
        if "status" in node
    }
    assert states[number] == "destroyed"
    host = grown.hosts["n4"]
    host.pull_disk(reply.json()["disk"])
    new = host.add_disk()
    grown.wait_until(
        lambda: grown.admin.get(grown.path(removal)).status_code == 404, lambda: grown.get(removal)
    )
    disks = {row["path"]: row["osd"] for row in grown.get("disk") if row["host"] == "n4"}
    assert disks == {new: number}
    assert _weight(grown, number) == weight
    grown.wait_until_settled()


def _weight(grown: Grown, number: int) -> float:
    nodes = grown.ceph("osd", "tree")["nodes"]
    return next(float(node["crush_weight"]) for node in nodes if node["id"] == number)
