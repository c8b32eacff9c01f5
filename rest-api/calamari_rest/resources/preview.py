"""What changes would do to the data, before they are made."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import msgspec
from django.http.response import HttpResponseBase
from rest_framework import serializers
from rest_framework.exceptions import ValidationError
from rest_framework.request import Request

from calamari_rest.faces import ResourceFace, Route, Scope, all_faces
from calamari_rest.inputs import InputSerializer
from calamari_rest.metrics.recovery import estimate
from calamari_rest.viewsets import ResourceViewSet
from cthulhu.formats import Time
from cthulhu.resources.preview import Preview
from cthulhu.rpc.client import Reply

_COMMAND = r"(?:/command/[a-z_]{1,64})?"
PATH = rf"\A(?:(?:osd|crush_node)/-?[0-9]{{1,10}}{_COMMAND}|pool(?:/[0-9]{{1,10}})?)\Z"
"""Of the calls that move data in a way that can be told, or of which people are warned."""
MAX_ITEMS = 1000


class Estimate(msgspec.Struct):
    """How long the copying takes."""

    seconds: int
    bytes_per_second: int
    """The mean of the latest recovery"""
    measured_at: Time
    """When that recovery was last seen going on"""


class PreviewRow(Preview, kw_only=True):
    """What the changes would do, all of them together."""

    estimate: Estimate | None
    """How long the copying takes at the rate of the latest recovery; null: nothing is to be copied,
    or too little was recovered lately to tell"""


class ChangeInput(InputSerializer):
    method = serializers.ChoiceField(("PATCH", "POST"))
    path = serializers.RegexField(
        PATH, help_text="Below the cluster, such as osd/3, osd/3/command/purge or pool"
    )
    body = serializers.JSONField(required=False, help_text="As that call takes it")


class PreviewInput(InputSerializer):
    changes = ChangeInput(  # type: ignore[call-arg]
        many=True,
        allow_empty=False,
        max_length=MAX_ITEMS,
        help_text="The calls that would make the changes; what they do is told for all together",
    )


class PreviewViewSet(ResourceViewSet):
    """The body of each call is checked as that call would check it. The answer gets what the metrics
    store, which cthulhu does not read, says of the time that it takes."""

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
                errors[str(number)] = {"method": [f"{change['method']} changes nothing there"]}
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
    """Of the call's body; None when there is no such call."""
    name, *rest = change["path"].split("/")
    endpoint = next(endpoint for endpoint in all_faces() if endpoint.name == name)
    command = rest[1:]
    if not rest:
        return endpoint.create if change["method"] == "POST" else None
    if change["method"] == "PATCH":
        return None if command else endpoint.update
    return endpoint.arguments.get(command[-1], InputSerializer) if command else None


FACE = ResourceFace(
    name="preview",
    scope=Scope.OSD,
    help="What changes of OSDs and CRUSH buckets would do to the data, before they are made: they are "
    "given as the calls that make them, and tried on a copy of the OSD map. Nothing is changed. Of pools "
    "that are created or changed it tells what operators regret later (`warnings`). "
    "400 when a change is of a kind that cannot be told beforehand, such as another type of a bucket.",
    row=PreviewRow,
    in_cluster=True,
    create=PreviewInput,
    urls=(Route("/preview", {"post": "create"}),),
    replies={"create": {"200": PreviewRow}},
    timeout=60,
    view=PreviewViewSet,
)
