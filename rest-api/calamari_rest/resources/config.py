from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.config import ConfigRow

FACE = ResourceFace(
    name="config",
    scope=Scope.CONFIG,
    help="The running configuration of one of the cluster's monitors.",
    row=ConfigRow,
    in_cluster=True,
    id_pattern=r"[a-zA-Z0-9_]{1,255}",
)
