"""The rows of `quota` and `quota_sampling`."""

from __future__ import annotations

from typing import Annotated

import msgspec

from ...formats import Time, one_of

KINDS = ("bucket", "s3_user", "subvolume")
"""In the order of the rows' ids."""
FORECASTS = ("full", "growing", "not_growing", "not_enough_history", "unknown")


class QuotaRow(msgspec.Struct, gc=False):
    """A subvolume, bucket or S3 user that has a quota."""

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
    """not_growing: not full within ten years; not_enough_history: it takes six hours of samples;
    unknown: usage is not known"""
    days_until_full: float | None
    """From `measured_at`, until the first of its quotas is reached. null unless growing or full"""
    bytes_per_day: float | None
    """Growth over up to seven days; null without enough history"""
    objects_per_day: float | None
    """Likewise"""
    measured_at: Time
    stale: bool
    """The sample is overdue, and neither raises nor clears an alert"""


class QuotaSamplingRow(msgspec.Struct):
    """How complete the list of quotas is for one kind."""

    id: Annotated[str, one_of(*KINDS)]
    state: Annotated[str, one_of("measured", "incomplete", "measuring", "not_used", "no_answer")]
    """incomplete: some cannot be read; measuring: some have not been read yet; not_used: the
    cluster has none, or nobody has used Calamari's S3 functions on it"""
    message: str
    """The state as a sentence"""
    objects: int | None
    """With or without a quota; null: not known"""
    unmeasured: int | None
    """Of these, how many have not been read yet"""
    measured_at: Time | None
    """When they were last listed; null: not yet"""
