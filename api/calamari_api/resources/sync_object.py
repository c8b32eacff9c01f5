"""The raw maps, as the monitors returned them; health also has its legacy fields."""

from __future__ import annotations

from typing import Any

from calamari_api.declaration import Resource
from calamari_api.formats import WORD
from calamari_api.scopes import Scope

RESOURCE = Resource(
    name="sync_object",
    scope=Scope.MAP,
    help="Raw cluster maps from the monitors. `health` also has the pre-Luminous fields "
    "`overall_status`, `summary`, `detail` and `timechecks`.",
    row=dict[str, Any] | None,
    listed=str,
    in_cluster=True,
    id_pattern=WORD,
)
