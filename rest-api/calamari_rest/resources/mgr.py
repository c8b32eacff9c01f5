from __future__ import annotations

from calamari_rest.faces import HOST, ResourceFace, Scope
from cthulhu.resources.mgr import MgrRow

FACE = ResourceFace(
    name="mgr",
    scope=Scope.CLUSTER,
    help="Managers of the cluster (`ceph mgr dump`, `ceph mgr metadata`).",
    row=MgrRow,
    in_cluster=True,
    id_pattern=HOST,
)
