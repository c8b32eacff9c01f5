"""Trees of RBD clones."""

from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.slashes import PATH
from cthulhu.resources.rbd_clone_tree import RbdCloneTreeRow

FACE = ResourceFace(
    name="rbd_clone_tree",
    scope=Scope.RBD,
    help="Trees of RBD clones, with the deleted images and snapshots that they keep.",
    row=RbdCloneTreeRow,
    in_cluster=True,
    id_pattern=PATH,
)
