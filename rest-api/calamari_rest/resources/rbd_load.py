from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.rbd_load import RbdLoadRow

FACE = ResourceFace(
    name="rbd_load",
    scope=Scope.RBD,
    help="The busiest RBD images now: operations, throughput and latency.",
    row=RbdLoadRow,
    in_cluster=True,
    singleton=True,
)
