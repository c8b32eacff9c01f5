"""The metadata of simulated monitors and managers."""

from __future__ import annotations

from typing import Any

from calamari_sim import maps
from calamari_sim.cluster import Mon, SimulatedCluster


def mon_metadata(cluster: SimulatedCluster) -> list[dict[str, Any]]:
    return [_metadata(cluster, mon) for mon in cluster.mons.values()]


def _metadata(cluster: SimulatedCluster, mon: Mon) -> dict[str, Any]:
    return {
        "name": mon.name,
        "addrs": f"{maps.address(cluster, mon.name, 6789)}/0",
        "ceph_version": maps.VERSION,
        "ceph_version_short": maps.SHORT_VERSION,
        "hostname": mon.name,
    }


def time_sync(cluster: SimulatedCluster) -> dict[str, Any]:
    """`time-sync-status`: no skew, since all share one clock."""
    clock = {"skew": 0, "latency": 0.0005, "health": "HEALTH_OK"}
    return {"time_skew_status": {mon.name: clock for mon in cluster.quorum}}


def mgr_dump(cluster: SimulatedCluster) -> dict[str, Any]:
    """A manager runs beside each monitor; the first running one is active."""
    running = [mon.name for mon in cluster.mons.values() if mon.running]
    active, standbys = (running[0], running[1:]) if running else ("", [])
    return {
        "active_name": active,
        "active_addr": f"{maps.address(cluster, active, 6800)}/0" if active else "-",
        "available": bool(active),
        "standbys": [{"name": name} for name in standbys],
    }


def mgr_metadata(cluster: SimulatedCluster) -> list[dict[str, Any]]:
    return [_metadata(cluster, mon) for mon in cluster.mons.values() if mon.running]
