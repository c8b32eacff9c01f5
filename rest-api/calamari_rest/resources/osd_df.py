from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.osd_df import OsdDfRow

FACE = ResourceFace(
    name="osd_df",
    scope=Scope.OSD,
    help="Utilization of each OSD (`ceph osd df`).",
    row=OsdDfRow,
    in_cluster=True,
    timeout=90,
)
