"""Graphs of a whole cluster."""

from __future__ import annotations

from cthulhu.metrics.measures import Scope

from .graph import Family

_CLUSTER = Family(Scope.CLUSTER, "ceph.cluster.{fsid}")

OF_CLUSTER = (
    _CLUSTER.graph(
        "cluster_client_ops",
        "Client operations",
        "ops/s",
        {"read": "client_io.read_op_per_sec", "write": "client_io.write_op_per_sec"},
        help="Client reads and writes over all pools, as the manager counts them.",
    ),
    _CLUSTER.graph(
        "cluster_client_bytes",
        "Client throughput",
        "bytes/s",
        {"read": "client_io.read_bytes_sec", "write": "client_io.write_bytes_sec"},
    ),
    _CLUSTER.graph(
        "cluster_recovery_bytes",
        "Recovery throughput",
        "bytes/s",
        {"recovered": "recovery.bytes_sec"},
        help="Recovery and backfill traffic after OSDs were added, removed or reweighted.",
    ),
    _CLUSTER.graph(
        "cluster_recovery_objects",
        "Recovered objects",
        "objects/s",
        {"objects": "recovery.objects_sec", "keys": "recovery.keys_sec"},
    ),
    _CLUSTER.graph(
        "cluster_space",
        "Raw space",
        "bytes",
        {"used": "df.total_used_raw_bytes", "free": "df.total_avail_bytes"},
        kind="stacked",
        help="Includes all replicas and the object stores' overhead.",
    ),
    _CLUSTER.graph("cluster_fill", "Raw space used", "ratio", {"used": "df.percent_used"}),
    _CLUSTER.graph(
        "cluster_pgs",
        "Placement groups",
        "groups",
        {"all": "pg.total", "active+clean": "pg.active_clean", "degraded": "pg.degraded"},
    ),
    _CLUSTER.graph(
        "cluster_objects_at_risk",
        "Degraded and misplaced objects",
        "objects",
        {
            "degraded": "pg.objects_degraded",
            "misplaced": "pg.objects_misplaced",
            "unfound": "pg.objects_unfound",
        },
        help="Missing replicas (degraded), replicas that must move (misplaced), and objects "
        "without an available replica (unfound).",
    ),
    _CLUSTER.graph(
        "cluster_osds", "OSDs", "OSDs", {"all": "osds.total", "up": "osds.up", "in": "osds.in"}
    ),
    _CLUSTER.graph(
        "cluster_mons", "Monitors", "monitors", {"all": "mons.total", "in quorum": "mons.in_quorum"}
    ),
    _CLUSTER.graph(
        "cluster_health",
        "Health",
        "level",
        {"status": "health.status"},
        help="0: HEALTH_OK, 1: HEALTH_WARN, 2: HEALTH_ERR.",
    ),
    _CLUSTER.graph(
        "cluster_health_checks", "Active health checks", "checks", {"raised": "health.checks"}
    ),
)
