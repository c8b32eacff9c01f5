"""Trees of RBD clones, which show why deleted images still take space."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources.rbd_clone_tree import RbdCloneTreeRow
from cthulhu.resource import Query
from cthulhu.resources.shared.rbd import RbdResource
from cthulhu.storage.rbd.inventory import RbdInventory


class RbdCloneTreeResource(RbdResource):
    row_type = RbdCloneTreeRow

    def rows_of(self, inventory: RbdInventory, query: Query) -> Sequence[RbdCloneTreeRow]:
        return inventory.tree_rows


RESOURCE = RbdCloneTreeResource()
