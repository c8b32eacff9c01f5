"""Time counts only where heartbeats prove it, once, and in its own month."""

from __future__ import annotations

import pytest

from cthulhu.errors import Invalid
from cthulhu.persistence.models import ReportPartRecord

pytestmark = pytest.mark.thorough


def times(row):
    names = "available", "blocked", "unobserved", "reduced_redundancy"
    return tuple(row[f"{name}_seconds"] for name in names)


def test_each_state_has_its_time_and_the_rest_is_unobserved(scripted):
    for state, flags, seconds in (
        ("active+clean", "", 100),
        ("active+undersized+degraded", "", 50),
        ("undersized+peered", "", 30),
        ("active+clean", "pauserd,pausewr", 10),
        ("stale+active+clean", "", 20),
        ("unknown", "", 40),
    ):
        scripted.show(state, flags)
        scripted.beat(seconds)
    assert times(scripted.row()) == (150, 40, 3660, 80)
    assert scripted.row()["blocked_by"] == {"inactive": 30, "paused": 10}


def test_gaps_crashes_and_a_clock_that_is_set_back_add_no_available_time(scripted):
    scripted.beat(60)
    scripted.jump(scripted.now + 120)
    scripted.beat(60)
    scripted.manager.reports.record()
    scripted.beat(5)
    scripted.restart()
    scripted.jump(scripted.now - 100)
    scripted.beat(90)
    assert times(scripted.row()) == (120, 0, 3720, 0)


def test_the_time_since_an_osd_fell_silent_is_taken_back(scripted):
    scripted.beat(95)
    scripted.beat(60, silent_osds=[1])
    assert scripted.row()["available_seconds"] == 80


def test_a_period_is_split_at_the_end_of_the_month(scripted):
    scripted.jump(scripted.month.end - 12)
    scripted.beat(30)
    last = scripted.row("last")
    assert (last["available_seconds"], last["is_complete"]) == (12, True)
    assert last["total_seconds"] == scripted.month.end - scripted.month.start
    assert times(scripted.row(scripted.month.plus(1))) == (18, 0, 0, 0)


def test_two_years_are_kept_and_other_months_are_refused(scripted):
    for later in range(26):
        scripted.jump(scripted.month.plus(later).start)
        scripted.beat(10)
        scripted.manager.reports.record()
    scripted.restart()
    assert scripted.row(scripted.month.plus(1))["available_seconds"] == 10
    assert ReportPartRecord.objects.count() == 2 * 25
    for month in (scripted.month, scripted.month.plus(26), "0000-01", "2027-13", "2027-1", "May"):
        with pytest.raises(Invalid):
            scripted.row(month)
