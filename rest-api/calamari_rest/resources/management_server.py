from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.management_server import ManagementServerRow

FACE = ResourceFace(
    name="management_server",
    scope=Scope.HOST,
    help="The servers that run Calamari: the active one, and its standby if there is one.",
    row=ManagementServerRow,
    is_global=True,
    id_pattern=r"[A-Za-z0-9][A-Za-z0-9._-]{0,254}",
)
