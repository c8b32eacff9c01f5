"""The full ratio, raised for a while so that data can be deleted."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, WITH_KEY, Operation, Resource
from calamari_api.formats import Time, one_of
from calamari_api.inputs import BLANK, Input, Seconds, at_most, between
from calamari_api.scopes import Scope

FULL = "full"
DEFAULT_SECONDS = 3600


class RaisedRatioRow(msgspec.Struct, kw_only=True):
    """A ratio that Calamari has raised, and will restore."""

    id: Annotated[str, one_of(FULL)]
    ratio: float
    """Its raised value"""
    before: float
    """The value that is restored"""
    set_by: str
    reason: str | None
    """Why it is raised"""
    since: Time
    expires_at: Time
    """When it is restored at the latest, even if that blocks writes again"""
    state: Annotated[str, one_of("raised", "restoring")]


class RaisedRatioCreate(Input):
    expires_in: Annotated[Seconds, between(1, 86400)] = DEFAULT_SECONDS
    """Seconds after which Calamari restores the ratio, even if that blocks writes again"""
    reason: Annotated[str, at_most(1000), BLANK] = ""


RESOURCE = Resource(
    name="raised_ratio",
    scope=Scope.CONFIG,
    help="The full ratio, while Calamari keeps it raised so that data can be deleted in a full "
    "cluster. Clients can then write too, and may use up the room. Calamari chooses a value that "
    "leaves each OSD able to start, and restores the former one as soon as there is room again.",
    row=RaisedRatioRow,
    in_cluster=True,
    id_pattern=FULL,
    bulk=False,
    identity="set_by since",
    create=Operation(
        "Raise the full ratio for a while",
        CREATE,
        WITH_KEY,
        RaisedRatioCreate,
        harmless="It lets writes go on, and stays below the OSDs' failsafe ratio.",
    ),
    delete=Operation("Restore the full ratio now", DELETE, WITH_KEY),
)
