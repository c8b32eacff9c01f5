from __future__ import annotations

from typing import Any

from rest_framework.request import Request

from calamari_api.resources.cluster_spec import RESOURCE
from calamari_api.scopes import Permission
from calamari_rest.faces import Scope, face_of
from calamari_rest.inputs import InputSerializer
from calamari_rest.permissions import permits
from calamari_rest.roles import GrantedRole, role_of_request
from calamari_rest.viewsets import ResourceViewSet


class ClusterSpecViewSet(ResourceViewSet):
    def initial(self, request: Request, *args: Any, **kwargs: Any) -> None:
        """A job that plans on pull requests must not need a token that can change the cluster."""
        request.only_plans = kwargs.get("command") == "plan"  # type: ignore[attr-defined]
        super().initial(request, *args, **kwargs)

    def validated(
        self, request: Request, serializer_class: type[InputSerializer] | None
    ) -> dict[str, Any]:
        """Only cthulhu knows what a spec changes, and only this process knows the role."""
        body = super().validated(request, serializer_class)
        role = role_of_request(request)
        if isinstance(role, GrantedRole):
            body["lacking"] = [
                f"{scope}:{permission}"
                for scope in Scope
                for permission in Permission
                if permission not in role.grants.get(scope, ())
            ]
        return body if permits(role, self, "DELETE") else {**body, "may_delete": False}


FACE = face_of(RESOURCE, view=ClusterSpecViewSet)
