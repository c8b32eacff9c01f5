"""Retention and aggregation of series (docs/metrics.md). Carbon's configuration is
generated from this, and `calamari-ctl metrics check` compares the whisper files with it."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass

MINUTE, HOUR, DAY = 60, 3600, 86400
YEAR = 365 * DAY
QUARTER = 15 * MINUTE
POINT_BYTES = 12
X_FILES_FACTOR = 0.0
"""Aggregate whatever points exist: many series have none while nothing happens."""

Archives = tuple[tuple[int, int], ...]
"""`(seconds per point, points)`, finest first."""


@dataclass(frozen=True)
class StorageClass:
    """The retention of the series that match `pattern`. The first match wins."""

    name: str
    pattern: str
    archives: Archives

    @property
    def file_bytes(self) -> int:
        """Size of each whisper file."""
        header = 16 + 12 * len(self.archives)
        return header + POINT_BYTES * sum(points for _, points in self.archives)


@dataclass(frozen=True)
class Aggregation:
    """The aggregation method of the series that match `pattern`. The first match wins."""

    name: str
    pattern: str
    method: str


AGGREGATIONS = (
    Aggregation("highest", r"(\.max_ms|_(stall|computing)_ms|\.health\.(status|checks))$", "max"),
    Aggregation(
        "counted",
        r"^calamari\..*(\.count|\.rpc\.(requests|seconds)|\.requests\.(complete|failed|cancelled))$",
        "sum",
    ),
    Aggregation("newest", r"(\.uptime|\.ru_[a-z]+)$", "last"),
    Aggregation("rest", r".*", "average"),
)


def storage_classes(interval: int) -> tuple[StorageClass, ...]:
    """The classes of a server whose series have a point each `interval` seconds.

    `detail` is for per-daemon metrics: many series, of which only the last days matter.
    `long` is for hosts, pools and the cluster. Intervals below a minute get some hours more.
    """
    fine: tuple[tuple[int, int], ...] = ((interval, 6 * HOUR),) if interval < MINUTE else ()
    base = max(interval, MINUTE)
    coarse = -(-QUARTER // base) * base
    detail = _archives(*fine, (base, DAY), (coarse, 7 * DAY))
    long = _archives(*fine, (base, 7 * DAY), (coarse, YEAR))
    return (
        StorageClass("carbon", r"^carbon\.", _archives((base, 90 * DAY))),
        StorageClass("each_cpu", r"^servers\.[^.]+\.cpu\.cpu[0-9]+\.", detail),
        StorageClass("hosts", r"^servers\.", long),
        StorageClass("daemons", r"^ceph\.cluster\.[^.]+\.(osd|mon|mds|mgr|rgw)\.", detail),
        StorageClass("cluster", r"^ceph\.cluster\.", long),
        StorageClass("calamari", r"^calamari\.", long),
        StorageClass("rest", r".*", detail),
    )


def _archives(*retention: tuple[int, int]) -> Archives:
    """`(seconds per point, seconds kept)` as numbers of points; the same step only once."""
    kept: dict[int, int] = {}
    for step, seconds in retention:
        kept[step] = max(kept.get(step, 0), seconds // step)
    return tuple(sorted(kept.items()))


def class_of(classes: tuple[StorageClass, ...], metric: str) -> StorageClass:
    """The class of a series, as carbon chooses it; the last one matches everything."""
    return next(one for one in classes if re.search(one.pattern, metric))


def aggregation_of(metric: str) -> Aggregation:
    return next(one for one in AGGREGATIONS if re.search(one.pattern, metric))


def duration(seconds: int) -> str:
    """Carbon's notation: 86400 → 1d."""
    units: Mapping[str, int] = {"y": YEAR, "d": DAY, "h": HOUR, "m": MINUTE}
    # Carbon's examples write a minute as 60s.
    for letter, size in units.items():
        if seconds % size == 0 and seconds > MINUTE:
            return f"{seconds // size}{letter}"
    return f"{seconds}s"


def retentions(archives: Archives) -> str:
    """`60s:1d,15m:7d`, as carbon and people write it."""
    return ",".join(f"{duration(step)}:{duration(step * points)}" for step, points in archives)
