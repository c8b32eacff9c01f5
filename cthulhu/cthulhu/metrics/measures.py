"""Measures: one number per object, for heat maps, outliers, top lists and alerts. Each is computed
from the means of a few series over a window."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from functools import partial
from typing import Final


class Scope(StrEnum):
    """What a graph or a measure is about. Those of CLUSTER and CALAMARI have no object."""

    CLUSTER = "cluster"
    POOL = "pool"
    OSD = "osd"
    HOST = "host"
    MON = "mon"
    MDS = "mds"
    RBD_IMAGE = "rbd_image"
    CALAMARI = "calamari"

    @property
    def has_objects(self) -> bool:
        return self not in (Scope.CLUSTER, Scope.CALAMARI)


Combine = Callable[[Sequence[float | None]], float | None]
"""Combines the means of the series; a series without points is None."""


def _first(values: Sequence[float | None]) -> float | None:
    return values[0]


def _sum(values: Sequence[float | None]) -> float | None:
    known = [value for value in values if value is not None]
    return sum(known) if known else None


def _kib_to_bytes(values: Sequence[float | None]) -> float | None:
    found = _sum(values)
    return None if found is None else found * 1024


def _ratio(values: Sequence[float | None]) -> float | None:
    part, whole = values
    return part / whole if part is not None and whole else None


def _one_minus_ratio(values: Sequence[float | None]) -> float | None:
    found = _ratio(values)
    return None if found is None else 1 - found


def _busy(values: Sequence[float | None]) -> float | None:
    return None if values[0] is None else max(0.0, 100 - values[0])


@dataclass(frozen=True)
class Measure:
    """`series` are name templates; `{object}` is the object's id. Of the series that a `*` matches,
    the highest counts."""

    name: str
    scope: Scope
    unit: str
    title: str
    series: tuple[str, ...]
    combine: Combine = _first

    @property
    def most(self) -> float | None:
        """The upper bound, if any. The lower bound is always 0."""
        return {"ratio": 1.0, "percent": 100.0}.get(self.unit)


def _measure(
    scope: Scope, prefix: str, name: str, unit: str, title: str, *series: str, by: Combine = _first
) -> Measure:
    return Measure(name, scope, unit, title, tuple(f"{prefix}.{each}" for each in series), by)


_cluster = partial(_measure, Scope.CLUSTER, "ceph.cluster.{fsid}")
_pool = partial(_measure, Scope.POOL, "ceph.cluster.{fsid}.pool.{object}")
_osd = partial(_measure, Scope.OSD, "ceph.cluster.{fsid}.osd.{object}")
_host = partial(_measure, Scope.HOST, "servers.{object}")

MEASURES: Final[tuple[Measure, ...]] = (
    _cluster("read_ops", "ops/s", "Client reads", "client_io.read_op_per_sec"),
    _cluster("write_ops", "ops/s", "Client writes", "client_io.write_op_per_sec"),
    _cluster("read_bytes", "bytes/s", "Read by clients", "client_io.read_bytes_sec"),
    _cluster("write_bytes", "bytes/s", "Written by clients", "client_io.write_bytes_sec"),
    _cluster("recovery_bytes", "bytes/s", "Recovered", "recovery.bytes_sec"),
    _cluster("recovery_objects", "objects/s", "Objects recovered", "recovery.objects_sec"),
    _cluster("total_bytes", "bytes", "Raw space", "df.total_bytes"),
    _cluster("used_bytes", "bytes", "Raw space used", "df.total_used_raw_bytes"),
    _cluster("free_bytes", "bytes", "Raw space free", "df.total_avail_bytes"),
    _cluster(
        "fill", "ratio", "Raw space used", "df.total_used_raw_bytes", "df.total_bytes", by=_ratio
    ),
    _cluster("degraded", "objects", "Degraded objects", "pg.objects_degraded"),
    _cluster("misplaced", "objects", "Misplaced objects", "pg.objects_misplaced"),
    _cluster("unfound", "objects", "Unfound objects", "pg.objects_unfound"),
    _pool("ops", "ops/s", "Operations", "num_read", "num_write", by=_sum),
    _pool("read_ops", "ops/s", "Reads", "num_read"),
    _pool("write_ops", "ops/s", "Writes", "num_write"),
    _pool("bytes", "bytes/s", "Throughput", "num_read_kb", "num_write_kb", by=_kib_to_bytes),
    _pool("read_bytes", "bytes/s", "Read", "num_read_kb", by=_kib_to_bytes),
    _pool("write_bytes", "bytes/s", "Written", "num_write_kb", by=_kib_to_bytes),
    _pool("stored_bytes", "bytes", "Stored, without replicas", "stored"),
    _pool("used_bytes", "bytes", "Used, with replicas", "bytes_used"),
    _pool("free_bytes", "bytes", "Available", "max_avail"),
    _pool("fill", "ratio", "Space used", "percent_used"),
    _pool("objects", "objects", "Objects", "objects"),
    _osd("latency", "seconds", "Latency", "osd.op_latency.last_interval_avg"),
    _osd("read_latency", "seconds", "Read latency", "osd.op_r_latency.last_interval_avg"),
    _osd("write_latency", "seconds", "Write latency", "osd.op_w_latency.last_interval_avg"),
    _osd("commit_latency", "seconds", "Commit latency", "bluestore.commit_lat.last_interval_avg"),
    _osd("fill", "ratio", "Space used", "osd.stat_bytes_used", "osd.stat_bytes", by=_ratio),
    _osd("used_bytes", "bytes", "Space used", "osd.stat_bytes_used"),
    _osd("ops", "ops/s", "Operations", "osd.op"),
    _osd("read_bytes", "bytes/s", "Read", "osd.op_out_bytes"),
    _osd("write_bytes", "bytes/s", "Written", "osd.op_in_bytes"),
    _osd("pgs", "groups", "Placement groups", "osd.numpg"),
    _host("cpu", "percent", "CPU usage", "cpu.total.idle", by=_busy),
    _host("load", "processes", "Load average (1 min)", "loadavg.01"),
    _host(
        "memory",
        "ratio",
        "Memory in use",
        "memory.MemAvailable",
        "memory.MemTotal",
        by=_one_minus_ratio,
    ),
    # A bond repeats the traffic of its members, so a sum would count it twice.
    _host("received", "bytes/s", "Received, busiest interface", "network.*.rx_byte"),
    _host("sent", "bytes/s", "Sent, busiest interface", "network.*.tx_byte"),
)

MEASURE: Final[Mapping[tuple[Scope, str], Measure]] = {
    (measure.scope, measure.name): measure for measure in MEASURES
}
SCOPES: Final = tuple(dict.fromkeys(measure.scope for measure in MEASURES))


def measures_of(scope: Scope) -> tuple[Measure, ...]:
    return tuple(measure for measure in MEASURES if measure.scope is scope)


@dataclass(frozen=True)
class TopList:
    """Objects in order of a measure, the highest first."""

    id: str
    title: str
    measure: Measure
    window: int
    """Default seconds to average over; 0: the newest point."""


def _top(id: str, title: str, scope: Scope, measure: str, window: int = 300) -> TopList:
    return TopList(id, title, MEASURE[scope, measure], window)


TOP_LISTS: Final[tuple[TopList, ...]] = (
    _top("slowest_osds", "Slowest OSDs", Scope.OSD, "latency"),
    _top("slowest_commits", "OSDs with the slowest commits", Scope.OSD, "commit_latency"),
    _top("fullest_osds", "Fullest OSDs", Scope.OSD, "fill", 0),
    _top("busiest_osds", "Busiest OSDs", Scope.OSD, "ops"),
    _top("busiest_pools", "Busiest pools", Scope.POOL, "ops"),
    _top("fullest_pools", "Fullest pools", Scope.POOL, "fill", 0),
    _top("busiest_hosts", "Busiest hosts", Scope.HOST, "cpu"),
)
TOP_LIST: Final[Mapping[str, TopList]] = {each.id: each for each in TOP_LISTS}
