from __future__ import annotations

from typing import Any

from calamari_rest.faces import WORD, ResourceFace, Scope

FACE = ResourceFace(
    name="sync_object",
    scope=Scope.MAP,
    help="Raw cluster maps from the monitors. `health` also has the pre-Luminous fields "
    "`overall_status`, `summary`, `detail` and `timechecks`.",
    row=dict[str, Any] | None,
    listed=str,
    in_cluster=True,
    id_pattern=WORD,
)
