from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import FSID, ResourceFace, Scope
from calamari_rest.fields import ALERT_SEVERITIES
from calamari_rest.inputs import FiniteNumber, InputSerializer, WholeNumber
from cthulhu.monitoring.alerts.measures import SCOPES
from cthulhu.resources.alert_rule import AlertRuleRow

CONDITIONS = ("above", "below")


class AlertRuleUpdate(InputSerializer):
    name = serializers.CharField(max_length=100, required=False)
    enabled = serializers.BooleanField(required=False)
    condition = serializers.ChoiceField(CONDITIONS, required=False, help_text="above by default")
    threshold = FiniteNumber(required=False)
    lasting = WholeNumber(
        max_value=7 * 86400,
        required=False,
        help_text="Seconds for which the condition must hold; 300 by default",
    )
    severity = serializers.ChoiceField(
        ALERT_SEVERITIES, required=False, help_text="WARNING by default"
    )
    fsid = serializers.RegexField(rf"^{FSID}\Z", max_length=36, required=False, allow_null=True)


class AlertRuleCreate(AlertRuleUpdate):
    name = serializers.CharField(max_length=100)
    scope = serializers.ChoiceField(SCOPES)
    measure = serializers.CharField(max_length=32)
    threshold = FiniteNumber()


FACE = ResourceFace(
    name="alert_rule",
    scope=Scope.HEALTH,
    help="Thresholds on metrics and quotas. An event is raised when an object stays beyond one "
    "for long enough, and another when it recovers. "
    "Missing values neither raise nor clear an alert.",
    row=AlertRuleRow,
    is_global=True,
    serves_limited=True,
    create=AlertRuleCreate,
    update=AlertRuleUpdate,
    delete=True,
    replies={
        "create": {"201": AlertRuleRow},
        "partial_update": {"200": AlertRuleRow},
    },
)
