"""A new disk that gets the id of a destroyed OSD is held back, and filled at the set pace."""

from __future__ import annotations

import time

import pytest

from .cases import Map, Pool
from .following import busiest, call, completed, until

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(900)]


def test_a_replacement_stays_out_until_it_is_pinned_and_a_surplus_osd_is_named(
    small_site, small_cluster
):
    site, cluster = small_site, small_cluster
    cluster.arrange(Map([Pool("first", pgs=24)]))
    cluster.fill(0.3)
    settings = cluster.settings()
    goal = {"kind": "change", "drain": ["osd.7"], "mark_out": True, "backfills_per_osd": 16}
    assert completed(site, call(site, "movement", goal))["verdict"]["state"] == "ok"

    movement = call(site, "movement", {"kind": "change", "new_osds": 1, "backfills_per_osd": 2})
    until(site, movement, lambda row: row["stage"] == "awaiting_osds")
    call(site, f"movement/{movement['id']}/pause", {})
    cluster.destroy_osd(7)
    cluster.wait_until(lambda: "noin" in cluster.osds()[7]["state"])
    cluster.ceph.add_osd(7)
    until(site, movement, lambda row: "1 of 1 are up" in row["status"])
    time.sleep(3)
    assert (cluster.osds()[7]["in"], 7 in cluster.holders()) == (0, False)

    # The movement has counted its OSDs by then, but still has new ones get the weight 0
    days = "Mon" if 1 < time.gmtime().tm_wday < 6 else "Thu"
    path = site.cluster_path(f"movement/{movement['id']}")
    assert site.admin.patch(path, {"windows": [days]}).json()["is_window_closed"]
    call(site, f"movement/{movement['id']}/resume", {})
    until(site, movement, lambda row: "next time window" in row["status"])
    surplus = cluster.ceph.add_osd()
    cluster.wait_until(lambda: cluster.osds()[surplus]["up"])

    with cluster.watching() as samples:
        site.admin.patch(path, {"windows": []})
        row = completed(site, movement)
    assert (row["pgs_unpinned"], row["warnings"]) == (0, [])
    assert busiest(samples, []) <= 2
    assert row["bytes_moved"] > 0
    assert 7 in cluster.holders()
    left = f"Not added, and left at the CRUSH weight 0: osd.{surplus}"
    assert row["status"] == f"All data has moved. {left}"
    assert row["verdict"] == {"state": "warning", "reason": left}
    assert (cluster.settings(), cluster.damaged()) == (settings, [])
