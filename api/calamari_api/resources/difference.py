"""What differs in a cluster between two times."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import Parameter, Resource
from calamari_api.formats import Time, one_of
from calamari_api.scopes import Scope

KINDS = ("cluster", "osd", "pool", "crush_node", "crush_rule", "config_option")


class DifferenceRow(msgspec.Struct):
    """An object that was added or removed, or one of its fields that was changed."""

    id: str
    kind: Annotated[str, one_of(*KINDS)]
    """The resource of the object; `cluster` for flags, ratios and other settings of the OSD map"""
    name: str
    change: Annotated[str, one_of("added", "removed", "changed")]
    field: str | None
    before: str | None
    """A string as it is, and any other value as JSON"""
    after: str | None


RESOURCE = Resource(
    name="difference",
    scope=Scope.CLUSTER,
    combines=(Scope.OSD, Scope.POOL, Scope.CRUSH, Scope.CONFIG),
    help="Compares the OSDs, the CRUSH map, the pools and the configuration at two times of the "
    "last 30 days, whichever tool has changed them.",
    row=DifferenceRow,
    in_cluster=True,
    list_only=True,
    query=(
        Parameter("since", Time, "The earlier time; it is required"),
        Parameter("until", Time, "The later time; by default now"),
    ),
)
