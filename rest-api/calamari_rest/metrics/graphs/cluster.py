"""Graphs of a whole cluster."""

from __future__ import annotations

from cthulhu.metrics.measures import Scope

from .graph import Graph, pairs

_CLUSTER = "ceph.cluster.{fsid}"

OF_CLUSTER = (
    Graph(
        id="cluster_client_ops",
        scope=Scope.CLUSTER,
        title="Client operations",
        unit="ops/s",
        targets=pairs(
            ("read", f"{_CLUSTER}.client_io.read_op_per_sec"),
            ("write", f"{_CLUSTER}.client_io.write_op_per_sec"),
        ),
        help="Client reads and writes over all pools, as the manager counts them.",
    ),
    Graph(
        id="cluster_client_bytes",
        scope=Scope.CLUSTER,
        title="Client throughput",
        unit="bytes/s",
        targets=pairs(
            ("read", f"{_CLUSTER}.client_io.read_bytes_sec"),
            ("write", f"{_CLUSTER}.client_io.write_bytes_sec"),
        ),
    ),
    Graph(
        id="cluster_recovery_bytes",
        scope=Scope.CLUSTER,
        title="Recovery throughput",
        unit="bytes/s",
        targets=pairs(("recovered", f"{_CLUSTER}.recovery.bytes_sec")),
        help="Recovery and backfill traffic after OSDs were added, removed or reweighted.",
    ),
    Graph(
        id="cluster_recovery_objects",
        scope=Scope.CLUSTER,
        title="Recovered objects",
        unit="objects/s",
        targets=pairs(
            ("objects", f"{_CLUSTER}.recovery.objects_sec"),
            ("keys", f"{_CLUSTER}.recovery.keys_sec"),
        ),
    ),
    Graph(
        id="cluster_space",
        scope=Scope.CLUSTER,
        title="Raw space",
        unit="bytes",
        kind="stacked",
        targets=pairs(
            ("used", f"{_CLUSTER}.df.total_used_raw_bytes"),
            ("free", f"{_CLUSTER}.df.total_avail_bytes"),
        ),
        help="Includes all replicas and the object stores' overhead.",
    ),
    Graph(
        id="cluster_fill",
        scope=Scope.CLUSTER,
        title="Raw space used",
        unit="ratio",
        targets=pairs(("used", f"{_CLUSTER}.df.percent_used")),
    ),
    Graph(
        id="cluster_pgs",
        scope=Scope.CLUSTER,
        title="Placement groups",
        unit="groups",
        targets=pairs(
            ("all", f"{_CLUSTER}.pg.total"),
            ("active+clean", f"{_CLUSTER}.pg.active_clean"),
            ("degraded", f"{_CLUSTER}.pg.degraded"),
        ),
    ),
    Graph(
        id="cluster_objects_at_risk",
        scope=Scope.CLUSTER,
        title="Degraded and misplaced objects",
        unit="objects",
        targets=pairs(
            ("degraded", f"{_CLUSTER}.pg.objects_degraded"),
            ("misplaced", f"{_CLUSTER}.pg.objects_misplaced"),
            ("unfound", f"{_CLUSTER}.pg.objects_unfound"),
        ),
        help="Missing replicas (degraded), replicas that must move (misplaced), and objects "
        "without an available replica (unfound).",
    ),
    Graph(
        id="cluster_osds",
        scope=Scope.CLUSTER,
        title="OSDs",
        unit="OSDs",
        targets=pairs(
            ("all", f"{_CLUSTER}.osds.total"),
            ("up", f"{_CLUSTER}.osds.up"),
            ("in", f"{_CLUSTER}.osds.in"),
        ),
    ),
    Graph(
        id="cluster_mons",
        scope=Scope.CLUSTER,
        title="Monitors",
        unit="monitors",
        targets=pairs(
            ("all", f"{_CLUSTER}.mons.total"),
            ("in quorum", f"{_CLUSTER}.mons.in_quorum"),
        ),
    ),
    Graph(
        id="cluster_health",
        scope=Scope.CLUSTER,
        title="Health",
        unit="level",
        targets=pairs(("status", f"{_CLUSTER}.health.status")),
        help="0: HEALTH_OK, 1: HEALTH_WARN, 2: HEALTH_ERR.",
    ),
    Graph(
        id="cluster_health_checks",
        scope=Scope.CLUSTER,
        title="Active health checks",
        unit="checks",
        targets=pairs(("raised", f"{_CLUSTER}.health.checks")),
    ),
)
