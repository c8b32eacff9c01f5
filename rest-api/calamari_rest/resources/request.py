from __future__ import annotations

import msgspec
from django.http.response import HttpResponseBase
from rest_framework import serializers
from rest_framework.request import Request

from calamari_rest.faces import FSID, ResourceFace, Scope
from calamari_rest.inputs import Parameter, WholeNumber
from calamari_rest.permissions import may_update
from calamari_rest.roles import role_of_request
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.resources.request import OutputRow, RequestListedRow, RequestRow
from cthulhu.rpc.client import Reply

STATES = ("submitted", "complete")


class RequestViewSet(ResourceViewSet):
    def passed(self, request: Request, reply: Reply) -> HttpResponseBase:
        """Withholds output that can contain a secret from roles that may not see it."""
        is_output = self.action == "named_view" and reply.status == 200
        row = reply.decode() if is_output else {}
        if scope := row.get("secret_scope"):
            if not may_update(role_of_request(request), Scope.COMMAND, Scope(scope)):
                row |= {"text": "", "offset": row["total"], "next": row["total"], "withheld": True}
            reply = Reply(200, msgspec.json.encode(row), {"Cache-Control": "no-store"})
        return super().passed(request, reply)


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
    view=RequestViewSet,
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
