"""Dry run of API calls: the commands that they would run."""

from __future__ import annotations

import json
from copy import copy
from typing import Any

from django.urls import Resolver404, resolve
from drf_spectacular.utils import extend_schema
from rest_framework import serializers
from rest_framework.exceptions import PermissionDenied, ValidationError
from rest_framework.renderers import JSONRenderer
from rest_framework.request import Request
from rest_framework.response import Response

from calamari_rest.base import CalamariView
from calamari_rest.cluster_gate import admit
from calamari_rest.cluster_names import resolve_path
from calamari_rest.fields import Strings
from calamari_rest.inputs import InputSerializer, read_body
from calamari_rest.openapi import tagged
from calamari_rest.permissions import permits
from calamari_rest.roles import role_of_request
from calamari_rest.slashes import decoded, with_slashes
from calamari_rest.viewsets import ResourceViewSet

MAX_ITEMS = 1000


class CallInput(InputSerializer):
    method = serializers.ChoiceField(("POST", "PATCH", "PUT", "DELETE"))
    path = serializers.CharField(
        max_length=1000,
        trim_whitespace=False,
        help_text="Below /api/v2/, such as cluster/<fsid>/pool/3",
    )
    body = serializers.JSONField(required=False, help_text="Body of that call")


class CallsInput(InputSerializer):
    changes = CallInput(  # type: ignore[call-arg]
        many=True, allow_empty=False, max_length=MAX_ITEMS, help_text="The API calls, in order"
    )


class CallWarningSerializer(serializers.Serializer[Any]):
    field = serializers.CharField(help_text="The field of the call that causes it")
    message = serializers.CharField(help_text="A sentence in English")


class CommandsToldSerializer(serializers.Serializer[Any]):
    commands = Strings(
        help_text="Shell commands for a cluster host, with secrets redacted. Empty if nothing "
        "would change"
    )
    warnings = CallWarningSerializer(
        many=True, required=False, help_text="Remarks about values that do no harm. Absent if none"
    )


class PreviewCommandsView(CalamariView):
    """Dry run: each API call is validated and authorized as usual, but nothing is changed."""

    resource = "preview_commands"
    serves_limited = True
    schema = tagged("preview")

    @extend_schema(
        request=CallsInput,
        responses=CommandsToldSerializer,
        summary="Preview the commands of API calls",
    )
    def post(self, request: Request) -> Response:
        told: dict[str, list[Any]] = {"commands": []}
        for number, call in enumerate(read_body(request, CallsInput)["changes"]):
            try:
                one = _dry_run(request, call)
            except ValidationError as error:
                raise ValidationError({"changes": {str(number): error.detail}}) from error
            for name in filter(one.get, one):
                told.setdefault(name, []).extend(one[name])
        return Response(told)


def _dry_run(request: Request, call: dict[str, Any]) -> dict[str, list[Any]]:
    """Raises ValidationError for an invalid call, PermissionDenied, or the call's own errors."""
    try:
        found = resolve(f"/api/v2/{decoded(call['path'])}")
    except Resolver404:
        raise ValidationError({"path": ["There is no such API path"]}) from None
    route: Any = found.func  # as_view gives it the class, its methods and their arguments
    kind = getattr(route, "cls", None)
    if kind is None or not issubclass(kind, ResourceViewSet):
        raise ValidationError({"path": ["This call has no equivalent command"]})
    action = route.actions.get(call["method"].lower(), "")
    if not action or action.startswith("bulk_"):
        raise ValidationError(
            {"method": [f"{call['method']} is not supported for a single object here"]}
        )
    view = kind(**route.initkwargs)
    view.request, view.kwargs = request, with_slashes(found.kwargs)
    view.action, view.action_map = action, route.actions
    if not permits(role_of_request(request), view, call["method"]):
        raise PermissionDenied
    resolve_path(request, view)
    admit(request, view)
    reply = getattr(view, action)(_DryRun(request, call), **view.kwargs)
    told: dict[str, list[Any]] = json.loads(reply.content)
    return told


class _DryRun(Request):
    """The request of one call. `dry_run` is passed to cthulhu, which then changes nothing."""

    dry_run = True

    def __init__(self, request: Request, call: dict[str, Any]) -> None:
        made = copy(request._request)
        made.method = call["method"]
        super().__init__(made)
        self.user, self.auth = request.user, request.auth
        self._full_data = call.get("body", {})
        self.accepted_renderer = JSONRenderer()
