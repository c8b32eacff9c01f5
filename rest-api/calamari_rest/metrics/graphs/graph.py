from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, Literal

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


@dataclass(frozen=True)
class Family:
    """The graphs of one scope, whose series are below one prefix."""

    scope: Scope
    prefix: str

    def graph(self, id: str, title: str, unit: str, lines: Mapping[str, str], **more: Any) -> Graph:
        """`lines` maps each legend to a series below the prefix, or to a whole function call."""
        targets = tuple(Target(legend, self._expression(it)) for legend, it in lines.items())
        return Graph(id=id, scope=self.scope, title=title, unit=unit, targets=targets, **more)

    def _expression(self, series: str) -> str:
        if "(" in series:
            return series
        name = f"{self.prefix}.{series}"
        # Each match of a wildcard is a line, which is named after that part of its name.
        return f"aliasByNode({name},{name.split('.').index('*')})" if "*" in name else name
