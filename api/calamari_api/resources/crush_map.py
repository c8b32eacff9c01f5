"""The CRUSH map as text, as `crushtool -d` decompiles it."""

from __future__ import annotations

from typing import Annotated

from calamari_api.common import RequestAccepted
from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Resource
from calamari_api.inputs import EXACT, UNSET, Int32, Unset
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class CrushMapText(AcceptsRisks):
    """In the REST API, the text is the body, and the other fields are query parameters."""

    text: Annotated[str, EXACT]
    """The CRUSH map, in the format that `crushtool -d` writes"""
    prior_version: Int32 | Unset = UNSET
    """Version of the map that was edited (`version` of `crush_dump`). The change is refused with
    409 if the map has changed since"""


RESOURCE = Resource(
    name="crush_map",
    scope=Scope.CRUSH,
    help="The CRUSH map as `crushtool -d` decompiles it. POST replaces the map with the body "
    "(text/plain); compile errors return 400. Weights that are unchanged in the text keep "
    "their exact value, although the text rounds them.",
    row=str,
    in_cluster=True,
    singleton=True,
    create=Operation(
        "Replace the CRUSH map", UPDATE, WITH_KEY, CrushMapText, replies={200: RequestAccepted}
    ),
)
