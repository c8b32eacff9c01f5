"""Time windows, and the limit that follows the clients' latency."""

from __future__ import annotations

from datetime import datetime
from itertools import count
from types import SimpleNamespace

import pytest

from cthulhu.errors import Invalid
from cthulhu.movement import client_latency
from cthulhu.movement.windows import is_open, time_to_work

FRIDAY, SATURDAY, SUNDAY = "2027-01-01", "2027-01-02", "2027-01-03"


@pytest.mark.parametrize(
    ("window", "moment", "expected"),
    [
        ("Mon-Fri 20:00-06:00", f"{FRIDAY}T19:00Z", True),
        ("Mon-Fri 20:00-06:00", f"{FRIDAY}T18:59Z", False),
        ("Mon-Fri 20:00-06:00", f"{SATURDAY}T04:59Z", True),
        ("Mon-Fri 20:00-06:00", f"{SATURDAY}T05:00Z", False),
        ("Mon-Fri 20:00-06:00", f"{SUNDAY}T01:00Z", False),
        ("saturday, Sunday", f"{SUNDAY}T22:59Z", True),
        ("Sat-Mon", f"{FRIDAY}T12:00Z", False),
        ("9:00 \N{EN DASH} 24:00", f"{SUNDAY}T08:00Z", True),
    ],
)
def test_a_window_is_in_its_zone_and_may_pass_midnight(window, moment, expected):
    assert is_open([window], "Europe/Berlin", datetime.fromisoformat(moment)) is expected


@pytest.mark.parametrize(
    "window", ["", "Mon-", "Mno", "T", "20-06", "25:00-06:00", "8:00-8:00", "Mon,,Tue"]
)
def test_a_typo_in_a_window_is_refused_with_an_example(window):
    with pytest.raises(Invalid, match="such as Mon-Fri") as raised:
        is_open(["Sun-Sat", window], "UTC", datetime.fromisoformat(f"{FRIDAY}T00:00Z"))
    assert raised.value.field == "windows"


@pytest.mark.parametrize("zone", ["Europe/Berln", "../../etc/passwd", "Europe"])
def test_an_unknown_zone_is_refused(zone):
    with pytest.raises(Invalid, match="There is no time zone"):
        is_open([], zone, datetime.fromisoformat(f"{FRIDAY}T00:00Z"))


@pytest.fixture
def limit_after(monkeypatch):
    """Each call is one metrics interval of a minute, with a scripted measurement."""
    monkeypatch.setattr(client_latency, "time", SimpleNamespace(monotonic=count(0, 60).__next__))
    latency = client_latency.ClientLatency(SimpleNamespace(metrics_interval=60))

    def measure(milliseconds, moving=16, is_held=False):
        monkeypatch.setattr(latency, "_measure", lambda _: milliseconds)
        latency.update(None, 20, moving, is_held)
        return latency.most

    return measure


def test_high_latency_halves_the_moving_pgs_down_to_one_and_low_latency_lifts_the_limit(
    limit_after,
):
    limits = [limit_after(latency) for latency in (5, 30, 30, None, 30, 30, 30, 5, 5)]
    assert limits == [None, 8, 4, 4, 2, 1, 1, 2, 3]
    assert [limit_after(5, moving=3) for _ in range(2)] == [4, None]


def test_a_low_latency_during_a_pause_does_not_lift_the_limit(limit_after):
    assert limit_after(30) == 8
    assert {limit_after(5, moving=0, is_held=True) for _ in range(20)} == {8}


@pytest.mark.parametrize(
    ("windows", "work", "hours"),
    [([], 0.5, 0.5), (["Fri"], 0.5, 0.5), (["Mon"], 0.5, 60.5), (["Fri 10:00-14:00"], 3, 167)],
)
def test_the_time_left_includes_the_hours_outside_the_windows(windows, work, hours):
    noon = datetime.fromisoformat(f"{FRIDAY}T11:00Z")
    assert time_to_work(windows, "Europe/Berlin", noon, work * 3600) == hours * 3600
