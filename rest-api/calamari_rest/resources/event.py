from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.fields import SEVERITIES
from calamari_rest.inputs import Parameter
from cthulhu.resources.event import EventRow

FACE = ResourceFace(
    name="event",
    scope=Scope.LOG,
    help="Events, newest first.",
    row=EventRow,
    is_global=True,
    serves_limited=True,
    in_cluster=True,
    paginated=True,
    below={"server": "fqdn"},
    query=(
        Parameter("severity", serializers.ChoiceField(SEVERITIES), "Minimum severity"),
        Parameter("since", serializers.DateTimeField(), "Start time (ISO 8601)"),
        Parameter("until", serializers.DateTimeField(), "End time (ISO 8601, exclusive)"),
    ),
)
