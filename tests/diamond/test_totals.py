"""Totals that shrink for a while give a gap, never a spike when they come back."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from calamari_diamond.totals import RESET_AFTER, Totals


def test_growth_is_divided_by_the_time_since_the_last_look() -> None:
    totals = Totals(1)
    assert totals.rate("a", 100, 0) is None
    assert totals.rate("a", 160, 60) == 1


def test_a_total_that_shrank_and_came_back_gives_the_mean_of_the_whole_time() -> None:
    totals = Totals(1)
    totals.rate("a", 1000, 0)
    assert totals.rate("a", 0, 10) is None  # a new manager, which nobody has told anything
    assert totals.rate("a", 400, 20) is None
    assert totals.rate("a", 1300, 30) == 10


def test_a_total_that_stays_small_was_reset() -> None:
    totals = Totals(1)
    totals.rate("a", 1000, 0)
    for look in range(1, RESET_AFTER + 1):
        assert totals.rate("a", 10 * look, 10 * look) is None
    assert totals.rate("a", 10 * RESET_AFTER + 10, 10 * RESET_AFTER + 10) == 1


def test_a_moment_is_too_short_for_a_rate_and_spoils_nothing() -> None:
    totals = Totals(5)
    totals.rate("a", 0, 0)
    assert totals.rate("a", 30, 2) is None
    assert totals.rate("a", 100, 10) == 10


def test_what_is_gone_is_forgotten() -> None:
    totals = Totals(1)
    totals.rate("1.num_read", 5, 0)
    totals.forget_all_but(set())
    assert totals.rate("1.num_read", 6, 10) is None


def test_a_restart_of_ours_leaves_no_gap(tmp_path: Path) -> None:
    kept = tmp_path / "totals.json"
    totals = Totals(1, kept)
    totals.rate("a", 100, 1000)
    totals.save()
    assert Totals(1, kept, longest_gap=60, now=1010).rate("a", 150, 1010) == 5


@pytest.mark.parametrize("now", [999, 1061])
def test_totals_of_long_ago_or_of_another_clock_are_not_used(tmp_path: Path, now: float) -> None:
    kept = tmp_path / "totals.json"
    totals = Totals(1, kept)
    totals.rate("a", 100, 1000)
    totals.save()
    assert Totals(1, kept, longest_gap=60, now=now).rate("a", 150, now) is None


@pytest.mark.parametrize("text", ["", "[]", "{", json.dumps({"boot": "another", "totals": {}})])
def test_a_broken_or_foreign_file_is_as_none(tmp_path: Path, text: str) -> None:
    kept = tmp_path / "totals.json"
    kept.write_text(text)
    assert Totals(1, kept, now=10).rate("a", 1, 10) is None
