from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, WholeNumber
from cthulhu.resources.health_check import ExplanationRow, HealthCheckRow

CODE = r"[A-Z][A-Z0-9_]{0,63}"
MAX_TTL = 10 * 365 * 86400


class MuteInput(InputSerializer):
    ttl = WholeNumber(
        min_value=1,
        max_value=MAX_TTL,
        required=False,
        allow_null=True,
        help_text="Seconds until the mute expires; null: never",
    )
    sticky = serializers.BooleanField(
        required=False, help_text="Keep the mute when the check clears or gets worse"
    )
    reason = serializers.CharField(required=False, allow_blank=True, max_length=1000)


class HealthCheckUpdate(MuteInput):
    muted = serializers.BooleanField()


class HealthCheckCreate(MuteInput):
    id = serializers.RegexField(rf"\A{CODE}\Z", help_text="Code of the check to mute")


class UnmuteInput(InputSerializer):
    """No arguments."""


FACE = ResourceFace(
    name="health_check",
    scope=Scope.HEALTH,
    help="Raised and muted health checks. POST mutes a check; one that is not raised can only be "
    "muted as sticky.",
    row=HealthCheckRow,
    in_cluster=True,
    id_pattern=CODE,
    create=HealthCheckCreate,
    update=HealthCheckUpdate,
    commands=True,
    details={"explanation": ExplanationRow},
    arguments={"mute": MuteInput, "unmute": UnmuteInput},
)
