from __future__ import annotations

from typing import Any

from calamari_rest.faces import HOST, ResourceFace, Scope
from cthulhu.resources.mon import MonRow

FACE = ResourceFace(
    name="mon",
    scope=Scope.CLUSTER,
    help="Monitors of the cluster.",
    row=MonRow,
    in_cluster=True,
    id_pattern=HOST,
    details={"status": dict[str, Any] | None},
)
