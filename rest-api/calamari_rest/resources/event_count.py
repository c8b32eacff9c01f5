"""How many events there were, over time."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.fields import SEVERITIES
from calamari_rest.inputs import Parameter, WholeNumber
from cthulhu.resources.event_count import EventCountRow

FACE = ResourceFace(
    name="event_count",
    scope=Scope.LOG,
    help="How many events there were, over time: what a timeline draws.",
    row=EventCountRow,
    is_global=True,
    in_cluster=True,
    singleton=True,
    query=(
        Parameter(
            "since",
            serializers.DateTimeField(),
            "Not before this time (ISO 8601); a day before `until`, unless given",
        ),
        Parameter(
            "until",
            serializers.DateTimeField(),
            "Before this time (ISO 8601); now, unless given",
        ),
        Parameter(
            "width",
            WholeNumber(min_value=1, max_value=10**9),
            "Seconds of each slot; a 60th of the range, unless given. At most 1000 slots",
        ),
        Parameter(
            "severity", serializers.ChoiceField(SEVERITIES), "Events of this severity or worse"
        ),
        Parameter(
            "service_type",
            serializers.CharField(max_length=64),
            "Only those about this kind of daemon: osd, mon, …; `null`: about none",
        ),
        Parameter("service_id", serializers.CharField(max_length=255), "Only those about this one"),
        Parameter("fqdn", serializers.CharField(max_length=255), "Only those of this host"),
        Parameter(
            "message__contains",
            serializers.CharField(max_length=1000),
            "Only those with this text in their message (in any case)",
        ),
    ),
)
