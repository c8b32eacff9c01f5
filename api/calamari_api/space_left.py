"""The space that can still be written, and what limits it. `df`, `capacity` and `fleet` have it."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.formats import Time, one_of
from calamari_api.verdict import Verdict

NEARFULL, FULL, QUOTA = LIMITS = "nearfull", "full", "quota"


class FilledOsd(msgspec.Struct, frozen=True):
    """The fullest of the OSDs that are up and in."""

    id: int
    device_class: str
    fill: float
    """0 to 1"""


class SpaceLimit(msgspec.Struct, frozen=True):
    """A ratio that an OSD reaches, or the quota of a pool."""

    kind: Annotated[str, one_of(*LIMITS)]
    object: str
    """Such as `osd.3`, or the name of the pool"""
    days: float
    """Until it is reached, at the past growth rate; 0 if it has been reached"""


class TightQuota(msgspec.Struct, frozen=True):
    """The fullest quota of a pool, if it is nearer than the full ratio, or at least 90 % used."""

    pool: str
    fill: float
    """The used share of the quota on bytes or on objects, whichever is higher"""
    available_bytes: int
    """As in `df`"""


class SpaceLeft(msgspec.Struct, kw_only=True):
    """Ceph stops writes at the fullest OSD and at a pool's quota, not at the mean of the OSDs."""

    verdict: Verdict
    """An error if writes are refused, or a limit is at most 7 days away. A warning if an OSD is
    nearfull, a quota is 90 % used, or a limit is at most 30 days away"""
    stale: bool = False
    """The figures are the last known ones"""
    measured_at: Time | None = None
    usable_bytes: int | None = None
    """What can still be stored until the first OSD is full, if all pools grow alike. It does not
    count replicas. null: not known"""
    estimated_from: str | None = None
    """The pool whose `max_avail` stands in for that, while too little is stored to tell which pools
    grow, or the placement has not been analysed"""
    fullest_osd: FilledOsd | None = None
    """null: not known"""
    fullest_by_class: list[FilledOsd] = []
    quota: TightQuota | None = None
    reached: SpaceLimit | None = None
    """The worst limit that has been reached"""
    next_limit: SpaceLimit | None = None
    """The first that is still to come. null: none within ten years, or there is no forecast"""
    days_to_nearfull: float | None = None
    """Until the first OSD is nearfull. null: as for `next_limit`"""
    days_to_full: float | None = None
    """Until the first OSD is full"""
    bytes_per_day: float | None = None
    """The growth of the raw usage. null: there is no forecast, which needs an hour of metrics"""
    history_seconds: int = 0
    """The length of those metrics. With less than a day, the forecast does not count for `verdict`"""
