"""What the gateway keeps in a pool: by its zone, or else by the names that Ceph gives its pools."""

from __future__ import annotations

import time
from collections import defaultdict
from dataclasses import dataclass
from typing import NamedTuple

from ...cluster.view import ClusterView
from ...errors import CalamariError
from ..s3.gateways import ZONE_MAX_AGE, ZonePool, has_gateway, zone_pools
from .s3_sums import Targets
from .subject import Subject

NO_ZONE = "The pool is not in the zone of any running gateway"
_WITHOUT_DATA = (
    *(".rgw.root", ".rgw.log", ".rgw.control", ".rgw.meta", ".rgw.otp"),
    *(".rgw.buckets.index", ".rgw.buckets.non-ec"),
)


class DataPool(NamedTuple):
    targets: Targets
    upload_pools: list[str]
    """They have one object for each unfinished upload."""
    problem: str | None = None
    """Why its placement targets are not known."""


@dataclass
class _Failure:
    """The last refusal to read the zone. It is kept, so that a key without caps causes no load."""

    message: str = ""
    until: float = 0.0
    version: object = None


def data_pool(subject: Subject) -> DataPool | None:
    """Return None for a pool that has only the gateway's metadata."""
    name = subject.pool.name
    if name.endswith(_WITHOUT_DATA):
        return None
    zone = _zone(subject.view)
    if isinstance(zone, str) or all(pool != name for pool, _, _ in zone):
        problem = zone if isinstance(zone, str) else NO_ZONE
        return DataPool({}, [name.removesuffix(".data") + ".non-ec"], problem)
    pools_in_use = {
        pool.name
        for pool in subject.view.osd_map.pools
        if (figures := subject.statistics.pools.get(pool.id)) and figures.stored_data
    }
    classes, elsewhere = defaultdict[str, set[str]](set), set()
    for pool, role, place in zone:
        target, _, storage_class = place.partition("/")
        if role == "data" and pool == name:
            classes[target].add(storage_class or "STANDARD")
        elif role == "data" and pool in pools_in_use:
            elsewhere.add(target)
    if not classes:
        return None
    targets = {it: frozenset(classes[it]) if it in elsewhere else None for it in classes}
    # A pool with further roles has other objects too
    others = {pool for pool, role, _ in zone if role != "multipart"}
    extra = {pool for pool, role, target in zone if role == "multipart" and target in targets}
    return DataPool(targets, sorted(extra - others))


def upload_count(subject: Subject, data: DataPool) -> int:
    pools = (pool for pool in subject.view.osd_map.pools if pool.name in data.upload_pools)
    return sum(it.objects for pool in pools if (it := subject.statistics.pools.get(pool.id)))


def _zone(view: ClusterView) -> list[ZonePool] | str:
    """Return the zone's pools, or why they cannot be read."""
    failure, version = view.state(_Failure), (view.changes, view.connection)
    if time.monotonic() < failure.until and failure.version == version:
        return failure.message
    try:
        return zone_pools(view) if has_gateway(view) else []
    except CalamariError as error:
        if error.status != 503:
            failure.message, failure.version = error.detail, version
            failure.until = time.monotonic() + ZONE_MAX_AGE
        return error.detail
