"""What `ceph status` counts goes on to the browsers at once when it changes, and now and then."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.cluster import statistics as module
from cthulhu.cluster.statistics import REPEAT, Statistics


class Told(list[Any]):
    def publish(self, kind: str, fsid: str, data: dict[str, Any]) -> None:
        self.append((kind, fsid, data))


@pytest.fixture
def now(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    clock = [1000.0]
    monkeypatch.setattr(module.time, "monotonic", lambda: clock[0])
    return clock


def test_statistics_are_published_on_change_and_periodically(now: list[float]) -> None:
    told = Told()
    figures = Statistics("f", told)
    for used in (1, 1, 2):
        figures.observe({"pgmap": {"bytes_used": used}})
    assert [data["pgmap"]["bytes_used"] for _, _, data in told] == [1, 2]
    now[0] += REPEAT
    figures.observe({"pgmap": {"bytes_used": 2}})
    assert told[-1] == ("status", "f", {"pgmap": {"bytes_used": 2}})
    assert len(told) == 3


@pytest.mark.parametrize("said", [None, {}, [], "pgmap"])
def test_a_heartbeat_without_statistics_publishes_nothing(said: Any) -> None:
    told = Told()
    Statistics("f", told).observe(said)
    assert told == []
