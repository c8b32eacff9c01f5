from __future__ import annotations

from calamari_rest.faces import WORD, ResourceFace, Scope
from cthulhu.resources.blocked_io import BlockedIoRow

FACE = ResourceFace(
    name="blocked_io",
    scope=Scope.HEALTH,
    help="The causes of blocked client I/O, each with the pools that it affects. Empty if none is "
    "known: `client_io` of the cluster tells `ok` from `unknown`.",
    row=BlockedIoRow,
    in_cluster=True,
    id_pattern=WORD,
)
