"""Graphs of a pool."""

from __future__ import annotations

from cthulhu.metrics.measures import Scope

from .graph import Family

_POOL = Family(Scope.POOL, "ceph.cluster.{fsid}.pool.{pool}")

OF_POOL = (
    _POOL.graph("pool_ops", "Operations", "ops/s", {"read": "num_read", "write": "num_write"}),
    _POOL.graph(
        "pool_bytes",
        "Throughput",
        "bytes/s",
        {
            "read": f"scale({_POOL.prefix}.num_read_kb,1024)",
            "write": f"scale({_POOL.prefix}.num_write_kb,1024)",
        },
    ),
    _POOL.graph(
        "pool_space",
        "Space",
        "bytes",
        {"stored": "stored", "with all copies": "bytes_used", "can still be written": "max_avail"},
        help="`stored` and what can still be written (MAX AVAIL) exclude replication overhead. "
        "MAX AVAIL ignores the quota.",
    ),
    _POOL.graph("pool_fill", "Space used", "ratio", {"used": "percent_used"}),
    _POOL.graph("pool_objects", "Objects", "objects", {"objects": "objects"}),
    _POOL.graph(
        "pool_objects_at_risk",
        "Degraded and misplaced objects",
        "objects",
        {
            "degraded": "num_objects_degraded",
            "misplaced": "num_objects_misplaced",
            "unfound": "num_objects_unfound",
        },
    ),
    _POOL.graph(
        "pool_recovery", "Recovery throughput", "bytes/s", {"recovered": "num_bytes_recovered"}
    ),
)
