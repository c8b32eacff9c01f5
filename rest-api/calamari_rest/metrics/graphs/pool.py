"""Graphs of a pool."""

from __future__ import annotations

from cthulhu.metrics.measures import Scope

from .graph import Graph, pairs

_POOL = "ceph.cluster.{fsid}.pool.{pool}"

OF_POOL = (
    Graph(
        id="pool_ops",
        scope=Scope.POOL,
        title="Operations",
        unit="ops/s",
        targets=pairs(("read", f"{_POOL}.num_read"), ("write", f"{_POOL}.num_write")),
    ),
    Graph(
        id="pool_bytes",
        scope=Scope.POOL,
        title="Throughput",
        unit="bytes/s",
        targets=pairs(
            ("read", f"scale({_POOL}.num_read_kb,1024)"),
            ("write", f"scale({_POOL}.num_write_kb,1024)"),
        ),
    ),
    Graph(
        id="pool_space",
        scope=Scope.POOL,
        title="Space",
        unit="bytes",
        targets=pairs(
            ("stored", f"{_POOL}.stored"),
            ("with all copies", f"{_POOL}.bytes_used"),
            ("can still be written", f"{_POOL}.max_avail"),
        ),
        help="`stored` and what can still be written (MAX AVAIL) exclude replication overhead.",
    ),
    Graph(
        id="pool_fill",
        scope=Scope.POOL,
        title="Space used",
        unit="ratio",
        targets=pairs(("used", f"{_POOL}.percent_used")),
    ),
    Graph(
        id="pool_objects",
        scope=Scope.POOL,
        title="Objects",
        unit="objects",
        targets=pairs(("objects", f"{_POOL}.objects")),
    ),
    Graph(
        id="pool_objects_at_risk",
        scope=Scope.POOL,
        title="Degraded and misplaced objects",
        unit="objects",
        targets=pairs(
            ("degraded", f"{_POOL}.num_objects_degraded"),
            ("misplaced", f"{_POOL}.num_objects_misplaced"),
            ("unfound", f"{_POOL}.num_objects_unfound"),
        ),
    ),
    Graph(
        id="pool_recovery",
        scope=Scope.POOL,
        title="Recovery throughput",
        unit="bytes/s",
        targets=pairs(("recovered", f"{_POOL}.num_bytes_recovered")),
    ),
)
