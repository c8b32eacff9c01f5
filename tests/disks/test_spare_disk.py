"""`osd replace` on a host whose drive group has a limit: the spare disk gets the OSD's id."""

from __future__ import annotations

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import declare
from tests.fixtures.rack import own_rack

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(900)]


def test_the_spare_becomes_the_replaced_osd_and_the_zapped_disk_stays_empty(
    new_path: NewPath,
) -> None:
    with own_rack(new_path("own"), hosts=1, disks=2) as managed:
        old, spare = sorted(managed.rack.hosts["n1"].disks)
        listed = managed.server.ctl("disk", "list", "--wide").stdout  # there is no cluster yet
        assert old in listed
        assert spare in listed
        paths = [{"path": old, "crush_device_class": "archive"}, spare]
        group = {"data_devices": {"paths": paths, "limit": 1}}
        lab = declare(
            managed, "lab", hosts=["n1"], mon={"count": 1}, mgr={"count": 1}, osds=[group]
        )
        lab.wait_until(
            lambda: lab.admin.get(lab.path("osd/0")).json().get("up"),
            lab.declared,
        )
        managed.server.ctl("osd", "replace", "0", "--zap", "--force")
        lab.wait_until(lambda: lab.get("osd_removal") == [], lambda: lab.get("osd_removal"))
        disks = {row["path"]: (row["osd"], row["available"]) for row in lab.get("disk")}
        assert disks == {old: (None, True), spare: (0, False)}
        nodes = [node for node in lab.ceph("osd", "tree")["nodes"] if node["type"] == "osd"]
        assert [(it["id"], it["status"], it["device_class"]) for it in nodes] == [
            (0, "up", "archive")
        ]
