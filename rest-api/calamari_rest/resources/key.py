from __future__ import annotations

import msgspec
from django.http import HttpResponse
from django.http.response import HttpResponseBase
from rest_framework.request import Request

from calamari_api.resources.key import RESOURCE
from calamari_rest.faces import HOST, Route, face_of
from calamari_rest.viewsets import ResourceViewSet
from cthulhu import wire
from cthulhu.rpc.client import Reply, RpcError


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


FACE = face_of(
    RESOURCE,
    # Old clients ask for one with a trailing slash.
    more_routes=(
        Route(
            rf"/(?P<id>{HOST})/",
            {"get": "retrieve", "patch": "partial_update", "delete": "destroy"},
        ),
    ),
    replies={it: {"204": None} for it in ("bulk_update", "bulk_destroy")},
    view=KeyViewSet,
)
