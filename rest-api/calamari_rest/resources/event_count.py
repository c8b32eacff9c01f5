from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.fields import SEVERITIES
from calamari_rest.inputs import Parameter, WholeNumber
from cthulhu.resources.event_count import EventCountRow

FACE = ResourceFace(
    name="event_count",
    scope=Scope.LOG,
    help="Event counts per time slot, for timelines.",
    row=EventCountRow,
    is_global=True,
    serves_limited=True,
    in_cluster=True,
    singleton=True,
    query=(
        Parameter(
            "since",
            serializers.DateTimeField(),
            "Start time (ISO 8601); a day before `until` by default",
        ),
        Parameter(
            "until",
            serializers.DateTimeField(),
            "End time (ISO 8601, exclusive); now by default",
        ),
        Parameter(
            "width",
            WholeNumber(min_value=1, max_value=10**9),
            "Slot width in seconds; a 60th of the range by default. At most 1000 slots",
        ),
        Parameter("severity", serializers.ChoiceField(SEVERITIES), "Minimum severity"),
        Parameter(
            "service_type",
            serializers.CharField(max_length=64),
            "Only events about this daemon type (osd, mon, …); `null`: about no daemon",
        ),
        Parameter(
            "service_id", serializers.CharField(max_length=255), "Only events about this daemon id"
        ),
        Parameter("fqdn", serializers.CharField(max_length=255), "Only events of this host"),
        Parameter(
            "message__contains",
            serializers.CharField(max_length=1000),
            "Only events whose message contains this text (case-insensitive)",
        ),
    ),
)
