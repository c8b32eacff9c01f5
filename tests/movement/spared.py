"""A drain that spares the clients of the small cluster, and the options that it leaves in Ceph."""

from __future__ import annotations

from .small import OBJECT

DRAIN = {"kind": "change", "drain": ["osd.7"], "spare_clients": True}
MCLOCK = {"osd_op_queue": "mclock_scheduler", "osd_mclock_skip_benchmark": "true"}
BANDWIDTH = "osd_mclock_max_sequential_bandwidth_hdd"
SLOW_DISKS = {"osd_mclock_max_capacity_iops_hdd": "1", BANDWIDTH: str(OBJECT)}
"""With these, the backfills outlast a test."""


def stored(cluster) -> dict[tuple[str, str], str]:
    rows = cluster.command("config dump")
    return {(it["section"], it["name"]): it["value"] for it in rows if "osd" in it["section"]}
