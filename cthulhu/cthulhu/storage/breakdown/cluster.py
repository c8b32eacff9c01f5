"""The breakdown of all pools and their sum. It is refreshed only while somebody reads it."""

from __future__ import annotations

import heapq
from collections.abc import Mapping, Sequence

import gevent
from msgspec.structs import replace

from calamari_api.breakdown import KINDS, LARGEST, BreakdownRow, LargeObject, PoolBreakdown
from calamari_api.resources.breakdown import ClusterBreakdown

from ...cluster.confirmation import rounded_size
from ...cluster.query_cache import Cached
from ...cluster.view import ClusterView
from ...errors import CalamariError, listed
from ...wire import HIDDEN_SCOPES
from . import known, raw, statistics
from . import pool as pools
from .claims import EXACT_WITHIN, SLACK
from .measuring import Measurements
from .subject import Subject

SCOPE_OF_OBJECT = {
    "rbd_image": "rbd",
    "rbd_trash": "rbd",
    "filesystem": "cephfs",
    "fs_directory": "cephfs",
    "subvolume": "cephfs",
    "bucket": "s3",
}
OF_S3 = ("s3", "garbage", "uploads", "old_versions")

Query = Mapping[str, Sequence[str]]


def recent(view: ClusterView, query: Query) -> tuple[ClusterBreakdown, Cached[ClusterBreakdown]]:
    """Return what the caller may see, and the cached whole with its age. Raises a CalamariError."""
    measurements = view.state(Measurements)
    cache = view.cache("breakdown", lambda: _cache_version(view))
    cached: Cached[ClusterBreakdown] = known.read(view, cache, None, lambda: _read(view))
    hidden = query.get(HIDDEN_SCOPES, ())
    shown = [
        replace(
            pool,
            breakdown=[_visible(row, hidden) for row in pool.breakdown],
            measurement=measurements.of(pool.id),
        )
        for pool in cached.value.pools
    ]
    is_reading = known.is_reading(view, cached)
    return replace(cached.value, breakdown=_sums(shown), pools=shown, is_reading=is_reading), cached


def _cache_version(view: ClusterView) -> object:
    """Return a value that changes when the cached breakdown must not be served any more."""
    pools = {(pool.id, "full" in pool.flags) for pool in view.osd_map.pools}
    return view.state(Measurements).ended, pools, view.connection


def _read(view: ClusterView) -> ClusterBreakdown:
    """The sums by kind are left out, because they depend on the caller."""
    figures = statistics.read(view)
    counted = [pool for pool in view.osd_map.pools if pool.id in figures.pools]
    calls = [gevent.spawn(_of_pool, Subject(view, pool, figures)) for pool in counted]
    found = []
    for call in calls:
        result = call.get()
        if isinstance(result, CalamariError):
            raise result
        found.append(result)
    found.sort(key=lambda pool: -pool.stored_bytes)
    return ClusterBreakdown(
        total_bytes=figures.total_bytes,
        raw=raw.of_cluster(figures, found),
        stored_bytes=sum(pool.stored_bytes for pool in found),
        breakdown=[],
        pools=found,
    )


def _of_pool(subject: Subject) -> PoolBreakdown | CalamariError:
    """Returns the error, which gevent would log as a crash if it were raised."""
    try:
        return pools.breakdown_of(subject)
    except CalamariError as error:
        return error


def _visible(row: BreakdownRow, hidden: Sequence[str]) -> BreakdownRow:
    """The sizes by kind belong to the pool. Names belong to the service's scope."""
    if not hidden:
        return row
    largest = [each for each in row.largest if SCOPE_OF_OBJECT.get(each.resource) not in hidden]
    is_hidden = row.kind in OF_S3 and "s3" in hidden
    return replace(row, largest=largest, fix=None if is_hidden else row.fix)


def _sums(all_pools: Sequence[PoolBreakdown]) -> list[BreakdownRow]:
    by_kind: dict[str, list[tuple[PoolBreakdown, BreakdownRow]]] = {kind: [] for kind in KINDS}
    for pool in all_pools:
        for row in pool.breakdown:
            by_kind[row.kind].append((pool, row))
    return [_sum(parts) for parts in by_kind.values() if parts]


def _sum(parts: Sequence[tuple[PoolBreakdown, BreakdownRow]]) -> BreakdownRow:
    """The words are those of the pool that has the most of this kind."""
    rows = [row for _, row in parts]
    pool, first = max(parts, key=lambda part: (part[1].bytes, part[1].accuracy != "exact"))
    named = [large for part in parts for large in _named_in(*part)]
    return BreakdownRow(
        kind=first.kind,
        bytes=sum(row.bytes for row in rows),
        accuracy=_accuracy_of_sum(rows),
        measured_at=min(row.measured_at for row in rows),
        message=_message_of(parts, pool, first.message),
        due_at=max((row.due_at for row in rows if row.due_at), default=None),
        largest=heapq.nlargest(LARGEST, named, key=lambda large: large.bytes or 0),
        step=first.step,
        fix=first.fix if all(row.fix == first.fix for row in rows) else None,
    )


def _message_of(
    parts: Sequence[tuple[PoolBreakdown, BreakdownRow]], first: PoolBreakdown, message: str | None
) -> str | None:
    """Return the message of the `first` pool, and which pools hold the kind."""
    if message is None or len(parts) == 1:
        return message
    holding = [(pool.name, row.bytes) for pool, row in parts if row.bytes > SLACK]
    holding.sort(key=lambda part: -part[1])
    names = listed([f"{name} ({rounded_size(size)})" for name, size in holding], 3)
    where = f"It is in {names}. " if len(holding) > 1 else ""
    return f"{where}Pool {first.name}: {message}"


def _named_in(pool: PoolBreakdown, row: BreakdownRow) -> list[LargeObject]:
    """The pool stands for objects that have no name, or whose name means nothing without it."""
    if row.largest and row.kind != "unexplained":
        return row.largest
    whole = LargeObject(resource="pool", id=str(pool.id), name=pool.name, bytes=row.bytes)
    return [whole] if row.bytes > SLACK else []


def _accuracy_of_sum(rows: Sequence[BreakdownRow]) -> str:
    inexact = [row for row in rows if row.accuracy != "exact"]
    accuracies = {row.accuracy for row in inexact}
    total = sum(row.bytes for row in rows)
    if accuracies <= {"at_most"} and sum(row.bytes for row in inexact) <= EXACT_WITHIN * total:
        return "exact"
    return accuracies.pop() if len(accuracies) == 1 else "estimate"
