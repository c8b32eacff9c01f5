from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.logs import CLUSTER_LOG
from cthulhu.resources.log import Lines

FACE = ResourceFace(
    name="log",
    scope=Scope.LOG,
    help="The last lines of the cluster log, as text.",
    row=Lines,
    in_cluster=True,
    singleton=True,
    query=CLUSTER_LOG,
)
