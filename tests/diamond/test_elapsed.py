"""Diamond's own collectors, with rates by elapsed time, and no invented points."""

from __future__ import annotations

import time
from typing import Any

import pytest
from diamond.collector import Collector

from calamari_diamond.elapsed import ElapsedRates
from calamari_diamond.runner import Outlet


class DiskLike(Collector):
    """As Diamond's collectors are: a counter for each of two devices, and a gauge."""

    values: dict[str, int] = {"sda": 0, "sdb": 0}

    def collect(self) -> None:
        for device, value in self.values.items():
            self.publish(f"{device}.iops", self.derivative(f"{device}.reads", value), precision=3)
        self.publish("count", len(self.values))


class Kept:
    def __init__(self) -> None:
        self.points: dict[str, float] = {}

    def _process(self, metric: Any) -> None:
        self.points[metric.path.split(".", 3)[-1]] = metric.value

    def _flush(self) -> None:
        pass


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    now = [100.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    return now


def collected(collector: Any, kept: Kept, **values: int) -> dict[str, float]:
    collector.values = values
    kept.points = {}
    collector.collect()
    return kept.points


@pytest.fixture
def kept() -> Kept:
    return Kept()


@pytest.fixture
def collector(kept: Kept) -> Any:
    outlet = Outlet([kept])
    outlet.stamp = 60
    cls: Any = type("DiskLike", (ElapsedRates, DiskLike), {})
    config = {"collectors": {"collectorsDefault": {"hostname": "h", "interval": 60}}}
    return cls(config=config, handlers=[outlet])


def test_the_first_look_gives_no_rate_but_gauges(collector: Any, kept: Kept) -> None:
    assert collected(collector, kept, sda=5, sdb=5) == {"count": 2}


def test_a_rate_is_by_the_time_that_has_passed(
    collector: Any, kept: Kept, clock: list[float]
) -> None:
    collected(collector, kept, sda=0, sdb=0)
    clock[0] += 180  # three intervals, of which two were missed
    assert collected(collector, kept, sda=180, sdb=90)["sda.iops"] == 1


def test_a_device_that_came_back_gives_a_gap_and_the_others_their_points(
    collector: Any, kept: Kept, clock: list[float]
) -> None:
    collected(collector, kept, sda=1000, sdb=1000)
    clock[0] += 60
    points = collected(collector, kept, sda=3, sdb=1060)
    assert points == {"sdb.iops": 1, "count": 2}
    clock[0] += 60
    assert collected(collector, kept, sda=63, sdb=1120)["sda.iops"] == 1
