from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.pg_states import PgStatesRow

FACE = ResourceFace(
    name="pg_states",
    scope=Scope.PG,
    help="The states of all PGs by pool, in a compact form for drawing a map. X-Calamari-Age is "
    "the age of the oldest data.",
    row=PgStatesRow,
    in_cluster=True,
    timeout=90,
)
