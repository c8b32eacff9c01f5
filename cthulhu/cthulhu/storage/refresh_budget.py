"""BudgetedRows: a list whose names are read at once, and whose details follow within a budget.

The rows that are shown come first, then the oldest. A row that a request has changed is read with
the next list. These rows are only for showing: whoever plans a change reads the cluster again.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from math import inf
from operator import attrgetter
from typing import Any, Generic, TypeVar

import msgspec

from ..cluster.full_read import FullRead
from ..listing.parameters import parse
from ..listing.rows import RowList, query_rows

R = TypeVar("R", bound=msgspec.Struct)

SAVED_AT_START = 30.0
"""Seconds of budget that a new list has."""


class Budget:
    """Earns `rate` each second. It saves up for at most `max_saved` seconds, and is never more than
    `max_debt` seconds behind."""

    def __init__(self, rate: float, max_saved: float, max_debt: float = inf) -> None:
        self._rate, self._max_saved, self._max_debt = rate, max_saved, max_debt
        self._spent_until = time.monotonic() - SAVED_AT_START

    def left(self) -> float:
        return min(time.monotonic() - self._spent_until, self._max_saved) * self._rate

    def spend(self, cost: float) -> None:
        debt = min((cost - self.left()) / self._rate, self._max_debt)
        self._spent_until = time.monotonic() + debt


class BudgetedRows(Generic[R]):
    """Its rows have `id` and `measured_at`. Its times are monotonic seconds."""

    def __init__(self, named: Callable[[str], R], budget: Budget) -> None:
        """`named` makes the row of an id whose details have not been read."""
        self._named, self.budget = named, budget
        self.by_id: dict[str, R] = {}
        """In the order of the ids."""
        self.read_at: dict[str, float] = {}
        """When the last reading of each row began."""
        self.shown: list[str] = []
        self.full_read = FullRead()
        self._touched_at: dict[str, float] = {}
        self._rows: RowList | None = None

    @property
    def rows(self) -> RowList:
        if self._rows is None:
            self._rows = RowList(self.by_id.values())
        return self._rows

    def detailed(self) -> tuple[int, int]:
        """How many rows have been read, and how many there are."""
        return len(self.read_at), len(self.by_id)

    def set_ids(self, ids: Iterable[str]) -> bool:
        """Returns whether they differ from the last ones."""
        if (new := set(ids)) == self.by_id.keys():
            return False
        self.by_id = {each: self.by_id.get(each) or self._named(each) for each in sorted(new)}
        self.read_at = {each: at for each, at in self.read_at.items() if each in new}
        self._rows = None
        return True

    def store(self, identifier: str, row: Any, began: float) -> bool:
        """Keeps the row, or drops it for None. Returns whether more than its age has changed."""
        old = self.by_id.get(identifier)
        # The answer to a later question may have arrived first
        if old is None or self.read_at.get(identifier, began) > began:
            return False
        self.by_id[identifier], self.read_at[identifier], self._rows = row, began, None
        if row is None:
            del self.by_id[identifier], self.read_at[identifier]
        return row is None or msgspec.structs.replace(old, measured_at=row.measured_at) != row

    def touch(self, ids: Iterable[str]) -> None:
        """A request may have changed these rows."""
        self._touched_at |= dict.fromkeys(ids, time.monotonic())

    def touched(self) -> list[str]:
        """The existing rows that have not been read since they were touched."""
        self._touched_at = {
            each: at
            for each, at in self._touched_at.items()
            if each in self.by_id and self.read_at.get(each, at) <= at
        }
        return sorted(self._touched_at)

    def due(self, ids: Iterable[str], max_age: Callable[[R], float]) -> list[str]:
        """The rows among these that are too old or were never read, oldest first."""
        now = time.monotonic()
        ages = {each: now - self.read_at.get(each, -inf) for each in ids if each in self.by_id}
        old = (each for each, age in ages.items() if age > max_age(self.by_id[each]))
        return sorted(old, key=ages.__getitem__, reverse=True)

    def queue(self, max_age: Callable[[R], float], most_shown: int | None = None) -> list[str]:
        """All rows that are due. Up to `most_shown` of those that are shown come first."""
        first = self.due(self.shown, max_age)[:most_shown]
        return list(dict.fromkeys(first + self.due(self.by_id, max_age)))


def page_of(rows: RowList, query: dict[str, list[str]], row_type: type[R]) -> Sequence[R]:
    """The rows that the caller will get. `rows` keeps the sort order for the reply."""
    if (listing := parse(query)) is None:
        return rows
    whole = replace(listing, fields=())
    page = query_rows(whole, rows.rows, attrgetter("id"), row_type, rows.orders)
    return page["results"] if isinstance(page, dict) else page  # type: ignore[no-any-return]
