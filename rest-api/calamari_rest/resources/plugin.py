from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.plugin import PluginRow

FACE = ResourceFace(
    name="plugin",
    scope=Scope.HOST,
    help="Plugins that check hosts; `server/<fqdn>/plugin` has their results for one host.",
    row=PluginRow,
    is_global=True,
    id_pattern=r"[a-z][a-z0-9_]{0,63}",
)
