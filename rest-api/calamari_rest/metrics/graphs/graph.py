from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

from cthulhu.metrics.measures import Scope

Kind = Literal["line", "stacked"]


@dataclass(frozen=True)
class Target:
    """One line of a graph, or one for each match of a wildcard.

    `{}` in the legend is then the match's name (`aliasByNode`).
    """

    legend: str
    expression: str
    decode: Callable[[str], str] = str
    """Turns the match's name into that of its object."""

    def legend_of(self, name: str) -> str:
        return self.legend.replace("{}", self.decode(name))


@dataclass(frozen=True, kw_only=True)
class Graph:
    id: str
    scope: Scope
    title: str
    unit: str
    """ops/s, bytes/s, bytes, seconds, milliseconds, percent (of 100), ratio (0 to 1), or what is
    counted."""
    kind: Kind = "line"
    targets: tuple[Target, ...]
    most: int | None = None
    """Show only so many lines: those with the highest sums, and none that is empty."""
    help: str = ""
    sparse: bool = False
    """Has no points for idle intervals: gaps are normal."""
    needs: str = ""
    """A prerequisite that not every cluster or host has."""


def pairs(*given: tuple[str, str]) -> tuple[Target, ...]:
    """Targets of (legend, expression)."""
    return tuple(Target(legend, expression) for legend, expression in given)
