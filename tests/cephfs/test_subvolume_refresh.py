"""The details of many subvolumes are read within a budget, those that are shown first."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from cthulhu.storage import refresh_budget
from cthulhu.storage.subvolumes import inventory

NAMES = [f"v{number:04}" for number in range(600)]


class Cluster:
    """A view, its agent and the clock."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.now, self.serves = 1000.0, True
        self.asked: list[str] = []
        self.view: Any = self
        clock = SimpleNamespace(time=lambda: self.now, monotonic=lambda: self.now)
        monkeypatch.setattr(inventory, "time", clock)
        monkeypatch.setattr(refresh_budget, "time", clock)
        monkeypatch.setattr(inventory, "_filesystems", lambda view: [])
        monkeypatch.setattr(inventory, "ask", self.details)
        self.held = inventory.SubvolumeInventory()
        self.held.set_names({"fs": {"_nogroup": NAMES}}, self.now)

    def state(self, kind: type) -> inventory.SubvolumeInventory:
        return self.held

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
    page = cluster.held.rows[-40:]
    cluster.held.show(page)
    cluster.run(1800)
    assert cluster.asked[:40] == [row.id for row in page]
    assert set(cluster.asked) == set(cluster.held.by_id)
    assert len(cluster.asked) <= (1800 + inventory.MAX_SAVED) * inventory.RATE + inventory.BATCH


def test_measuring_reads_all_that_were_asked_for_or_fails(cluster: Cluster) -> None:
    ids = list(cluster.held.by_id)[:230]
    assert [row.id for row in inventory.measured(cluster.view, ids)] == ids
    cluster.serves = False
    with pytest.raises(inventory.Unreadable):
        inventory.measured(cluster.view, ids)


def test_a_touched_row_stays_due_until_a_later_reading_has_answered(cluster: Cluster) -> None:
    held, row = cluster.held, cluster.held.rows[0]
    held.touch([row.id])
    held.store(row.id, row, began=cluster.now - 1)
    assert held.touched() == [row.id]
    cluster.now += 1
    inventory.measured(cluster.view, [row.id])
    assert held.touched() == []
    assert not held.store(row.id, row, began=cluster.now - 1)
    assert held.rows[0].state == "complete"


def test_the_budget_limits_both_its_savings_and_its_debt(cluster: Cluster) -> None:
    budget = refresh_budget.Budget(rate=2, max_saved=100, max_debt=300)
    cluster.now += 1000
    budget.spend(50)
    assert budget.left() == 150
    budget.spend(10_000)
    assert budget.left() == -600
