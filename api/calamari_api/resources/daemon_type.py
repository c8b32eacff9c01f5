"""The daemon types that Calamari can deploy."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Resource
from calamari_api.formats import one_of
from calamari_api.scopes import Scope


class TypeOptionRow(msgspec.Struct):
    """An option in the service spec of this daemon type."""

    name: str
    kind: Annotated[str, one_of("text", "integer", "switch", "words")]
    help: str


class DaemonTypeRow(msgspec.Struct):
    """A type of daemon."""

    id: str
    """The type as it appears in the names of services and daemons, such as `rbd-mirror`"""
    needs_service_id: bool
    """Its services need an id, and there can be several"""
    default_count: int | None
    """The number of daemons if the placement gives none; null means one on each host"""
    options: list[TypeOptionRow]


RESOURCE = Resource(
    name="daemon_type",
    scope=Scope.ORCHESTRATOR,
    help="The daemon types that Calamari can deploy, and the service spec fields of each.",
    row=DaemonTypeRow,
    is_global=True,
    serves_limited=True,
    id_pattern=r"[a-z-]{1,32}",
)
