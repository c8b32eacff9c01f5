"""RBD images in the trash."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

import msgspec

from calamari_api.resources import rbd_trash as api
from cthulhu.cluster.view import ClusterView
from cthulhu.listing.rows import RowList
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import Fetched, Query
from cthulhu.resources.shared.rbd import RbdResource
from cthulhu.storage.rbd import mirror_trash, tasks, trash
from cthulhu.storage.rbd.inventory import RbdInventory
from cthulhu.storage.rbd.specs import parse_image
from cthulhu.storage.rbd.targets import Target


class RbdTrashRequestFactory(RequestFactory):
    commands = api.RESOURCE.commands

    def delete(self, identifier: str) -> Plan:
        return self.purge(identifier, api.RbdPurge())

    def restore(self, identifier: str, arguments: api.RbdRestore) -> Plan:
        return mirror_trash.restore(self._find(identifier), arguments)

    def purge(self, identifier: str, arguments: api.RbdPurge) -> Plan:
        return trash.purge(self._find(identifier), arguments)

    def _find(self, identifier: str) -> Target:
        return Target.find(self.view, parse_image(identifier), in_trash=True)


class RbdTrashResource(RbdResource):
    row_type = api.RbdTrashRow
    factory = RbdTrashRequestFactory

    def rows_of(self, inventory: RbdInventory, query: Query) -> Sequence[api.RbdTrashRow]:
        return inventory.trash_rows

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        found = super().fetch(view, query)
        if not found.value or not (errors := tasks.failing(view)):
            return found
        return replace(found, value=RowList(_with_error(row, errors) for row in found.value))

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        found = super().fetch_one(view, identifier)
        return replace(found, value=_with_error(found.value, tasks.failing(view)))


def _with_error(row: api.RbdTrashRow, errors: Mapping[str, str]) -> api.RbdTrashRow:
    return msgspec.structs.replace(row, purge_error=errors[row.id]) if row.id in errors else row


RESOURCE = RbdTrashResource()
