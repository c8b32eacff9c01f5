from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.slashes import PATH
from cthulhu.resources.alert import AlertRow

FACE = ResourceFace(
    name="alert",
    scope=Scope.HEALTH,
    help="Active alerts (objects beyond the threshold of an alert rule), newest first.",
    row=AlertRow,
    is_global=True,
    serves_limited=True,
    in_cluster=True,
    id_pattern=rf"[0-9]{{1,10}}\.[a-zA-Z0-9-]{{1,64}}\.{PATH}",
)
