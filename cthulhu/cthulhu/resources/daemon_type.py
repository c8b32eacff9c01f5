"""The daemon types that Calamari can deploy."""

from __future__ import annotations

from typing import Annotated

import msgspec

from cthulhu.formats import one_of
from cthulhu.manager import Manager
from cthulhu.orchestrator.daemon_types import TYPES, DaemonType
from cthulhu.orchestrator.specs import kind_of_field
from cthulhu.resource import Query
from cthulhu.resources.shared.bases import ListedResource


class TypeOptionRow(msgspec.Struct):
    """An option in the service spec of this daemon type."""

    name: str
    kind: Annotated[str, one_of("text", "integer", "switch", "words")]
    help: str


class DaemonTypeRow(msgspec.Struct):
    """A type of daemon."""

    id: str
    """As in the names of services and daemons, such as `rbd-mirror`"""
    needs_service_id: bool
    """Its services need an id, and there can be several"""
    default_count: int | None
    """Number of daemons if the placement gives none; null: one per host"""
    options: list[TypeOptionRow]


class DaemonTypeResource(ListedResource):
    name = "daemon_type"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[DaemonTypeRow]:
        return [_row(kind) for _, kind in sorted(TYPES.items())]


def _row(kind: DaemonType) -> DaemonTypeRow:
    return DaemonTypeRow(
        id=kind.name,
        needs_service_id=kind.needs_service_id,
        default_count=kind.default_count,
        options=[
            TypeOptionRow(name, kind_of_field(kind.name, name), text)
            for name, text in kind.options.items()
        ],
    )


RESOURCE = DaemonTypeResource()
