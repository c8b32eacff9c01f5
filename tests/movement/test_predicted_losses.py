"""What the analysis predicts for the loss of a bucket is what happens when its real OSDs stop."""

from __future__ import annotations

import time

import pytest

from .cases import Map, Pool

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]
IN_BOTH_SITES = "take default; choose firstn 0 type datacenter; choose firstn 2 type osd"


def predicted(site, cluster) -> dict[str, dict]:
    """By bucket, from an analysis that has begun after this call."""
    cluster.wait_until_quiet()
    since = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() + 1))

    def current():
        reply = site.admin.get(site.cluster_path("failure_domain"))
        rows = reply.json() if reply.status_code == 200 else []
        return {row["id"]: row for row in rows if row["when"] >= since}

    return site.wait_for(current, 180, 2)


def test_a_stretch_pool_blocks_without_a_site_and_the_monitors_site_has_the_quorum(
    small_site, small_cluster
):
    cluster = small_cluster
    cluster.arrange(Map([Pool("first", 4, IN_BOTH_SITES), Pool("second", 4, IN_BOTH_SITES)]))
    rule = {"peering_crush_bucket_barrier": "datacenter", "crush_rule": "first"}
    counts = {"peering_crush_bucket_count": 2, "peering_crush_bucket_target": 2}
    cluster.command("osd pool stretch set", pool="first", size=4, min_size=2, **rule, **counts)
    rows = predicted(small_site, cluster)
    assert {name for name, row in rows.items() if row["loses_quorum"]} == {"node1", "dc1"}

    for osd in cluster.osds_of("dc2"):
        cluster.stop_osd(osd)
    # The pool .mgr may lose all its OSDs, and is then stale
    time.sleep(15)
    states = [pg["state"].split("+") for pg in cluster.pgs()]
    blocked = [state for state in states if "active" not in state or "stale" in state]
    assert 8 <= len(blocked) == rows["dc2"]["pgs_unavailable"] < 16
    assert rows["dc2"]["verdict"]["state"] == "error"


@pytest.mark.parametrize(("out", "is_marked_out"), [((0,), True), ((0, 1), False)])
def test_the_monitors_mark_a_host_out_only_above_the_least_ratio(
    small_site, small_cluster, out, is_marked_out
):
    cluster = small_cluster
    cluster.arrange(Map([Pool("first")], out=out))
    assert predicted(small_site, cluster)["node4"]["is_marked_out"] is is_marked_out

    lost = cluster.osds_of("node4")
    for osd in lost:
        cluster.stop_osd(osd)
    interval = "tell", "mon.a", "config", "set", "mon_osd_down_out_interval"
    cluster.ceph.ceph(*interval, "1")
    try:
        cluster.wait_until(lambda: not all(cluster.osds()[osd]["in"] for osd in lost), 60)
        time.sleep(10)
    finally:
        cluster.ceph.ceph(*interval, "86400")
    assert all(not cluster.osds()[osd]["in"] for osd in lost) is is_marked_out
