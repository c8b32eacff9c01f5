"""The place of maintenance mode in the orchestrator. The package `maintenance` implements it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Protocol

from calamari_api.risks import Override

from ...persistence.orchestrator import DesiredHost
from ...requests.caller import Caller
from ..snapshot import ClusterSnapshot
from .step import Finding

REGISTERED: set[Callable[[ClusterSnapshot], Iterator[Finding]]] = set()


class Mode(Protocol):
    def enter(self, host: DesiredHost, override: Override, caller: Caller) -> None: ...

    def exit(self, host: DesiredHost) -> None: ...


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    for registered in REGISTERED:
        yield from registered(snapshot)
