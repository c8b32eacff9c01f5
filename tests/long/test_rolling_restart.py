"""A rolling restart by failure domain, beside one OSD at a time on the same cluster."""

from __future__ import annotations

import time

import pytest

from tests.fixtures.bursts import is_clean
from tests.fixtures.ceph import NewPath
from tests.fixtures.grown import Grown, declare
from tests.fixtures.rack import own_rack
from tests.fixtures.writing_client import writing

pytestmark = [pytest.mark.slow, pytest.mark.long, pytest.mark.timeout(3600)]


def restart_all(lab: Grown, limit: int) -> float:
    """Seconds until every OSD is up again."""

    def up_from() -> dict[int, int]:
        rows = lab.get("sync_object/osd_map")["osds"]
        return {row["osd"]: row["up_from"] for row in rows if row["up"]}

    reply = lab.admin.patch(f"orchestrator/{lab.fsid}", {"max_parallel_osds": limit})
    assert reply.json()["max_parallel_osds"] == limit
    lab.until(lambda: is_clean(lab))
    time.sleep(10)
    before, began = up_from(), time.monotonic()
    lab.says("orch restart osd.all")
    lab.wait_until(
        lambda: all(up_from().get(osd, 0) > at for osd, at in before.items()), lab.missing, 900
    )
    return time.monotonic() - began


def test_four_hosts_with_three_osds_each_restart_two_and_a_half_times_as_fast(new_path: NewPath):
    with own_rack(new_path("own"), hosts=4, disks=3) as managed:
        lab = declare(
            managed,
            "lab",
            hosts=list(managed.rack.hosts),
            mon={"count": 1},
            mgr={"count": 1, "module": True},
            osds=[{"data_devices": {"all": True}}],
        )
        lab.wait_until(lambda: lab.declared()["state"] == "Ready", lab.declared, 1200)
        with writing(lab, 64) as client:
            singly, together = restart_all(lab, 1), restart_all(lab, 100)
    print(f"one at a time {singly:.0f} s, by host {together:.0f} s: {singly / together:.2f} times")
    assert (client["errors"], client["inactive"]) == ([], {})
    assert singly / together >= 2.5
