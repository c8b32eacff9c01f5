"""Measures: one number per object, for heat maps, outliers, top lists and alerts. Each is computed
from the means of a few series over a window."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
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


def _measures(
    scope: Scope, prefix: str, *rows: tuple[str, str, str, tuple[str, ...], Combine]
) -> tuple[Measure, ...]:
    return tuple(
        Measure(name, scope, unit, title, tuple(f"{prefix}.{each}" for each in series), combine)
        for name, unit, title, series, combine in rows
    )


MEASURES: Final[tuple[Measure, ...]] = (
    *_measures(
        Scope.CLUSTER,
        "ceph.cluster.{fsid}",
        ("read_ops", "ops/s", "Client reads", ("client_io.read_op_per_sec",), _first),
        ("write_ops", "ops/s", "Client writes", ("client_io.write_op_per_sec",), _first),
        ("read_bytes", "bytes/s", "Read by clients", ("client_io.read_bytes_sec",), _first),
        ("write_bytes", "bytes/s", "Written by clients", ("client_io.write_bytes_sec",), _first),
        ("recovery_bytes", "bytes/s", "Recovered", ("recovery.bytes_sec",), _first),
        ("recovery_objects", "objects/s", "Objects recovered", ("recovery.objects_sec",), _first),
        ("total_bytes", "bytes", "Raw space", ("df.total_bytes",), _first),
        ("used_bytes", "bytes", "Raw space used", ("df.total_used_raw_bytes",), _first),
        ("free_bytes", "bytes", "Raw space free", ("df.total_avail_bytes",), _first),
        ("fill", "ratio", "Raw space used", ("df.total_used_raw_bytes", "df.total_bytes"), _ratio),
        ("degraded", "objects", "Degraded objects", ("pg.objects_degraded",), _first),
        ("misplaced", "objects", "Misplaced objects", ("pg.objects_misplaced",), _first),
        ("unfound", "objects", "Unfound objects", ("pg.objects_unfound",), _first),
    ),
    *_measures(
        Scope.POOL,
        "ceph.cluster.{fsid}.pool.{object}",
        ("ops", "ops/s", "Operations", ("num_read", "num_write"), _sum),
        ("read_ops", "ops/s", "Reads", ("num_read",), _first),
        ("write_ops", "ops/s", "Writes", ("num_write",), _first),
        ("bytes", "bytes/s", "Throughput", ("num_read_kb", "num_write_kb"), _kib_to_bytes),
        ("read_bytes", "bytes/s", "Read", ("num_read_kb",), _kib_to_bytes),
        ("write_bytes", "bytes/s", "Written", ("num_write_kb",), _kib_to_bytes),
        ("stored_bytes", "bytes", "Stored, without replicas", ("stored",), _first),
        ("used_bytes", "bytes", "Used, with replicas", ("bytes_used",), _first),
        ("free_bytes", "bytes", "Available", ("max_avail",), _first),
        ("fill", "ratio", "Space used", ("percent_used",), _first),
        ("objects", "objects", "Objects", ("objects",), _first),
    ),
    *_measures(
        Scope.OSD,
        "ceph.cluster.{fsid}.osd.{object}",
        ("latency", "seconds", "Latency", ("osd.op_latency.last_interval_avg",), _first),
        (
            "read_latency",
            "seconds",
            "Read latency",
            ("osd.op_r_latency.last_interval_avg",),
            _first,
        ),
        (
            "write_latency",
            "seconds",
            "Write latency",
            ("osd.op_w_latency.last_interval_avg",),
            _first,
        ),
        ("fill", "ratio", "Space used", ("osd.stat_bytes_used", "osd.stat_bytes"), _ratio),
        ("used_bytes", "bytes", "Space used", ("osd.stat_bytes_used",), _first),
        ("ops", "ops/s", "Operations", ("osd.op",), _first),
        ("read_bytes", "bytes/s", "Read", ("osd.op_out_bytes",), _first),
        ("write_bytes", "bytes/s", "Written", ("osd.op_in_bytes",), _first),
        ("pgs", "groups", "Placement groups", ("osd.numpg",), _first),
    ),
    *_measures(
        Scope.HOST,
        "servers.{object}",
        ("cpu", "percent", "CPU usage", ("cpu.total.idle",), _busy),
        ("load", "processes", "Load average (1 min)", ("loadavg.01",), _first),
        (
            "memory",
            "ratio",
            "Memory in use",
            ("memory.MemAvailable", "memory.MemTotal"),
            _one_minus_ratio,
        ),
        # A bond repeats the traffic of its members, so a sum would count it twice.
        ("received", "bytes/s", "Received, busiest interface", ("network.*.rx_byte",), _first),
        ("sent", "bytes/s", "Sent, busiest interface", ("network.*.tx_byte",), _first),
    ),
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
    _top("fullest_osds", "Fullest OSDs", Scope.OSD, "fill", 0),
    _top("busiest_osds", "Busiest OSDs", Scope.OSD, "ops"),
    _top("busiest_pools", "Busiest pools", Scope.POOL, "ops"),
    _top("fullest_pools", "Fullest pools", Scope.POOL, "fill", 0),
    _top("busiest_hosts", "Busiest hosts", Scope.HOST, "cpu"),
)
TOP_LIST: Final[Mapping[str, TopList]] = {each.id: each for each in TOP_LISTS}
