"""RBD images in the trash."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from calamari_api.resources.rbd_trash import RbdTrashRow
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Plan
from cthulhu.resource import Query
from cthulhu.resources.shared.rbd import RbdResource
from cthulhu.storage.rbd import mirror_trash, trash
from cthulhu.storage.rbd.inventory import Inventory
from cthulhu.storage.rbd.specs import parse_image
from cthulhu.storage.rbd.targets import Target

COMMANDS = {"restore": mirror_trash.restore, "purge": trash.purge}


class RbdTrashRequestFactory(RequestFactory):
    commands = tuple(COMMANDS)

    def delete(self, identifier: str) -> Plan | None:
        return self.apply(identifier, "purge", {})

    def apply(self, identifier: str, command: str, arguments: dict[str, Any]) -> Plan | None:
        target = Target.find(self.view, parse_image(identifier), in_trash=True)
        return COMMANDS[command](target, arguments)


class RbdTrashResource(RbdResource):
    name = "rbd_trash"
    row_type = RbdTrashRow
    factory = RbdTrashRequestFactory
    commands = tuple(COMMANDS)

    def rows_of(self, inventory: Inventory, query: Query) -> Sequence[RbdTrashRow]:
        return inventory.trash_rows


RESOURCE = RbdTrashResource()
