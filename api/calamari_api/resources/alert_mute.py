"""Mutes of alerts and alert rules."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, NEVER, Operation, Resource
from calamari_api.formats import PATH, Time
from calamari_api.inputs import BLANK, EXACT, TEN_YEARS, Input, Seconds, at_most, between, matching
from calamari_api.scopes import Scope

ID = rf"[0-9]{{1,10}}(?:\.[a-zA-Z0-9-]{{1,64}}\.{PATH})?"


class AlertMuteRow(msgspec.Struct):
    """A mute of one alert, or of all alerts of a rule."""

    id: str
    """Id of the alert_rule or the alert"""
    rule: int
    """Id of the alert_rule"""
    name: str
    """Name of the rule"""
    fsid: str | None
    """null: all alerts of the rule"""
    object: str | None
    """Id of the OSD, pool, subvolume, bucket or S3 user; the FQDN of a host; or an fsid"""
    object_name: str | None
    """Display name of the object"""
    until: Time | None
    """null: until it is unmuted"""
    user: str
    """Who muted it"""
    reason: str
    """The reason for the mute"""
    since: Time


class MuteSettings(Input):
    ttl: Annotated[Seconds, between(1, TEN_YEARS)] | None = None
    """The number of seconds until the mute expires. By default it never does"""
    reason: Annotated[str, at_most(1000), BLANK] = ""
    """The reason for the mute"""


class AlertMuteCreate(MuteSettings, kw_only=True):
    id: Annotated[str, at_most(1100), matching(ID), EXACT]
    """The id of the alert, or of the alert_rule to mute all its alerts"""


_HARMLESS = "A mute decides only what Calamari notifies, and changes nothing in a cluster."

RESOURCE = Resource(
    name="alert_mute",
    scope=Scope.HEALTH,
    help="Mutes suppress notifications for one alert, active or not, or for all alerts of a rule. "
    "An alert that is still active when its mute ends is notified then.",
    row=AlertMuteRow,
    is_global=True,
    serves_limited=True,
    id_pattern=ID,
    identity="since",
    written="until",
    create=Operation(
        "Mute an alert, or all alerts of a rule",
        CREATE,
        NEVER,
        AlertMuteCreate,
        replies={201: AlertMuteRow},
        harmless=_HARMLESS,
    ),
    delete=Operation(
        "End the mute",
        DELETE,
        NEVER,
        replies={204: None},
        harmless=_HARMLESS,
    ),
)
