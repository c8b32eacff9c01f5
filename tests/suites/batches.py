"""Divides units among pytest processes, so that several files share the start of one cluster."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from .declarations import Suite, Unit
from .results import Results

BATCH_SECONDS = 900
"""Longer batches would leave cores idle at the end of a run."""
GUESS_WITH_SHARED_FIXTURE = 90
GUESS_WITH_OWN_FIXTURES = BATCH_SECONDS + 60
"""Such a file may take very long, so it starts before the batches."""


@dataclass
class Batch:
    """Its units have the same tier and Ceph."""

    alone: bool = False
    units: list[Unit] = field(default_factory=list)
    seconds: float = 0
    """How long they took last time."""


def divide(
    units: Sequence[Unit], shares: Mapping[str, str], suites: Mapping[str, Suite], results: Results
) -> list[Batch]:
    """In the order of their first units. `shares` has the shared fixture of each file that uses one."""
    batches = []
    unfilled: dict[tuple[str, str, str], Batch] = {}
    for unit in units:
        alone = unit.file in suites[unit.suite].alone
        shared = None if alone else shares.get(unit.path)
        if last := results.of(unit):
            seconds = last.seconds
        else:
            seconds = GUESS_WITH_SHARED_FIXTURE if shared else GUESS_WITH_OWN_FIXTURES
        kind = (unit.tier, unit.ceph, shared or unit.path)
        batch = unfilled.get(kind)
        if batch is None or batch.seconds + seconds > BATCH_SECONDS:
            batch = unfilled[kind] = Batch(alone)
            batches.append(batch)
        batch.units.append(unit)
        batch.seconds += seconds
    return batches
