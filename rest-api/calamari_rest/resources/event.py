"""Events: what happened, newest first."""

from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.fields import SEVERITIES
from calamari_rest.inputs import Parameter
from cthulhu.resources.event import EventRow

FACE = ResourceFace(
    name="event",
    scope=Scope.LOG,
    help="What happened, newest first.",
    row=EventRow,
    is_global=True,
    in_cluster=True,
    paginated=True,
    below={"server": "fqdn"},
    query=(
        Parameter(
            "severity", serializers.ChoiceField(SEVERITIES), "Events of this severity or worse"
        ),
        Parameter("since", serializers.DateTimeField(), "Not before this time (ISO 8601)"),
        Parameter("until", serializers.DateTimeField(), "Before this time (ISO 8601)"),
    ),
)
