"""The rows of the object gateway's pools.

A data pool has what its buckets count, and the garbage. The statistics of a bucket include its
unfinished uploads and old versions, which only a measurement separates from the live data.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import datetime

from calamari_api.breakdown import LARGEST, BreakdownRow, LargeObject
from calamari_api.resources.bucket import BucketRow

from ...base.clock import from_epoch, iso
from ...cluster import s3_gateways
from ...cluster.single_flight import is_unavailable
from ...errors import CalamariError
from ..s3 import buckets, garbage
from ..s3.amounts import Amounts
from ..s3.gateways import is_in_use
from ..usage.presence import S3_NOT_IN_USE
from . import s3_measuring, s3_pools, s3_steps
from .s3_pools import DataPool
from .s3_sums import Part, Sums, Targets, sums_of
from .subject import Steps, Subject

TOLERANCE = 0.02
OUTDATED = 120.0
"""Seconds after which a bucket's statistics are the likely cause of a difference to the pool."""
MEASURE = "A measurement of the pool tells the size"
WITHOUT_CLASSES = "An old gateway does not tell their storage class, so some may be in another pool"


@dataclass
class _Memo:
    sums: dict[int, tuple[Sequence[BucketRow], object, Sums]] = field(default_factory=dict)
    """By pool, with the rows and the other inputs that they were made of."""


def rows(subject: Subject) -> list[BreakdownRow]:
    if "rgw" not in subject.pool.application_metadata or not subject.figures.stored:
        return []
    data = s3_pools.data_pool(subject)
    if data is None:
        return [_row(subject, "s3", subject.figures.stored, "exact", None)]
    sums = data.problem or _sums(subject, data.targets)
    waste = _garbage(subject, data, sums)
    others = [*waste, *_uploads(subject, data, sums), *_versions(subject, sums)]
    live = _live(subject, sums, others)
    if reason := s3_gateways.why_deletions_wait(subject.view.osd_map):
        for row in (live, *others):
            _without_fixes(row, f"{reason}.")
    return [live, *others] if live.bytes or live.accuracy != "exact" else others


def measure(subject: Subject) -> Steps:
    if "rgw" in subject.pool.application_metadata and (data := s3_pools.data_pool(subject)):
        yield from s3_measuring.measure(subject.view, data)


def _row(
    subject: Subject, kind: str, size: int, accuracy: str, message: str | None, read_at: str = ""
) -> BreakdownRow:
    when = subject.measured_at
    return BreakdownRow(
        kind=kind,
        bytes=size,
        accuracy=accuracy,
        measured_at=min(when, read_at or when),
        message=message,
    )


def _sums(subject: Subject, targets: Targets) -> Sums | str:
    """Return the sums of the pool's buckets, or why they cannot be read."""
    inventory = buckets.inventory(subject.view)
    try:
        if not is_in_use(subject.view):
            return f"{S3_NOT_IN_USE}, or when the pool is measured"
        listed = inventory.current()
    except CalamariError as error:
        if is_unavailable(error) and subject.pool.id in subject.view.state(_Memo).sums:
            raise  # the caller has the last rows, which say more than the pool's statistics
        return error.detail
    memo, inputs = subject.view.state(_Memo).sums, (targets, inventory.listing_jobs)
    last = memo.get(subject.pool.id)
    if last is None or last[0] is not listed or last[1] != inputs:
        sums = sums_of(list(inventory.by_id.values()), inventory.amounts, targets)
        last = memo[subject.pool.id] = listed, inputs, sums
    inventory.show(row.id for _, _, row in last[2].versions.buckets)
    return last[2]


def _live(subject: Subject, sums: Sums | str, others: Sequence[BreakdownRow]) -> BreakdownRow:
    """Return the row `s3`. It makes `others` estimates if the buckets count too much."""
    stored = subject.figures.stored
    rest = max(0, stored - sum(row.bytes for row in others))
    bound = "estimate" if any(row.accuracy == "estimate" for row in others) else "at_most"
    if isinstance(sums, str):
        kinds = "old versions and unfinished uploads"
        if all(row.kind != "garbage" for row in others):
            kinds = "old versions, unfinished uploads and any garbage"
        row = _row(subject, "s3", rest, bound, f"It includes {kinds}. {sums}")
        row.step = s3_steps.LIVE
        return row
    live, size = sums.live, sums.live.bytes + subject.figures.stored_omap
    is_outdated = live.oldest and subject.statistics.when - _epoch(live.oldest) > OUTDATED
    gap = (stored - size - sum(row.bytes for row in others)) / stored
    if sums.unread:
        size, accuracy = rest, bound
        message = f"It is the rest of the pool: {_buckets(sums.unread)} no statistics yet"
    elif live.unmeasured:
        size, accuracy = rest, bound
        message = f"It is the rest of the pool: Ceph does not count by storage class. {MEASURE}"
    elif is_outdated and abs(gap) > TOLERANCE:
        accuracy, message = "estimate", "The pool has changed since some buckets were read"
    elif gap < -TOLERANCE:
        accuracy = "estimate"
        message = "The buckets count more than the pool stores: copies of an object share its data"
        for other in others:
            if other.kind == "old_versions" and other.bytes:
                other.accuracy, other.message = accuracy, message
    elif live.is_estimate:
        accuracy, message = "estimate", "The uploads or old versions that it excludes are estimates"
    elif sums.uploads.unmeasured or sums.versions.unmeasured:
        accuracy, message = "at_most", "It includes uploads or old versions that are not measured"
    else:
        accuracy, message = "exact", None
    row = _row(subject, "s3", size, accuracy, message, live.oldest)
    row.largest = [s3_steps.named(it, _known(held)) for held, _, it in live.buckets]
    row.step = s3_steps.LIVE
    return row


