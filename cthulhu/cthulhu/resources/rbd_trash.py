"""RBD images in the trash."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources import rbd_trash as api
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import Query
from cthulhu.resources.shared.rbd import RbdResource
from cthulhu.storage.rbd import mirror_trash, trash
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


RESOURCE = RbdTrashResource()
