from __future__ import annotations

from dataclasses import replace

import msgspec
from django.http.response import HttpResponseBase
from rest_framework.request import Request

from calamari_api.resources.preview import RESOURCE
from calamari_rest.faces import face_of
from calamari_rest.metrics.recovery import estimate
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.rpc.client import Reply


class PreviewViewSet(ResourceViewSet):
    """Adds the time estimate from the metrics store, which cthulhu does not read."""

    def passed(self, request: Request, reply: Reply) -> HttpResponseBase:
        result = reply.decode()
        result["estimate"] = estimate(self.kwargs["fsid"], result["bytes_to_move"])
        return super().passed(request, replace(reply, body=msgspec.json.encode(result)))


FACE = face_of(RESOURCE, view=PreviewViewSet)
