"""Trees of RBD clones, which show why deleted images still take space."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import PATH
from calamari_api.resources.rbd_image import RbdOwner
from calamari_api.scopes import Scope


class RbdTreeNode(msgspec.Struct, gc=False):
    """An image in a tree of clones."""

    id: str
    """In `rbd_trash` if it is there, or else in `rbd_image`"""
    name: str
    depth: int
    """0 for the root. Its parent is the nearest node before it with a smaller depth"""
    in_trash: bool
    snapshot: str | None
    """The parent's snapshot that it was cloned from"""
    snapshot_deleted: bool
    used_bytes: int | None
    owner: RbdOwner | None


class RbdCloneTreeRow(msgspec.Struct):
    """An image and all that were cloned from it, directly or not."""

    id: str
    """Of the root"""
    clones: int
    depth: int
    trash_bytes: int
    """Used by images in the trash that cannot be purged because they have clones"""
    deleted_snapshots: int
    """Snapshots that are kept only for their clones"""
    nodes: list[RbdTreeNode]
    """Depth first"""


RESOURCE = Resource(
    name="rbd_clone_tree",
    scope=Scope.RBD,
    help="Trees of RBD clones, with the deleted images and snapshots that they keep.",
    row=RbdCloneTreeRow,
    in_cluster=True,
    id_pattern=PATH,
)
