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
    before_name: str | None = None
    after_name: str | None = None
    """Both are the names of a pool's CRUSH rules, whose ids are in `before` and `after`"""
    when: Time | None = None
    """Of its last change. Null if that is not among the last 200 changes of the map or the options"""
    who: str | None = None
    """The cephx user who has probably made it, if the recent audit log shows that"""


RESOURCE = Resource(
    name="difference",
    scope=Scope.CLUSTER,
    combines=(Scope.OSD, Scope.POOL, Scope.CRUSH, Scope.CONFIG, Scope.LOG),
    help="The changes of OSDs, the CRUSH map, pools and options between two times of the "
    "last 30 days, whichever tool has made them.",
    row=DifferenceRow,
    in_cluster=True,
    list_only=True,
    query=(
        Parameter("since", Time, "The earlier time; it is required"),
        Parameter("until", Time, "The later time; by default now"),
    ),
)
