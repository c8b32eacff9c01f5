"""Health checks, with affected objects, explanations and mutes."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, UPDATE, WITH_KEY, Detail, Operation, Resource
from calamari_api.formats import Time, one_of
from calamari_api.inputs import UNSET, Input, InvalidInput, Unset, matching
from calamari_api.resources.alert_mute import MuteSettings
from calamari_api.scopes import Scope

CODE = r"[A-Z][A-Z0-9_]{0,63}"


class Affected(msgspec.Struct, frozen=True):
    """An object that a health check names."""

    kind: Annotated[
        str, one_of("osd", "pg", "pool", "mon", "mgr", "mds", "rgw", "host", "fs", "flag")
    ]
    id: str


class MuteRow(msgspec.Struct):
    """The mute of a health check."""

    until: Time | None
    """null: until it is unmuted"""
    sticky: bool
    """The mute stays when the check clears or gets worse"""
    user: str | None
    """Who muted it; null when that was not done through Calamari"""
    reason: str | None
    since: Time | None


class HealthCheckRow(msgspec.Struct):
    """A health check that is raised or muted."""

    id: str
    """Ceph's code of the check, such as OSD_DOWN"""
    active: bool
    """false: it is muted, but not raised now"""
    severity: str | None
    """HEALTH_WARN or HEALTH_ERR"""
    summary: str
    count: int
    detail: list[str]
    """Ceph's messages, at most 50"""
    objects: list[Affected]
    """The objects that the messages name"""
    muted: bool
    mute: MuteRow | None
    since: Time | None
    """When Calamari first saw it"""
    meaning: str | None
    """What it means"""
    advice: str | None
    """What to do about it"""
    documentation: str
    """URL in Ceph's documentation"""


class ExplanationRow(msgspec.Struct):
    """The explanation of a health check, raised or not."""

    meaning: str
    """What it means"""
    advice: str
    """What to do about it"""
    documentation: str
    """URL in Ceph's documentation"""


class MuteInput(MuteSettings):
    sticky: bool = False
    """Keep the mute when the check clears or gets worse"""


class HealthCheckCreate(MuteInput, kw_only=True):
    id: Annotated[str, matching(CODE)]
    """The code of the check to mute, such as OSD_DOWN"""


class HealthCheckUpdate(MuteInput):
    muted: bool | Unset = UNSET
    """Set this to true to mute the check, or to false to unmute it. It is required"""

    def check(self) -> None:
        if self.muted is UNSET:
            raise InvalidInput.of("muted", "Required during PATCH")


class UnmuteInput(Input):
    """No arguments."""


_HARMLESS = (
    "A mute changes only the health that Ceph reports. Daemons and clients behave as before."
)

RESOURCE = Resource(
    name="health_check",
    scope=Scope.HEALTH,
    help="Raised and muted health checks. POST mutes a check; one that is not raised can only be "
    "muted as sticky.",
    row=HealthCheckRow,
    in_cluster=True,
    id_pattern=CODE,
    written="mute.until mute.sticky mute.reason",
    unmeasured=True,
    details={
        "explanation": Detail(
            "What the health check means, and what to do about it", ExplanationRow
        )
    },
    create=Operation(
        "Mute a health check, even if it is not raised",
        CREATE,
        WITH_KEY,
        HealthCheckCreate,
        harmless=_HARMLESS,
    ),
    update=Operation(
        "Mute or unmute the health check",
        UPDATE,
        WITH_KEY,
        HealthCheckUpdate,
        harmless=_HARMLESS,
    ),
    commands={
        "mute": Operation(
            "Mute the health check",
            UPDATE,
            WITH_KEY,
            MuteInput,
            harmless=_HARMLESS,
        ),
        "unmute": Operation(
            "Unmute the health check",
            UPDATE,
            WITH_KEY,
            UnmuteInput,
            harmless=_HARMLESS,
        ),
    },
)
