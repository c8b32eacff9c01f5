from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import FSID, ResourceFace, Scope
from calamari_rest.inputs import Parameter, WholeNumber
from cthulhu.resources.request import OutputRow, RequestListedRow, RequestRow

STATES = ("submitted", "complete")


FACE = ResourceFace(
    name="request",
    scope=Scope.TASK,
    help="Requests (asynchronous operations), newest first.",
    row=RequestRow,
    listed=RequestListedRow,
    is_global=True,
    serves_limited=True,
    in_cluster=True,
    id_pattern=FSID,
    paginated=True,
    posts=("cancel",),
    details={"output": OutputRow},
    detail_query={
        "output": (
            Parameter(
                "offset",
                WholeNumber(max_value=10**15 - 1),
                "Return the output from this byte offset",
            ),
        )
    },
    query=(
        Parameter("state", serializers.ChoiceField(STATES), "Only requests in this state"),
        Parameter(
            "since", serializers.DateTimeField(), "Submitted at or after this time (ISO 8601)"
        ),
        Parameter("until", serializers.DateTimeField(), "Submitted before this time (ISO 8601)"),
    ),
)
