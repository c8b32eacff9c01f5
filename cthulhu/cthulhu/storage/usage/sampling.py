"""Takes samples from the statistics of pools, and the lists of subvolumes, buckets and S3 users.

Reading a list lets it refresh some rows within its own budget. Nothing here asks for more.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from typing import TypeVar

from calamari_api.resources.bucket import BucketRow
from calamari_api.resources.s3_user import S3UserRow
from calamari_api.resources.subvolume import SubvolumeRow

from ...base.yielding import yielding
from ...cluster.pg_reports import why_figures_are_missing
from ...cluster.space import read_quota_usage
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import NotReady
from ..s3 import buckets, users
from ..s3.gateways import has_gateway, is_in_use
from ..subvolumes import inventory as subvolumes
from .presence import NO_FILESYSTEM, NO_GATEWAY, S3_NOT_IN_USE, has_filesystem
from .samples import Sample

R = TypeVar("R", BucketRow, S3UserRow, SubvolumeRow)


@dataclass(frozen=True)
class Listing:
    samples: Mapping[str, Sample | None]
    """The sample of each object by id; None: not read yet."""
    unused: str | None = None
    """Why there is nothing to sample."""
    problem: str | None = None
    """Why objects may be missing."""
    unreadable: int = 0
    """How many of those without a sample have failed."""


def _listing(
    rows: Sequence[R], sample_of: Callable[[R, float], Sample | None], problem: str | None = None
) -> Listing:
    """`sample_of` gets each row that has been read, and when it was, in epoch seconds."""
    samples: dict[str, Sample | None] = {}
    for row in yielding(rows):
        at = None if row.error else row.measured_at
        samples[row.id] = sample_of(row, datetime.fromisoformat(at).timestamp()) if at else None
    return Listing(samples, problem=problem, unreadable=sum(bool(row.error) for row in rows))


def _pools(view: ClusterView) -> Listing:
    """Ceph is asked only if a pool has a quota. The manager counts a silent PG as empty."""
    pools, at = view.osd_map.pools, time.time()
    samples: dict[str, Sample | None] = {str(it.id): Sample(at, None, None, None) for it in pools}
    limited = [pool for pool in pools if pool.quota_max_bytes or pool.quota_max_objects]
    lacks_reports = view.manager_contact.lacks_reports and why_figures_are_missing(view)
    if why := view.why_stale(SyncType.OSD_MAP) or (limited and lacks_reports):
        raise NotReady(why)
    usage = read_quota_usage(view) if limited else {}
    for pool in limited:
        name, used = str(pool.id), usage.get(pool.id)
        if used is None or why_figures_are_missing(view, name):
            samples[name] = None
        else:
            size, count = pool.quota_max_bytes or None, pool.quota_max_objects or None
            samples[name] = Sample(
                at, None, used.num_bytes, size, used.num_objects, count, name=pool.name
            )
    return Listing(samples)


def _subvolumes(view: ClusterView) -> Listing:
    if not has_filesystem(view):
        return Listing({}, NO_FILESYSTEM)
    found = subvolumes.listed(view)
    return _listing(found.rows, _subvolume, found.problem)


def _subvolume(row: SubvolumeRow, at: float) -> Sample:
    return Sample(at, row.path, row.used_bytes, row.quota_bytes or None)


def _users(view: ClusterView) -> Listing:
    return _without_s3(view) or _listing(users.inventory(view).current(), _user)


def _user(row: S3UserRow, at: float) -> Sample:
    return Sample(at, None, row.used_bytes, row.quota_bytes, row.objects, row.quota_objects)


def _buckets(view: ClusterView) -> Listing:
    if without := _without_s3(view):
        return without
    owners = {row.id: row for row in users.inventory(view).current()}
    return _listing(buckets.inventory(view).current(), partial(_bucket, owners))


def _bucket(owners: Mapping[str, S3UserRow], row: BucketRow, at: float) -> Sample | None:
    size, count, owner = row.quota_bytes, row.quota_objects, owners.get(row.owner or "")
    if owner and not (size or count):
        if owner.measured_at is None or owner.error:
            return None
        size, count = owner.bucket_quota_bytes, owner.bucket_quota_objects
    return Sample(at, row.instance, row.used_bytes, size, row.objects, count, row.objects_per_shard)


def _without_s3(view: ClusterView) -> Listing | None:
    """An agent that has lost its caps also says "not in use", so that drops no sample."""
    if not has_gateway(view):
        return Listing({}, NO_GATEWAY)
    return None if is_in_use(view) else Listing({}, S3_NOT_IN_USE, problem=S3_NOT_IN_USE)


def is_absent(kind: str, view: ClusterView) -> bool:
    """Whether the cluster has no such storage, judged by the maps alone."""
    if kind == "pool":
        return False
    try:
        return not (has_filesystem if kind == "subvolume" else has_gateway)(view)
    except NotReady:
        return False


LISTING_OF: Mapping[str, Callable[[ClusterView], Listing]] = {
    "bucket": _buckets,
    "pool": _pools,
    "s3_user": _users,
    "subvolume": _subvolumes,
}
"""Each raises a CalamariError if nothing is known."""
