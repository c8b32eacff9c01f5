from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.osd_pg_state import OsdPgStateRow

FACE = ResourceFace(
    name="osd_pg_state",
    scope=Scope.OSD,
    help="Each current PG state, with the OSDs that hold PGs in it. Counts only: "
    "?fields=id,pgs,osd_count; selected states: ?id__in=degraded,stale.",
    row=OsdPgStateRow,
    in_cluster=True,
    id_pattern=r"[a-z_]{1,40}",
)
