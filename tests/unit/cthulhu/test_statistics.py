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


def test_figures_are_told_when_they_change_and_again_after_a_while(now: list[float]) -> None:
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
def test_an_agent_that_tells_none_changes_nothing(said: Any) -> None:
    told = Told()
    Statistics("f", told).observe(said)
    assert told == []
