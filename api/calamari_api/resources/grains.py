"""Salt's core grains of the server's own host."""

from __future__ import annotations

from typing import Any

from calamari_api.declaration import Resource
from calamari_api.scopes import Scope

RESOURCE = Resource(
    name="grains",
    scope=Scope.HOST,
    help="Salt's core grains of the Calamari server.",
    row=dict[str, Any],
    is_global=True,
    singleton=True,
    timeout=40,
)
