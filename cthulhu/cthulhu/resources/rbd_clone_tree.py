"""Trees of RBD clones, which show why deleted images still take space."""

from __future__ import annotations

from collections.abc import Sequence

from cthulhu.rbd.inventory import Inventory
from cthulhu.rbd.rows import RbdCloneTreeRow
from cthulhu.rbd_resource import RbdResource
from cthulhu.resource import Query


class RbdCloneTreeResource(RbdResource):
    name = "rbd_clone_tree"
    row_type = RbdCloneTreeRow

    def rows_of(self, inventory: Inventory, query: Query) -> Sequence[RbdCloneTreeRow]:
        return inventory.tree_rows


RESOURCE = RbdCloneTreeResource()
