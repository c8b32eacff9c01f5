from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.health_history import HealthHistoryRow

FACE = ResourceFace(
    name="health_history",
    scope=Scope.HEALTH,
    help="Every occurrence of a health check, newest first. A change of severity starts a new one.",
    row=HealthHistoryRow,
    in_cluster=True,
    paginated=True,
)
