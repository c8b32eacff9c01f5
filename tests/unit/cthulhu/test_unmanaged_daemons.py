"""The daemons and services of a cluster that is only monitored follow its servers."""

from __future__ import annotations

from .world import FSID, mon_map, service


def test_the_lists_change_when_a_host_reports_other_daemons(calls):
    calls.cluster_says("a", mon_map=mon_map(["a"]))
    osds = [service("osd", number) for number in range(12)]
    calls.server_says("a", *osds)
    assert [row["state"] for row in calls.get("daemon", FSID) if row["type"] == "osd"] == [
        "running"
    ] * 12
    assert calls.get("service/osd", FSID)["running"] == 12
    calls.server_says("a", osds[0])
    assert [row["id"] for row in calls.get("daemon", FSID) if row["state"] == "running"] == [
        "osd.0"
    ]
    assert calls.get("service/osd", FSID)["running"] == 1
