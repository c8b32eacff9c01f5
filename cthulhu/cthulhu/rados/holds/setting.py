"""What every setting that can be held has to tell."""

from __future__ import annotations

from collections.abc import Hashable
from typing import ClassVar, NamedTuple

import msgspec

from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...requests.plan import Command
from ...work.claims import Claim


class Reading(NamedTuple):
    value: str
    name: str = ""
    """The present name of the pool or file system."""
    least: float = 0.0
    """Of a ratio: the lowest value that keeps the ratios in order."""


class BaseSetting(msgspec.Struct, frozen=True):
    source: ClassVar[SyncType | None] = SyncType.OSD_MAP
    """The map that shows it; None if it needs a query."""
    is_set_again: ClassVar[bool] = True
    """Whether Calamari undoes a change by somebody else."""

    @property
    def identity(self) -> Hashable:
        """Return what stays the same if its holder wants another value."""
        return self

    @property
    def values(self) -> tuple[str, ...]:
        """Return the value that Calamari sets, and then others that serve as well."""
        raise NotImplementedError

    def is_own(self, value: str) -> bool:
        """Return whether Calamari sets this value. Any other is somebody's choice, and is restored."""
        return value == self.values[0]

    def chosen_by_others(self, before: str, present: str) -> str:
        """Return the value to restore: the newest choice of somebody else is what stays."""
        return before if self.is_own(present) else present

    def to_restore(self, before: str, reading: Reading) -> str:
        return before

    def to_send(self, value: str, reading: Reading) -> str:
        """Return the part of the value that Ceph does not have."""
        return value

    def read(self, view: ClusterView) -> Reading | None:
        """Return what Ceph has; None if the object is gone. Raises CalamariError."""
        raise NotImplementedError

    def command(self, name: str, value: str) -> Command:
        raise NotImplementedError

    def claim(self, name: str) -> Claim:
        raise NotImplementedError
