"""The pause of all automatic changes of a cluster."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import NEVER, UPDATE, Operation, Resource
from calamari_api.formats import FSID, Time
from calamari_api.inputs import BLANK, UNSET, Input, Unset, at_most
from calamari_api.scopes import Scope


class WorkPauseRow(msgspec.Struct, kw_only=True):
    """Whether the work of one cluster is paused."""

    id: str
    """The fsid"""
    cluster: str
    """The name of the cluster"""
    paused: bool
    """Calamari begins no automatic change, and grants no host reservation"""
    reason: str = ""
    """The reason for the pause"""
    user: str | None = None
    since: Time | None = None
    after_restore: bool = False
    """The restore of a backup has paused it, so its work may be outdated"""


class WorkPauseUpdate(Input):
    paused: bool | Unset = UNSET
    reason: Annotated[str, BLANK, at_most(200)] | Unset = UNSET


RESOURCE = Resource(
    name="work_pause",
    scope=Scope.ORCHESTRATOR,
    help="The clusters, and whether Calamari's automatic changes are paused in each. A step that has begun is "
    "finished, and your own calls still work.",
    row=WorkPauseRow,
    is_global=True,
    serves_limited=True,
    id_pattern=FSID,
    bulk=False,
    update=Operation(
        "Pause or resume the work of the cluster",
        UPDATE,
        NEVER,
        WorkPauseUpdate,
        replies={200: WorkPauseRow},
        harmless="A step that has begun is finished, and each later step passes its own checks.",
    ),
)
