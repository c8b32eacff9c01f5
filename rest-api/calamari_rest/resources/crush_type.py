from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.crush_type import CrushTypeRow

FACE = ResourceFace(
    name="crush_type",
    scope=Scope.CRUSH,
    help="Types of CRUSH buckets, such as host, rack and root.",
    row=CrushTypeRow,
    in_cluster=True,
)
