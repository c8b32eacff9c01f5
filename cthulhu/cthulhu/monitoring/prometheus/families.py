"""Families: collects the samples of one cluster."""

from __future__ import annotations

from collections.abc import Iterable

from calamari_api.scopes import Scope

from ...base.yielding import Yielder, yielding
from ...metrics.exposition import Family, Type, labels_text, number

Samples = Iterable[tuple[str, float]]
"""Each has its labels, from `Families.labels`, and its value."""


class Families(list[Family]):
    def __init__(self, fsid: str) -> None:
        super().__init__()
        self._fsid = fsid
        self._pause = Yielder()

    def labels(self, **labels: object) -> str:
        return labels_text({"cluster": self._fsid, **labels})

    def add(
        self,
        name: str,
        help: str,
        samples: Samples,
        scope: Scope = Scope.METRICS,
        kind: Type = "gauge",
    ) -> None:
        """`scope` is what a role must be allowed to read."""
        name = f"ceph_{name}"
        lines = (
            f"{name}{labels} {number(value)}\n" for labels, value in yielding(samples, self._pause)
        )
        self.append(Family(name, kind, help, "".join(lines), scope))

    def add_one(self, name: str, help: str, value: float) -> None:
        """A value of the whole cluster."""
        self.add(name, help, [(self.labels(), value)])

    def describe(self, name: str, help: str, scope: Scope, labels: Iterable[str]) -> None:
        """Series with the value 1, whose labels describe an object."""
        self.add(name, help, ((each, 1) for each in labels), scope)
