from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.df import DfRow

FACE = ResourceFace(
    name="df",
    scope=Scope.CLUSTER,
    help="Capacity and usage of the cluster, each device class and each pool (`ceph df detail`).",
    row=DfRow,
    in_cluster=True,
    singleton=True,
)
