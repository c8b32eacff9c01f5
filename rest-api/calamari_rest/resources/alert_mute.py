from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, WholeNumber
from calamari_rest.slashes import PATH
from cthulhu.resources.alert_mute import AlertMuteRow

ID = rf"[0-9]{{1,10}}(?:\.[a-zA-Z0-9-]{{1,64}}\.{PATH})?"
MAX_TTL = 10 * 365 * 86400


class AlertMuteCreate(InputSerializer):
    id = serializers.RegexField(
        rf"\A{ID}\Z",
        max_length=1100,
        trim_whitespace=False,
        help_text="Id of the alert_rule, or of the alert",
    )
    ttl = WholeNumber(
        min_value=1,
        max_value=MAX_TTL,
        required=False,
        allow_null=True,
        help_text="Seconds until the mute expires; null: never",
    )
    reason = serializers.CharField(required=False, allow_blank=True, max_length=1000)


FACE = ResourceFace(
    name="alert_mute",
    scope=Scope.HEALTH,
    help="Mutes suppress notifications for one alert, active or not, or for all alerts of a rule. "
    "An alert that is still active when its mute ends is notified then.",
    row=AlertMuteRow,
    is_global=True,
    serves_limited=True,
    id_pattern=ID,
    create=AlertMuteCreate,
    delete=True,
    replies={"create": {"201": AlertMuteRow}},
)
