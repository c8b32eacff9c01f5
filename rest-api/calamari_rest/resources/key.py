from __future__ import annotations

from typing import Any

import msgspec
from django.http import HttpResponse
from django.http.response import HttpResponseBase
from rest_framework import serializers
from rest_framework.request import Request

from calamari_rest.faces import HOST, ResourceFace, Route, Scope
from calamari_rest.inputs import InputSerializer
from calamari_rest.openapi import EMPTY
from calamari_rest.viewsets import ResourceViewSet
from cthulhu import wire
from cthulhu.resources.key import Doctor, KeyRow
from cthulhu.rpc.client import Reply, RpcError

TARGETS = ("accepted", "rejected")


class KeyUpdate(InputSerializer):
    status = serializers.ChoiceField(TARGETS)
    fingerprint = serializers.CharField(
        max_length=200,
        required=False,
        help_text="Refuse unless the minion key has this fingerprint",
    )

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        if "status" not in attrs:
            raise serializers.ValidationError({"status": ["Required during PATCH"]}, "required")
        return attrs


class KeyViewSet(ResourceViewSet):
    """The original's bulk forms: a list of `{id, status}` to PATCH, of `{id}` to DELETE.

    All or nothing; success is a 204.
    """

    def passed(self, request: Request, reply: Reply) -> HttpResponseBase:
        if self.action in ("bulk_update", "bulk_destroy"):
            summary = msgspec.json.decode(reply.body, type=wire.BulkSummary)
            for result in summary.results:
                if isinstance(result.error, wire.Problem):
                    raise RpcError(result.error)
            return HttpResponse(status=204)
        return super().passed(request, reply)


FACE = ResourceFace(
    name="key",
    scope=Scope.KEY,
    help="Salt minion keys. A host can report once its minion key is accepted.",
    row=KeyRow,
    is_global=True,
    serves_limited=True,
    id_pattern=HOST,
    details={"doctor": Doctor},
    update=KeyUpdate,
    delete=True,
    # Old clients ask for one with a trailing slash.
    more_routes=(
        Route(
            rf"/(?P<id>{HOST})/",
            {"get": "retrieve", "patch": "partial_update", "delete": "destroy"},
        ),
    ),
    replies={it: {"204": EMPTY} for it in ("partial_update", "bulk_update", "bulk_destroy")},
    view=KeyViewSet,
)
