"""Quotas, and the days until they are full."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import Time, one_of
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

KINDS = ("bucket", "pool", "s3_user", "subvolume")
"""In the order of the rows' ids."""
FORECASTS = ("full", "growing", "not_growing", "not_enough_history", "unknown")


class QuotaRow(msgspec.Struct, gc=False):
    """A pool, subvolume, bucket or S3 user that has a quota."""

    id: str
    """`<kind>/<object>`"""
    kind: Annotated[str, one_of(*KINDS)]
    object: str
    """Its id in the resource named by `kind`"""
    used_bytes: int | None
    quota_bytes: int | None
    """null: none. A bucket without a quota of its own has its owner's bucket quota"""
    objects: int | None
    """null for a subvolume"""
    quota_objects: int | None
    """null: none"""
    fill: float | None
    """The used share of the fuller quota; it can exceed 1. null: usage is not known"""
    forecast: Annotated[str, one_of(*FORECASTS)]
    """not_growing: it will not be full within ten years; not_enough_history: a forecast needs six
    hours of samples; unknown: usage is not known"""
    days_until_full: float | None
    """Days from `measured_at` until it reaches one of its quotas. null unless growing or full"""
    bytes_per_day: float | None
    """Growth over up to seven days; null without enough history"""
    objects_per_day: float | None
    """The same growth, in objects"""
    measured_at: Time
    stale: bool
    """The sample is overdue, and neither raises nor clears an alert"""
    verdict: Verdict
    """Whether it is below its quotas"""
    name: str = ""
    """The name of a pool; otherwise the same as `object`"""


RESOURCE = Resource(
    name="quota",
    scope=Scope.CLUSTER,
    combines=(Scope.CEPHFS, Scope.POOL, Scope.S3),
    help="Pools, subvolumes, buckets and S3 users with a quota, and the days until it is full.",
    row=QuotaRow,
    in_cluster=True,
    list_only=True,
)
