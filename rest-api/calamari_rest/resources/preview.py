from __future__ import annotations

from dataclasses import replace
from typing import Any

import msgspec
from django.http.response import HttpResponseBase
from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.request import Request

from calamari_rest.faces import ResourceFace, Route, Scope, all_endpoints
from calamari_rest.inputs import InputSerializer
from calamari_rest.metrics.recovery import estimate
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.formats import Time
from cthulhu.resources.preview import Preview
from cthulhu.rpc.client import Reply

_COMMAND = r"(?:/command/[a-z_]{1,64})?"
PATH = rf"\A(?:(?:osd|crush_node)/-?[0-9]{{1,10}}{_COMMAND}|pool(?:/[0-9]{{1,10}})?)\Z"
"""The API calls whose data movement can be predicted, or that have warnings."""
MAX_ITEMS = 1000


class Estimate(msgspec.Struct):
    """Estimated duration of the data movement."""

    seconds: int
    bytes_per_second: int
    """Mean rate of the latest recovery"""
    measured_at: Time
    """When that recovery was last observed"""


class PreviewRow(Preview, kw_only=True):
    """The combined impact of the changes."""

    estimate: Estimate | None
    """Duration at the rate of the latest recovery; null if no data moves, or if there was too
    little recent recovery for an estimate"""


class ChangeInput(InputSerializer):
    method = serializers.ChoiceField(("PATCH", "POST"))
    path = serializers.RegexField(
        PATH, help_text="Below the cluster, such as osd/3, osd/3/command/purge or pool"
    )
    body = serializers.JSONField(required=False, help_text="Body of that call")


class PreviewInput(InputSerializer):
    changes = ChangeInput(  # type: ignore[call-arg]
        many=True,
        allow_empty=False,
        max_length=MAX_ITEMS,
        help_text="The API calls to simulate; their impact is computed together",
    )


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


FACE = ResourceFace(
    name="preview",
    scope=Scope.OSD,
    help="Previews the data movement that changes to OSDs and CRUSH buckets would cause. The "
    "changes are given as API calls and simulated on a copy of the OSD map; nothing is changed. "
    "For new or updated pools, `warnings` lists risky settings. Returns 400 for a change that "
    "cannot be simulated, such as a new bucket type.",
    row=PreviewRow,
    in_cluster=True,
    create=PreviewInput,
    urls=(Route("/preview", {"post": "create"}),),
    replies={"create": {"200": PreviewRow}},
    timeout=60,
    view=PreviewViewSet,
)
