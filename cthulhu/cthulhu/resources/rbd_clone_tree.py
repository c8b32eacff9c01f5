"""Trees of RBD clones, which show why deleted images still take space."""

from __future__ import annotations

from collections.abc import Sequence

from cthulhu.resource import Query
from cthulhu.resources.shared.rbd import RbdResource
from cthulhu.storage.rbd.inventory import Inventory
from cthulhu.storage.rbd.rows import RbdCloneTreeRow


class RbdCloneTreeResource(RbdResource):
    name = "rbd_clone_tree"
    row_type = RbdCloneTreeRow

    def rows_of(self, inventory: Inventory, query: Query) -> Sequence[RbdCloneTreeRow]:
        return inventory.tree_rows


RESOURCE = RbdCloneTreeResource()
