from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.daemon_type import DaemonTypeRow

FACE = ResourceFace(
    name="daemon_type",
    scope=Scope.ORCHESTRATOR,
    help="The daemon types that Calamari can deploy, and the service spec fields of each.",
    row=DaemonTypeRow,
    is_global=True,
    serves_limited=True,
    id_pattern=r"[a-z-]{1,32}",
)
