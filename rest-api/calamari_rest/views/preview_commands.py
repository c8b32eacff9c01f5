"""The commands that calls would run, before they are made."""

from __future__ import annotations

import json
from copy import copy
from typing import Any
from urllib.parse import unquote

from django.urls import Resolver404, resolve
from drf_spectacular.utils import extend_schema
from rest_framework import serializers
from rest_framework.exceptions import PermissionDenied, ValidationError
from rest_framework.renderers import JSONRenderer
from rest_framework.request import Request
from rest_framework.response import Response

from calamari_rest.base import CalamariView
from calamari_rest.fields import Strings
from calamari_rest.inputs import InputSerializer, read_body
from calamari_rest.openapi import tagged
from calamari_rest.permissions import permits
from calamari_rest.roles import role_of_request
from calamari_rest.viewsets import ResourceViewSet

MAX_ITEMS = 1000


class CallInput(InputSerializer):
    method = serializers.ChoiceField(("POST", "PATCH", "PUT", "DELETE"))
    path = serializers.CharField(
        max_length=1000, help_text="Below /api/v2/, such as cluster/<fsid>/pool/3"
    )
    body = serializers.JSONField(required=False, help_text="As that call takes it")


class CallsInput(InputSerializer):
    changes = CallInput(  # type: ignore[call-arg]
        many=True, allow_empty=False, max_length=MAX_ITEMS, help_text="The calls, in their order"
    )


class CommandsToldSerializer(serializers.Serializer[Any]):
    commands = Strings(
        help_text="For a shell on a host of the cluster; secrets are hidden. Empty: nothing would change"
    )


class PreviewCommandsView(CalamariView):
    """Each call is checked, and allowed, as it would be by itself; nothing is changed."""

    resource = "preview_commands"
    schema = tagged("preview")

    @extend_schema(
        request=CallsInput,
        responses=CommandsToldSerializer,
        summary="The commands that calls would run",
    )
    def post(self, request: Request) -> Response:
        commands: list[str] = []
        for number, call in enumerate(read_body(request, CallsInput)["changes"]):
            try:
                commands += _commands_of(request, call)
            except ValidationError as error:
                raise ValidationError({"changes": {str(number): error.detail}}) from error
        return Response({"commands": commands})


def _commands_of(request: Request, call: dict[str, Any]) -> list[str]:
    """Raises ValidationError for what is no call, PermissionDenied, and what the call itself raises."""
    try:
        found = resolve(f"/api/v2/{unquote(call['path'])}")
    except Resolver404:
        raise ValidationError({"path": ["There is no such address"]}) from None
    route: Any = found.func  # as_view gives it the class, its methods and their arguments
    kind = getattr(route, "cls", None)
    if kind is None or not issubclass(kind, ResourceViewSet):
        raise ValidationError({"path": ["No command does the same"]})
    action = route.actions.get(call["method"].lower(), "")
    if not action or action.startswith("bulk_"):
        raise ValidationError({"method": [f"{call['method']} is not possible on one object there"]})
    view = kind(**route.initkwargs)
    view.request, view.kwargs = request, found.kwargs
    view.action, view.action_map = action, route.actions
    if not permits(role_of_request(request), view, call["method"]):
        raise PermissionDenied
    reply = getattr(view, action)(_DryRun(request, call), **found.kwargs)
    commands: list[str] = json.loads(reply.content)["commands"]
    return commands


class _DryRun(Request):
    """A call as its view would get it; `dry_run` goes along to cthulhu, which then changes nothing."""

    dry_run = True

    def __init__(self, request: Request, call: dict[str, Any]) -> None:
        made = copy(request._request)
        made.method = call["method"]
        super().__init__(made)
        self.user, self.auth = request.user, request.auth
        self._full_data = call.get("body", {})
        self.accepted_renderer = JSONRenderer()
