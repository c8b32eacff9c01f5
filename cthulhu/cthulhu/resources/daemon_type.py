"""Types of daemons that Calamari can run, for whoever wants a service of one."""

from __future__ import annotations

from typing import Annotated

import msgspec

from cthulhu.errors import NotFound
from cthulhu.formats import one_of
from cthulhu.manager import Manager
from cthulhu.orchestrator.daemon_types import TYPES, DaemonType
from cthulhu.orchestrator.specs import kind_of_field
from cthulhu.resource import Query, ServiceResource


class TypeOptionRow(msgspec.Struct):
    """Something that the specification of such a service may say of its daemons."""

    name: str
    kind: Annotated[str, one_of("text", "integer", "switch", "words")]
    help: str


class DaemonTypeRow(msgspec.Struct):
    """A type of daemon."""

    id: str
    """As in the names of services and daemons, such as `rbd-mirror`"""
    needs_service_id: bool
    """There can be several services of it, which have names"""
    default_count: int | None
    """Daemons of a service when nobody says how many; null: one on each host"""
    options: list[TypeOptionRow]


class DaemonTypeResource(ServiceResource):
    name = "daemon_type"

    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[DaemonTypeRow]:
        return [_row(kind) for _, kind in sorted(TYPES.items())]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> DaemonTypeRow:
        if identifier not in TYPES:
            raise NotFound.of(self.name, identifier)
        return _row(TYPES[identifier])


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
