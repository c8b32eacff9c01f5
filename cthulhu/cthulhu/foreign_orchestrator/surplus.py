"""The daemons that go when a service's `count` is lowered, and no dry run names them."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Sequence
from itertools import combinations

import msgspec

MAX_CHECKED_CHOICES = 100


class Surplus(msgspec.Struct):
    """cephadm removes `count` of the `candidates`, and may keep one that has failed."""

    candidates: list[str] = []
    count: int = 0

    @property
    def can_be_checked(self) -> bool:
        return math.comb(len(self.candidates), self.count) <= MAX_CHECKED_CHOICES

    def count_left(self, existing: Collection[str]) -> int:
        """Return how many daemons cephadm has yet to remove."""
        removed = [name for name in self.candidates if name not in existing]
        return max(0, self.count - len(removed))


def possible_removals(certain: Sequence[str], surpluses: Iterable[Surplus]) -> list[list[str]]:
    """List the groups of daemons to check: the `certain` ones with each choice that cephadm has."""
    groups = []
    for surplus in surpluses:
        if surplus.can_be_checked:
            for choice in combinations(surplus.candidates, surplus.count):
                groups.append([*certain, *choice])
    return groups or [list(certain)]
