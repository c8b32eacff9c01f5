from __future__ import annotations

from typing import Any

from calamari_rest.faces import ResourceFace, Route, Scope

FACE = ResourceFace(
    name="grains",
    scope=Scope.HOST,
    help="Salt's core grains of the Calamari server.",
    row=dict[str, Any],
    is_global=True,
    singleton=True,
    timeout=40,
    # Old clients ask for it with a trailing slash.
    more_routes=(Route("/", {"get": "list"}),),
)
