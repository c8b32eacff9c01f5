"""The details of many subvolumes are read within a budget, those that are shown first."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from cthulhu.storage.subvolumes import inventory

NAMES = [f"v{number:04}" for number in range(600)]


class Cluster:
    """A view, its agent and the clock."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.now, self.serves = 1000.0, True
        self.asked: list[str] = []
        self.view: Any = self
        self.held = inventory._of(self.view)
        self.held.set_names({"fs": {"_nogroup": NAMES}}, self.now)
        clock = SimpleNamespace(time=lambda: self.now, monotonic=lambda: self.now)
        monkeypatch.setattr(inventory, "time", clock)
        monkeypatch.setattr(inventory, "_filesystems", lambda view: [])
        monkeypatch.setattr(inventory, "ask", self.details)

    def announce(self, resources: object) -> None:
        pass

    def details(
        self, view: object, verb: str, timeout: float, ids: list[str], known: object
    ) -> Any:
        """Has time for only some."""
        if not self.serves:
            return {"found": {}, "down": "down"}
        self.asked += ids[:50]
        return {"found": {each: {"state": "complete"} for each in ids[:50]}, "down": None}

    def run(self, seconds: int) -> None:
        for _ in range(seconds // 3):
            self.now += 3
            inventory._refresh_once(self.view, self.held)


@pytest.fixture
def cluster(monkeypatch: pytest.MonkeyPatch) -> Cluster:
    return Cluster(monkeypatch)


def test_shown_rows_come_first_and_all_others_follow_within_the_rate(cluster: Cluster) -> None:
    page = list(cluster.held.rows.values())[-40:]
    inventory.show(cluster.view, page)
    cluster.run(1800)
    assert cluster.asked[:40] == [row.id for row in page]
    assert set(cluster.asked) == set(cluster.held.rows)
    assert len(cluster.asked) <= (1800 + inventory.MAX_SAVED) * inventory.RATE + inventory.BATCH


def test_measuring_reads_all_that_were_asked_for_or_fails(cluster: Cluster) -> None:
    ids = list(cluster.held.rows)[:230]
    assert [row.id for row in inventory.measured(cluster.view, ids)] == ids
    cluster.serves = False
    with pytest.raises(inventory.Unreadable):
        inventory.measured(cluster.view, ids)
