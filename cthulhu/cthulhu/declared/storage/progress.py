"""What a StorageController stores, and what it reports."""

from __future__ import annotations

from dataclasses import dataclass

import msgspec

from calamari_api.resources.cluster_spec import PlannedRow


class Progress(msgspec.Struct):
    """Stored in the cluster's annotation."""

    version: int = 0
    pending: set[str] = set()
    known: set[str] = set()
    """Objects that any version has declared, until they are seen to be gone."""
    begun: bool = False
    """The cluster's daemons have been deployed once."""
    accepted: dict[str, list[str]] = {}
    """The objects whose step a person has applied, each with its `accept_risks`, until that step is
    taken. Any other step is a repair."""


@dataclass(frozen=True)
class Attempts:
    count: int
    why: str
    retry_at: float
    is_failure: bool


@dataclass(frozen=True)
class StorageStatus:
    left: list[PlannedRow]
    waits: list[str]
    failures: list[str]
    drift: list[str]
    unknown: list[str]
    """Why it is not known whether applied objects are still as declared."""
