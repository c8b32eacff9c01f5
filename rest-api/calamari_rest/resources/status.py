from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.status import StatusRow

FACE = ResourceFace(
    name="status",
    scope=Scope.CLUSTER,
    help="`ceph status`, at most two seconds old: each section as Ceph prints it.",
    row=StatusRow,
    in_cluster=True,
    singleton=True,
)