def _garbage(subject: Subject, data: DataPool, sums: Sums | str) -> list[BreakdownRow]:
    if data.problem:
        return []
    view, name = subject.view, subject.pool.name
    figures = [
        (it.objects, it.stored_data)
        for pool in view.osd_map.pools
        if "rgw" in pool.application_metadata and not pool.name.endswith(".log")
        if (it := subject.statistics.pools.get(pool.id))
    ]
    found, is_due = garbage.recent(view, figures), False
    if isinstance(found, str):
        if isinstance(sums, str) or sums.unread or sums.live.unmeasured:
            return []
        counted = sums.live.bytes + sums.uploads.bytes + sums.versions.bytes
        message = f"It is what the buckets do not count. {found}"
        size = max(0, subject.figures.stored_data - counted)
        row = _row(subject, "garbage", size, "estimate", message, sums.live.oldest)
    else:
        by_bucket = found.pools.get(name)
        if not by_bucket:
            return []
        size, read_at = int(by_bucket.total() * found.scale), iso(from_epoch(found.when))
        if found.is_exact:
            row = _row(subject, "garbage", size, "exact", None, read_at)
            row.due_at = iso(from_epoch(found.due_at[name]))
            is_due = found.due_at[name] < time.time()
        else:
            message = f"It is extrapolated from a part of the gateway's queue. {MEASURE}"
            row = _row(subject, "garbage", size, "estimate", message, read_at)
        known = {} if isinstance(sums, str) else sums.by_instance
        row.largest = [
            s3_steps.named(known[instance], int(size * found.scale))
            for instance, size in by_bucket.most_common()
            if instance in known
        ][:LARGEST]
    row.step, row.fix = s3_steps.for_garbage(is_due, garbage.why_blocked(view))
    return [row] if row.bytes else []


def _uploads(subject: Subject, data: DataPool, sums: Sums | str) -> list[BreakdownRow]:
    part, count = (Part(), 0) if isinstance(sums, str) else (sums.uploads, sums.upload_count)
    is_complete = not isinstance(sums, str) and not sums.unread
    if not is_complete and (objects := s3_pools.upload_count(subject, data)) > count:
        count = objects
    elif not part.buckets:
        return []
    else:
        is_complete = True
    row = _part_row(subject, "uploads", part, is_complete, s3_steps.with_uploads)
    if row.bytes and any(data.targets.values()) and not subject.view.osd_map.is_at_least("reef"):
        row.accuracy, row.message = "estimate", WITHOUT_CLASSES
    counted = "1 upload is unfinished" if count == 1 else f"{count} uploads are unfinished"
    if isinstance(sums, str):
        row.message = "The size is not known, and is part of the live data"
    row.message = ". ".join(filter(None, (counted, row.message)))
    row.step = s3_steps.UPLOADS
    return [row]


def _versions(subject: Subject, sums: Sums | str) -> list[BreakdownRow]:
    if isinstance(sums, str) or not sums.versions.buckets:
        return []
    row = _part_row(subject, "old_versions", sums.versions, not sums.unread, s3_steps.with_versions)
    row.step = s3_steps.VERSIONS
    if garbage.why_blocked(subject.view):
        _without_fixes(row, s3_steps.VERSIONS_WHILE_FULL)
    return [row]


def _without_fixes(row: BreakdownRow, step: str) -> None:
    row.step, row.fix = step, None
    for named in row.largest:
        named.fix = None


def _part_row(
    subject: Subject,
    kind: str,
    part: Part,
    has_all_buckets: bool,
    named: Callable[[BucketRow, int | None, Amounts | None], LargeObject],
) -> BreakdownRow:
    accuracy, message = "exact", None
    if part.unmeasured:
        accuracy, message = "at_least", f"{_buckets(part.unmeasured)} not been listed. {MEASURE}"
    elif not has_all_buckets:
        accuracy, message = "at_least", "Not all buckets have been read yet"
    if part.is_estimate:
        cause = "Buckets have changed since they were listed, or the gateway compresses them"
        accuracy, message = "estimate", ". ".join(filter(None, (cause, message)))
    row = _row(subject, kind, part.bytes, accuracy, message, part.oldest)
    held = buckets.inventory(subject.view).amounts
    row.largest = [named(it, _known(size), held.get(it.id)) for size, _, it in part.buckets]
    if has_all_buckets and len(row.largest) == 1 and not row.largest[0].message:
        row.fix = row.largest[0].fix
    return row


def _known(size: int) -> int | None:
    return None if size < 0 else size


def _buckets(count: int) -> str:
    return "1 bucket has" if count == 1 else f"{count} buckets have"


def _epoch(time: str) -> float:
    return datetime.fromisoformat(time).timestamp()
