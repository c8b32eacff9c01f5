"""Adds up the buckets in one data pool: their live data, unfinished uploads and old versions."""

from __future__ import annotations

import heapq
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from operator import itemgetter

from calamari_api.breakdown import LARGEST
from calamari_api.resources.bucket import BucketRow

from ...base.yielding import yielding
from ..s3.amounts import Amounts, share

DEFAULT_TARGET = "default-placement"

Targets = Mapping[str, frozenset[str] | None]
"""The placement targets whose data is in a pool. If one also has data in other pools, its value
is its storage classes in this pool."""


@dataclass
class Part:
    """The bytes of one kind."""

    bytes: int = 0
    buckets: list[tuple[int, int, BucketRow]] = field(default_factory=list)
    """Each with its bytes of this kind, or -1 if they are not known, and with its whole size."""
    unmeasured: int = 0
    """How many buckets have an unknown amount."""
    is_estimate: bool = False
    oldest: str = ""
    """When the oldest figure was read."""

    def add(self, row: BucketRow, size: int | None, when: str | None, is_exact: bool) -> None:
        if size != 0:
            self.buckets.append((-1 if size is None else size, row.used_bytes or 0, row))
        self.bytes += size or 0
        self.unmeasured += size is None
        self.is_estimate |= not is_exact
        if when and (when < self.oldest or not self.oldest):
            self.oldest = when


@dataclass
class Sums:
    live: Part = field(default_factory=Part)
    """It includes the uploads and old versions that have not been measured."""
    uploads: Part = field(default_factory=Part)
    versions: Part = field(default_factory=Part)
    upload_count: int = 0
    unread: int = 0
    """How many buckets have no statistics, and may be in this pool."""
    by_instance: dict[str | None, BucketRow] = field(default_factory=dict)


def target_of(row: BucketRow) -> str:
    return (row.placement or "").partition("/")[0] or DEFAULT_TARGET


def sums_of(rows: Sequence[BucketRow], held: Mapping[str, Amounts], targets: Targets) -> Sums:
    sums = Sums()
    for row in yielding(rows):
        if row.placement is None:
            sums.unread += 1
        elif (target := row.placement) in targets or (target := target_of(row)) in targets:
            sums.by_instance[row.instance] = row
            sums.upload_count += row.uploads or 0
            classes = targets[target]
            if row.used_bytes is None:
                sums.unread += all(it.code != "other_zonegroup" for it in row.restrictions)
            elif classes is None and row.upload_bytes == row.old_version_bytes == 0:
                sums.live.add(row, row.stored_bytes, row.measured_at, True)
            elif (amounts := held.get(row.id)) and amounts.row.instance == row.instance:
                _add_listed(sums, row, amounts, classes)
            elif row.used_bytes:
                _add_unlisted(sums, row, classes is not None)
    for part in (sums.live, sums.uploads, sums.versions):
        part.buckets = heapq.nlargest(LARGEST, part.buckets, itemgetter(0, 1))
    return sums


def _add_unlisted(sums: Sums, row: BucketRow, is_split: bool) -> None:
    """Add a bucket whose statistics may include more than its live data in this pool."""
    sums.live.add(row, None if is_split else _stored(row), row.measured_at, True)
    if row.old_version_bytes != 0:
        sums.versions.add(row, None, row.measured_at, True)
    if row.uploads:
        sums.uploads.add(row, None, row.measured_at, True)


def _add_listed(
    sums: Sums, row: BucketRow, amounts: Amounts, classes: frozenset[str] | None
) -> None:
    used, stored, when = row.used_bytes or 1, _stored(row), amounts.listed_at
    # Listings have the sizes before the gateway's compression, which differs between objects
    ratio, is_plain = stored / used, abs(stored - used) <= used // 100

    def add(part: Part, size: int | None, by_class: Mapping[str, int], is_same: bool) -> int:
        """Add the pool's share of an amount, and return it."""
        if size == 0:
            return 0
        here = ratio * (1 if classes is None else share(by_class, classes))
        if size is None:  # what an unfinished listing has found is a lower bound
            least = int(sum(by_class.values()) * here) if amounts.after and is_plain else 0
            part.bytes += least
            part.add(row, None, when, True)
            return least
        part.add(row, int(size * here), when, is_same and (is_plain or size == used))
        return int(size * here)

    is_same = amounts.has_same_objects(row)
    others = add(sums.versions, row.old_version_bytes, amounts.versions, is_same)
    if row.uploads:
        has_same_uploads = amounts.has_same_uploads(row)
        others += add(sums.uploads, row.upload_bytes, amounts.uploads, has_same_uploads)
    if classes is None:
        is_exact = not others or (is_same and is_plain)
        sums.live.add(row, max(0, stored - others), when, is_exact)
    elif amounts.is_complete and "versions" in amounts.listings:
        add(sums.live, amounts.current.total(), amounts.current, is_same)
    else:
        sums.live.add(row, None, when, True)


def _stored(row: BucketRow) -> int:
    """An agent of an earlier release tells only the size before compression."""
    return row.used_bytes or 0 if row.stored_bytes is None else row.stored_bytes
