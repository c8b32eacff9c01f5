"""Tracker: the samples of one kind of object in one cluster."""

from __future__ import annotations

import time
from collections.abc import Mapping
from datetime import datetime

import msgspec

from calamari_api.resources.quota import QuotaRow
from calamari_api.resources.quota_sampling import QuotaSamplingRow

from ...base.clock import from_epoch, iso, now
from ...base.yielding import yielding
from ...monitoring.alerts.measures import Sampled
from .samples import Sample, row_of, value_of
from .sampling import Listing

FRESH = 1800.0
"""Seconds for which a sample counts, in a short list."""
FRESH_EACH = 6.0
"""Seconds per object for which a sample counts in a long list: twice what reading one takes."""


class Tracker:
    def __init__(self, kind: str, stored: Mapping[str, Sample]) -> None:
        self.kind = kind
        self.samples = dict(stored)
        self.rows: dict[str, QuotaRow] = {}
        """The rows of objects with a quota, sorted by id. It is replaced, never changed."""
        self.status = QuotaSamplingRow(kind, "measuring", "Not listed yet", None, None, None)
        self._names: list[str] | None = None
        """None while it is not known which objects exist."""
        self._confirmed: set[str] = set()
        """Sampled since our start. A stored sample may be older than the one behind an alert."""
        self._is_complete = False
        self._build(set(self.samples))

    def take(self, listing: Listing) -> None:
        """An object that was not read keeps its last sample; one that is gone loses it."""
        samples = dict(self.samples) if listing.problem else {}
        changed = set()
        for name, new in yielding(listing.samples.items()):
            old = self.samples.get(name)
            if new is not None and (old is None or _facts(old) != _facts(new)):
                samples[name] = new.after(old)
                changed.add(name)
            elif old is not None:
                samples[name] = old
        if changed or samples.keys() != self.samples.keys():
            self.samples = samples
        read = {name for name, new in listing.samples.items() if new is not None}
        self._confirmed = (self._confirmed | read) & samples.keys()
        self._names = list({**samples, **listing.samples})
        self._is_complete = listing.problem is None
        unmeasured = len(listing.samples) - len(read) - listing.unreadable
        self.status = QuotaSamplingRow(
            self.kind, *_state(listing, unmeasured), len(listing.samples), unmeasured, iso(now())
        )
        self._build(changed)

    def fail(self, message: str) -> None:
        self.status = msgspec.structs.replace(self.status, state="no_answer", message=message)
        self._build(set())

    def sampled(self, measure: str) -> Sampled | None:
        if self._names is None:
            return None
        objects, oldest = [], self._oldest()
        values: dict[str, float] = {}
        times: dict[str, datetime] = {}
        for name in yielding(self._names):
            sample = self.samples.get(name)
            if sample is None or name not in self._confirmed or sample.at < oldest:
                objects.append(name)
            elif sample.has_quota or measure == "objects_per_shard":
                objects.append(name)
                if (value := value_of(measure, sample, self.rows.get(name))) is not None:
                    values[name], times[name] = value, from_epoch(sample.at)
        return Sampled(objects, values, times, self._is_complete)

    def _oldest(self) -> float:
        return time.time() - max(FRESH, FRESH_EACH * len(self.samples))

    def _build(self, changed: set[str]) -> None:
        rows, oldest = {}, self._oldest()
        for name in yielding(sorted(self.samples)):
            sample, row = self.samples[name], self.rows.get(name)
            if sample.has_quota:
                stale = sample.at < oldest
                is_current = row is not None and name not in changed and row.stale == stale
                rows[name] = row if row and is_current else row_of(self.kind, name, sample, stale)
        if rows != self.rows:
            self.rows = rows


def _facts(sample: Sample) -> tuple[object, ...]:
    """A bucket's quota can change with its owner's, without a new reading."""
    return sample.at, sample.quota_bytes, sample.quota_objects


def _state(listing: Listing, unmeasured: int) -> tuple[str, str]:
    count = len(listing.samples)
    if listing.unused:
        return "not_used", listing.unused
    if listing.problem:
        return "incomplete", listing.problem
    if unmeasured:
        return "measuring", f"{unmeasured} of {count} have not been read yet"
    if listing.unreadable:
        return "incomplete", f"{listing.unreadable} of {count} cannot be read"
    return "measured", f"All {count} have been read" if count else "There are none"
