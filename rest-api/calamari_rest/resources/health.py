from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.health import HealthRow

FACE = ResourceFace(
    name="health",
    scope=Scope.HEALTH,
    help="Cluster health: the status and the number of health checks.",
    row=HealthRow,
    in_cluster=True,
    singleton=True,
)
