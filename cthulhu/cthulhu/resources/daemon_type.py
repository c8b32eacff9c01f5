"""The daemon types that Calamari can deploy."""

from __future__ import annotations

from calamari_api.resources.daemon_type import DaemonTypeRow, TypeOptionRow
from cthulhu.manager import Manager
from cthulhu.orchestrator.daemon_types import TYPES, DaemonType
from cthulhu.orchestrator.specs import kind_of_field
from cthulhu.resource import Query
from cthulhu.resources.shared.bases import ListedResource


class DaemonTypeResource(ListedResource):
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
