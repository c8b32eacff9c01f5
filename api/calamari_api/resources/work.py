"""All unfinished work of all clusters."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import msgspec

from calamari_api.clusters import LABEL
from calamari_api.declaration import Resource
from calamari_api.formats import Time, one_of
from calamari_api.resources import movement
from calamari_api.scopes import Scope


class Kind(StrEnum):
    RESERVATION = "host_reservation"
    ROLLING_REBOOT = "rolling_reboot"
    MAINTENANCE = "host_maintenance"
    UPGRADE = "upgrade"
    ROLLING_RESTART = "rolling_restart"
    OSD_REMOVAL = "osd_removal"
    DEPLOYMENT = "deployment"
    DECLARED_STORAGE = "declared_storage"
    MOVEMENT = "movement"
    RECOVERY = "recovery"
    SETTING = "setting"
    REQUEST = "request"


class State(StrEnum):
    """The most urgent first."""

    NEEDS_PERSON = "needs_person"
    PAUSED = "paused"
    WAITING = "waiting"
    RUNNING = "running"


SCOPE_OF_KIND = dict.fromkeys(Kind, Scope.ORCHESTRATOR) | {
    Kind.RESERVATION: Scope.RESERVATION,
    Kind.MOVEMENT: movement.RESOURCE.scope or Scope.OSD,
    Kind.RECOVERY: Scope.RBD,
    Kind.SETTING: Scope.CONFIG,
    Kind.REQUEST: Scope.TASK,
}


class OpenWorkRow(msgspec.Struct, kw_only=True):
    """Something that Calamari has begun or was asked for, and has not finished."""

    id: str
    fsid: str
    cluster: str
    """The name of the cluster"""
    kind: Annotated[str, one_of(*map(str, Kind))]
    object: str
    """Its id among those of its kind, such as that of a movement or the name of a host"""
    headline: str
    state: Annotated[str, one_of(*map(str, State))]
    """With `needs_person`, it does not go on, or is not safe, until somebody acts"""
    status: str
    """What it does or waits for, or what a person has to do"""
    claims: list[str]
    """What it holds, such as a host, a flag or a setting. Other work leaves these alone"""
    user: str | None
    started_at: Time | None


RESOURCE = Resource(
    name="work",
    scope=Scope.TASK,
    combines=tuple(sorted({*SCOPE_OF_KIND.values()} - {Scope.TASK})),
    help="All unfinished work, with what it holds and what it waits for. Work that needs a person "
    "comes first. The list waits for no cluster.",
    row=OpenWorkRow,
    is_global=True,
    serves_limited=True,
    list_only=True,
    query=(LABEL,),
)
