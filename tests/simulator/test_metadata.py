"""Simulated monitors and managers are what the resources `mgr` and `mon_metadata` can read."""

from __future__ import annotations

from calamari_sim import commands
from calamari_sim.cluster import SimulatedCluster


def test_a_standby_takes_over_when_the_active_managers_host_dies() -> None:
    hosts = {f"host-00{n}": f"host-00{n}.c.sim" for n in range(3)}
    cluster = SimulatedCluster("c", hosts, mons=3, osds_per_host=1)
    dump = commands.run(cluster, "mgr dump", {})
    assert dump["active_name"] == "host-000"
    assert [one["name"] for one in dump["standbys"]] == ["host-001", "host-002"]
    cluster.set_mons_running(["host-000"], running=False)
    assert commands.run(cluster, "mgr dump", {})["active_name"] == "host-001"
    assert len(commands.run(cluster, "mgr metadata", {})) == 2
    assert len(commands.run(cluster, "mon metadata", {})) == 3
    clocks = commands.run(cluster, "time-sync-status", {})["time_skew_status"]
    assert set(clocks) == {"host-001", "host-002"}
