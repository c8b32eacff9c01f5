"""A rolling restart by failure domain, beside one OSD at a time on the same cluster."""

from __future__ import annotations

import time

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import Deployed, declare
from tests.fixtures.rack import own_rack

from .bursts import is_clean
from .writing_client import writing

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(3600)]


def restart_all(lab: Deployed, limit: int) -> float:
    """Seconds until every OSD is up again."""

    def up_from() -> dict[int, int]:
        rows = lab.get("sync_object/osd_map")["osds"]
        return {row["osd"]: row["up_from"] for row in rows if row["up"]}

    def is_done() -> bool:
        now = up_from()
        return all(now.get(osd, 0) > at for osd, at in before.items())

    assert lab.managed.server.ctl("osd", "max-parallel", str(limit)).stdout == f"{limit}\n"
    lab.until(lambda: is_clean(lab))
    time.sleep(10)
    before, began = up_from(), time.monotonic()
    assert lab.admin.post(lab.path("service/osd.all/restart")).status_code == 200
    lab.wait_until(is_done, lab.missing, 900)
    return time.monotonic() - began


def test_four_hosts_with_three_osds_each_restart_faster_by_host(new_path: NewPath):
    with own_rack(new_path("own"), hosts=4, disks=3) as managed:
        lab = declare(
            managed,
            "lab",
            hosts=list(managed.rack.hosts),
            mon={"count": 1},
            mgr={"count": 1},
            osds=[{"data_devices": {"all": True}}],
        )
        lab.wait_until(lambda: lab.declared()["state"] == "Ready", lab.declared, 1200)
        with writing(lab, 64) as client:
            singly, together = restart_all(lab, 1), restart_all(lab, 100)
    print(f"one at a time {singly:.0f} s, by host {together:.0f} s: {singly / together:.2f} times")
    assert (client["errors"], client["inactive"]) == ([], {})
    assert singly / together >= 1.5
