"""Sample: the last known usage of one object, with its history; and the row that follows."""

from __future__ import annotations

import msgspec

from calamari_api.resources.quota import QuotaRow
from calamari_api.verdict import Verdict

from ...base.clock import from_epoch, iso
from ...monitoring.alerts.measures import NEVER
from . import forecast
from .forecast import Point


class Sample(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """Stored as an array: add fields only at the end."""

    at: float
    """Epoch seconds."""
    instance: str | None
    """Differs for a new object of the same name."""
    used_bytes: int | None
    quota_bytes: int | None
    objects: int | None = None
    quota_objects: int | None = None
    objects_per_shard: int | None = None
    history: list[Point] = []
    name: str | None = None
    """Of a pool, whose id is a number."""

    @property
    def has_quota(self) -> bool:
        return bool(self.quota_bytes or self.quota_objects)

    @property
    def point(self) -> Point:
        return int(self.at), self.used_bytes or 0, self.objects or 0

    def after(self, old: Sample | None) -> Sample:
        """This sample with the history of the previous one. Objects without a quota have none."""
        if not self.has_quota:
            return self
        history = old.history if old and old.instance == self.instance else []
        if self.used_bytes is not None:
            history = forecast.extended(history, self.point)
        return msgspec.structs.replace(self, history=history)


def row_of(kind: str, name: str, sample: Sample, stale: bool) -> QuotaRow:
    rates = None if sample.used_bytes is None else forecast.growth(sample.history, sample.point)
    pairs = (sample.used_bytes, sample.quota_bytes), (sample.objects, sample.quota_objects)
    limits = [
        (used, quota, rates[at] if rates else 0.0)
        for at, (used, quota) in enumerate(pairs)
        if quota and used is not None
    ]
    days = min((forecast.days_left(*each) for each in limits), default=NEVER)
    if not limits:
        state = "unknown"
    elif days == 0:
        state = "full"
    elif rates is None:
        state = "not_enough_history"
    else:
        state = "growing" if days < NEVER else "not_growing"
    verdict = Verdict.error("It has reached its quota") if state == "full" else Verdict.ok()
    if state != "full" and any(quota and used is None for used, quota in pairs):
        verdict = Verdict.unknown("Its usage is not known")
    return QuotaRow(
        id=f"{kind}/{name}",
        kind=kind,
        object=name,
        used_bytes=sample.used_bytes,
        quota_bytes=sample.quota_bytes,
        objects=sample.objects,
        quota_objects=sample.quota_objects,
        fill=max((used / quota for used, quota, _ in limits), default=None),
        forecast=state,
        days_until_full=days if days < NEVER else None,
        bytes_per_day=round(rates[0], 1) if rates else None,
        objects_per_day=round(rates[1], 1) if rates and sample.objects is not None else None,
        measured_at=iso(from_epoch(sample.at)),
        stale=stale,
        verdict=verdict.outdated("The sample is overdue") if stale else verdict,
        name=sample.name or name,
    )


def value_of(measure: str, sample: Sample, row: QuotaRow | None) -> float | None:
    """For alert rules; None: not known."""
    if measure == "objects_per_shard":
        return sample.objects_per_shard
    if row is None:
        return None
    if measure == "quota_fill":
        return row.fill
    # Without a history, nothing could clear the alert of a full quota after it has been raised
    if row.bytes_per_day is None or row.forecast == "unknown":
        return None
    return NEVER if row.days_until_full is None else row.days_until_full
