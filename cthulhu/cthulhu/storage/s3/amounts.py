"""How much of a bucket is unfinished uploads and old versions. Only listing it tells that."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

import msgspec

from calamari_api.resources.bucket import IDLE_SECONDS, BucketRow

from ...base.clock import from_epoch, iso
from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from ...errors import AgentFailed
from .gateways import ask

RESUME_WITHIN = 3600.0
"""Seconds in which a listing that was not finished is continued, instead of begun again."""

Wanted = tuple[BucketRow, list[str]]
"""A bucket, and its `listings_for`."""


class _Sums(msgspec.Struct):
    uploads: dict[str, int]
    versions: dict[str, int]
    current: dict[str, int]
    idle_bytes: int
    error: str | None = None


class _Reply(msgspec.Struct):
    buckets: list[_Sums]
    after: list[str] | None


@dataclass
class Amounts:
    """What a listing has found. The sizes are by storage class, and before compression."""

    row: BucketRow
    """The bucket when the listing began."""
    listings: list[str]
    """`uploads`, `versions` or both."""
    when: float
    uploads: Counter[str] = field(default_factory=Counter)
    versions: Counter[str] = field(default_factory=Counter)
    current: Counter[str] = field(default_factory=Counter)
    idle_bytes: int = 0
    """Of the uploads that had got no part for IDLE_SECONDS."""
    after: list[str] | None = None
    """Where an unfinished listing continues."""
    error: str | None = None

    @cached_property
    def listed_at(self) -> str:
        return iso(from_epoch(self.when))

    @property
    def is_complete(self) -> bool:
        return self.after is None and self.error is None

    def has_same_uploads(self, now: BucketRow) -> bool:
        return (now.uploads, now.used_bytes) == (self.row.uploads, self.row.used_bytes)

    def has_same_objects(self, now: BucketRow) -> bool:
        """Return whether its statistics are the same, apart from aborting all uploads. They do not
        show a new delete marker, which makes a current version an old one."""
        if now.uploads == 0 and self.row.uploads:
            return self._shrunk_by(now) == 0
        return self.has_same_uploads(now) and now.objects == self.row.objects

    def upload_bytes(self, now: BucketRow) -> int:
        """Return the bytes that are probably left."""
        before = self.row.uploads or 1
        return min(self.uploads.total() * min(now.uploads or 0, before) // before, _used(now))

    def old_version_bytes(self, now: BucketRow) -> int:
        """Return the bytes that are probably left. Only deleting versions shrinks the bucket."""
        return max(0, self.versions.total() - max(0, self._shrunk_by(now)))

    def _shrunk_by(self, now: BucketRow) -> int:
        return _used(self.row) - self.uploads.total() - (_used(now) - self.upload_bytes(now))


def _used(row: BucketRow) -> int:
    return row.used_bytes or 0


def completed(row: BucketRow, amounts: Amounts | None) -> BucketRow:
    """Return the row with the amounts that its statistics do not tell."""
    if amounts is None or not amounts.is_complete or amounts.row.instance != row.instance:
        return row
    known = {}
    if row.upload_bytes is None and row.uploads and "uploads" in amounts.listings:
        known["upload_bytes"] = amounts.upload_bytes(row)
    if row.old_version_bytes is None and "versions" in amounts.listings:
        left = amounts.old_version_bytes(row)
        if left or amounts.has_same_objects(row):
            known["old_version_bytes"] = left
    if not known:
        return row
    return msgspec.structs.replace(row, **known, listed_at=amounts.listed_at)


def listings_for(row: BucketRow, last: Amounts | None) -> list[str]:
    """Return what must be listed to know the amounts of the bucket."""
    if row.used_bytes is None:
        return []
    # A row that is `completed` no longer shows that only a listing tells its versions
    has_versions = row.old_version_bytes != 0 or (last and "versions" in last.listings)
    return ["uploads"] * bool(row.uploads) + ["versions"] * bool(has_versions)


def measure(
    view: ClusterView, held: dict[str, Amounts], wanted: Sequence[Wanted], timeout: float
) -> Iterator[list[str]]:
    """List these buckets, and keep the results in `held`. After each job of the agent, yield the
    ids of those that it has finished. Raises what `ask` raises."""
    waiting = list(wanted)
    while waiting:
        now = time.time()
        begun = [Amounts(row, listings, now) for row, listings in waiting]
        if (last := held.get(waiting[0][0].id)) and _can_resume(last, begun[0]):
            begun[0] = last
        answer = ask(
            view,
            "bucket amounts",
            timeout,
            buckets=[{"bucket": row.id, "listings": listings} for row, listings in waiting],
            after=begun[0].after,
            idle_before=now - IDLE_SECONDS,
        )
        reply, begun[0].after = typed(answer, _Reply), None
        if not 0 < len(reply.buckets) <= len(begun):
            raise AgentFailed("The agent has measured other buckets than it was asked to")
        reached = begun[: len(reply.buckets)]
        for amounts, sums in zip(reached, reply.buckets, strict=True):
            amounts.uploads.update(sums.uploads)
            amounts.versions.update(sums.versions)
            amounts.current.update(sums.current)
            amounts.idle_bytes += sums.idle_bytes
            amounts.error = sums.error
            held[amounts.row.id] = amounts
        reached[-1].after = reply.after
        finished = len(reached) - (reply.after is not None)
        del waiting[:finished]
        yield [each.row.id for each in reached[:finished]]


def _can_resume(last: Amounts, new: Amounts) -> bool:
    is_same = (last.row.instance, last.listings) == (new.row.instance, new.listings)
    return is_same and last.after is not None and new.when - last.when < RESUME_WITHIN


def share(by_class: Mapping[str, int], classes: frozenset[str]) -> float:
    """Return the part of the bytes that is in these storage classes."""
    return sum(by_class.get(name, 0) for name in classes) / (sum(by_class.values()) or 1)
