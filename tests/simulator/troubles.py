"""A script of failures in all three clusters, and the events that it must cause."""

from __future__ import annotations

import time
from collections import Counter

from tests.fixtures.crowd import Crowd, wait_for

LATE = 60.0
"""Three periods of a host's report, the server's next look, and a slow machine."""

Events = Counter[tuple[str, str]]


def endured(crowd: Crowd) -> tuple[Events, Events]:
    """Run the script to its end; returns the expected and the actual events."""
    before = crowd.events()
    expected: Events = Counter()
    tell = crowd.stage.tell

    # cluster0: an OSD fails, and a host reboots meanwhile
    host, fqdn = crowd.host("cluster0", -1), crowd.fqdn("cluster0", -1)
    osd_home = crowd.fqdn("cluster0", 1)
    tell("osd_fails", cluster="cluster0", osd=5)
    tell("host_reboots", host=host, seconds=3)
    expected[("WARNING", f"OSD cluster0.5 went down (on {osd_home})")] += 1
    expected[("RECOVERY", f"OSD cluster0.5 came up (on {osd_home})")] += 1
    per_host = crowd.clusters["cluster0"]["osds"] // len(crowd.clusters["cluster0"]["hosts"])
    first = crowd.clusters["cluster0"]["osds"] - per_host
    for osd in range(first, first + per_host):
        expected[("WARNING", f"OSD cluster0.{osd} went down (on {fqdn})")] += 1
        expected[("RECOVERY", f"OSD cluster0.{osd} came up (on {fqdn})")] += 1
    expected[("WARNING", f"Server {fqdn} rebooted")] += 1

    # cluster1: a host is cut off
    silent, silent_fqdn = crowd.host("cluster1", -1), crowd.fqdn("cluster1", -1)
    tell("host_falls_silent", host=silent)
    late = f"Server {silent_fqdn} is late reporting in, last report at ..."
    expected[("WARNING", late)] += 1
    expected[("RECOVERY", f"Server {silent_fqdn} regained contact")] += 1

    # cluster2: the leader of the monitors dies
    leader, heir = crowd.host("cluster2", 0), crowd.host("cluster2", 1)
    leader_on, heir_on = crowd.fqdn("cluster2", 0), crowd.fqdn("cluster2", 1)
    tell("mon_leaves", host=leader)
    expected[("WARNING", f"Mon 'cluster2.{leader}' left quorum (on {leader_on})")] += 1
    expected[("INFO", f"Mon 'cluster2.{heir}' now quorum leader (on {heir_on})")] += 1
    expected[("RECOVERY", f"Mon 'cluster2.{leader}' joined quorum (on {leader_on})")] += 1
    expected[("INFO", f"Mon 'cluster2.{leader}' now quorum leader (on {leader_on})")] += 1

    for name in ("cluster0", "cluster2"):
        degraded = f"Health of cluster '{name}' degraded from HEALTH_OK to HEALTH_WARN"
        recovered = f"Health of cluster '{name}' recovered from HEALTH_WARN to HEALTH_OK"
        expected[("WARNING", degraded)] += 1
        expected[("RECOVERY", recovered)] += 1

    # Each failure is reported before it ends
    wait_for(lambda: ("WARNING", late) in crowd.since(before), LATE, late)
    assert ("WARNING", f"Server {fqdn} rebooted") in crowd.since(before)
    tell("osd_returns", cluster="cluster0", osd=5)
    tell("host_speaks_again", host=silent)
    tell("mon_returns", host=leader)
    crowd.wait_until_calm()
    deadline = time.monotonic() + LATE
    while (seen := crowd.since(before)).total() < expected.total() and time.monotonic() < deadline:
        time.sleep(0.2)
    return expected, seen
