from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.stats import StatsRow

FACE = ResourceFace(
    name="stats",
    scope=Scope.CLUSTER,
    help="Cluster usage totals; `df` has the details.",
    row=StatsRow,
    in_cluster=True,
    singleton=True,
)
