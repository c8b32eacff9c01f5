from __future__ import annotations

from calamari_rest.faces import NUMBER, ResourceFace, Route, Scope
from cthulhu.resources.pool_stats import PoolStatsRow

FACE = ResourceFace(
    name="pool_stats",
    scope=Scope.POOL,
    help="Usage and I/O counters of each pool, as librados reports them.",
    row=PoolStatsRow,
    in_cluster=True,
    urls=(
        Route("/pool/stats", {"get": "list"}),
        Route(rf"/pool/(?P<id>{NUMBER})/stats", {"get": "retrieve"}),
    ),
)
