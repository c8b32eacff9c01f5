"""The reply to OPTIONS: the fields of each method that the user may call."""

from __future__ import annotations

from typing import Any

from rest_framework.metadata import SimpleMetadata
from rest_framework.permissions import SAFE_METHODS
from rest_framework.request import Request
from rest_framework.views import APIView

from .permissions import permits
from .roles import GrantedRole, role_of_request


class EndpointMetadata(SimpleMetadata):
    def determine_actions(self, request: Request, view: APIView) -> dict[str, Any]:
        actions: dict[str, Any] = {}
        inputs = getattr(view, "input_serializers", None)
        role = role_of_request(request)
        if inputs is None:
            return actions
        for method, serializer in inputs().items():
            if method in SAFE_METHODS or method not in view.allowed_methods:
                continue
            may = permits(role, view, method) if isinstance(role, GrantedRole) else role.may_write
            if may:
                actions[method] = self.get_serializer_info(serializer(context={"request": request}))
        return actions

    def determine_metadata(self, request: Request, view: APIView) -> dict[str, Any]:
        metadata = dict(super().determine_metadata(request, view))
        actions = self.determine_actions(request, view)
        if actions:
            metadata["actions"] = actions
        return metadata
