"""Which changes of buckets and S3 users leave a quota that blocks writes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from calamari_api.resources.bucket import BucketRow, BucketUpdate
from calamari_api.resources.s3_user import S3UserRow, S3UserUpdate
from calamari_api.risks import CANNOT_CHECK, Risk

from ...cluster.view import ClusterView
from ..quotas import is_tighter, risks_of_quota
from . import buckets, users
from .plans import QUOTA, Row, quota_changes

BLOCK = 4096
"""The gateway counts each object against a quota in whole blocks."""
MOST_TO_READ = 200

Amounts = Mapping[str, int | None]
"""By the names in QUOTA."""


def of_bucket(view: ClusterView, row: BucketRow, change: BucketUpdate) -> Iterator[Risk]:
    """Judge its own quota, and those of its owner that begin to apply to it."""
    changes, owner = quota_changes(row, change), change.owner or row.owner
    before, used = _limits(row), _usage(row)
    after = {**before, **changes}
    is_handed_over = owner != row.owner
    if not changes and not is_handed_over:
        return
    if owner and (is_handed_over or not any(after.values())):
        user = users.inventory(view).find(owner)  # an account is no user, and has no such quota
        if user and not any(after.values()):
            after = _limits(user, "bucket_")
        if user and is_handed_over:
            total = _sum(_usage(user), used)
            yield from _risks(f"S3 user {owner} with {row.id}", {}, _limits(user), total)
    yield from _risks(f"bucket {row.id}", before, after, used)


def of_user(view: ClusterView, user: S3UserRow, change: S3UserUpdate) -> Iterator[Risk]:
    """Judge its quota, and the one for each of its buckets without a quota of its own."""
    what = f"S3 user {user.id}"
    yield from _risks(what, _limits(user), quota_changes(user, change), _usage(user))
    before, after = _limits(user, "bucket_"), quota_changes(user, change, "bucket_")
    # No bucket can hold more than all of them together
    if not any(_risks(what, before, after, _usage(user))):
        return
    known = buckets.inventory(view)
    candidates = [row.id for row in known.current() if row.owner in (None, user.id)]
    if len(candidates) > MOST_TO_READ:
        detail = f"{user.id} may have too many buckets to compare each with the quota now"
        tighter = [name for name in after if is_tighter(before[name], after[name])]
        yield Risk.of(CANNOT_CHECK, detail, [f"{what} bucket_{name}" for name in tighter])
        return
    for row in known.measured(candidates):
        if row.owner in (None, user.id) and not any(_limits(row).values()):
            yield from _risks(f"bucket {row.id}", before, after, _usage(row))


def _risks(what: str, before: Amounts, after: Amounts, used: Amounts) -> Iterator[Risk]:
    for name, limit in after.items():
        yield from risks_of_quota(what, name, before.get(name), limit, used[name])


def _limits(row: Row, prefix: str = "") -> dict[str, int | None]:
    return {name: getattr(row, prefix + name) for name in QUOTA}


def _usage(row: Row) -> Amounts:
    if isinstance(row, S3UserRow) and row.buckets == 0:
        return dict.fromkeys(QUOTA, 0)
    size = row.used_bytes and max(row.used_bytes, BLOCK * (row.objects or 0))
    return {"quota_bytes": size, "quota_objects": row.objects}


def _sum(one: Amounts, other: Amounts) -> Amounts:
    pairs = {name: (one[name], other[name]) for name in QUOTA}
    return {name: None if a is None or b is None else a + b for name, (a, b) in pairs.items()}
