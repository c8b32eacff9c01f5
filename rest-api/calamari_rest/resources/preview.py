from __future__ import annotations

from dataclasses import replace
from typing import Any

import msgspec
from django.http.response import HttpResponseBase
from rest_framework.exceptions import ValidationError
from rest_framework.request import Request

from calamari_api.resources.preview import RESOURCE
from calamari_rest.faces import all_endpoints, face_of
from calamari_rest.inputs import InputSerializer
from calamari_rest.metrics.recovery import estimate
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.rpc.client import Reply


class PreviewViewSet(ResourceViewSet):
    """Validates each body as its own endpoint would, and adds the time estimate from the metrics
    store, which cthulhu does not read."""

    def passed(self, request: Request, reply: Reply) -> HttpResponseBase:
        result = reply.decode()
        result["estimate"] = estimate(self.kwargs["fsid"], result["bytes_to_move"])
        return super().passed(request, replace(reply, body=msgspec.json.encode(result)))

    def validated(
        self, request: Request, serializer_class: type[InputSerializer] | None
    ) -> dict[str, Any]:
        found = super().validated(request, serializer_class)
        errors: dict[str, Any] = {}
        for number, change in enumerate(found["changes"]):
            serializer = _serializer_of(change)
            if serializer is None:
                errors[str(number)] = {
                    "method": [f"{change['method']} is not supported on this path"]
                }
                continue
            partial = change["method"] == "PATCH"
            body = serializer(data=change.get("body", {}), partial=partial)
            if body.is_valid():
                change["body"] = dict(body.validated_data)
            else:
                errors[str(number)] = {"body": body.errors}
        if errors:
            raise ValidationError({"changes": errors})
        return found


def _serializer_of(change: dict[str, Any]) -> type[InputSerializer] | None:
    """The serializer of the call's body; None if there is no such call."""
    name, *rest = change["path"].split("/")
    endpoint = next(endpoint for endpoint in all_endpoints() if endpoint.name == name)
    command = rest[1:]
    if not rest:
        return endpoint.create if change["method"] == "POST" else None
    if change["method"] == "PATCH":
        return None if command else endpoint.update
    return endpoint.arguments.get(command[-1], InputSerializer) if command else None


FACE = face_of(RESOURCE, view=PreviewViewSet)
