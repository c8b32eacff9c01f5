"""The days until a quota is full, from a bounded history."""

from __future__ import annotations

from collections.abc import Iterable

import pytest

from calamari_api.resources.quota import QuotaRow
from cthulhu.storage.usage.forecast import DAY, KEPT, MOST_POINTS
from cthulhu.storage.usage.samples import Sample, row_of

START = 1_800_000_000


def sampled(used: Iterable[int], step: float = DAY, old: Sample | None = None) -> Sample:
    for number, size in enumerate(used):
        old = Sample(START + number * step, "a", size, 1000).after(old)
    assert old
    return old


def row(sample: Sample) -> QuotaRow:
    return row_of("bucket", "photos", sample, stale=False)


@pytest.mark.parametrize(
    ("used", "step", "forecast", "days"),
    [
        ([100, 200, 300], DAY, "growing", 7.0),
        ([100, 200, 300], 3600, "not_enough_history", None),
        ([100, 200], DAY, "not_enough_history", None),
        ([300, 300, 300], DAY, "not_growing", None),
        ([300, 200, 100], DAY, "not_growing", None),
        ([1200], DAY, "full", 0),
        ([0, 500, 999], DAY, "growing", 0.01),
    ],
)
def test_only_a_full_quota_has_no_days_left(
    used: list[int], step: int, forecast: str, days: float | None
) -> None:
    found = row(sampled(used, step))
    assert (found.forecast, found.days_until_full) == (forecast, days)


def test_the_quota_that_is_reached_first_counts() -> None:
    sample = None
    for day in range(3):
        sample = Sample(START + day * DAY, "a", 500 + day, 1000, 10 * day, 100).after(sample)
    assert sample
    assert (row(sample).fill, row(sample).days_until_full) == (0.502, 8)


def test_unknown_usage_is_not_zero() -> None:
    found = row(Sample(START, "a", None, 1000).after(None))
    assert (found.fill, found.forecast, found.days_until_full) == (None, "unknown", None)


def test_the_history_stays_small_and_covers_most_of_a_week() -> None:
    sample = sampled([5] * 1000, 1800)
    assert len(sample.history) <= MOST_POINTS
    assert 0.8 * KEPT < sample.at - sample.history[0][0] <= KEPT


def test_a_new_object_of_the_same_name_and_a_clock_set_back_begin_again() -> None:
    old = sampled([100, 200, 300])
    for new in (Sample(old.at + DAY, "b", 400, 1000), Sample(START - DAY, "a", 400, 1000)):
        assert new.after(old).history == [new.point]
