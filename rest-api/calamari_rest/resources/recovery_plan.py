from __future__ import annotations

from typing import Any

from rest_framework.exceptions import PermissionDenied
from rest_framework.request import Request

from calamari_api.resources.recovery_plan import RESOURCE
from calamari_rest.faces import Scope, face_of
from calamari_rest.permissions import may_update
from calamari_rest.roles import role_of_request
from calamari_rest.viewsets import ResourceViewSet


class RecoveryPlanViewSet(ResourceViewSet):
    def initial(self, request: Request, *args: Any, **kwargs: Any) -> None:
        """Refuse a set-up to a role that could not create its cephx user and daemons itself."""
        super().initial(request, *args, **kwargs)
        if request.method != "POST":
            return
        role = role_of_request(request)
        if kwargs.get("command") == "set_up" and not may_update(
            role, Scope.CEPHX, Scope.ORCHESTRATOR
        ):
            raise PermissionDenied(
                f"The role {role} may not do this: a set-up also needs the grants `cephx: update` "
                "and `orchestrator: update`"
            )


FACE = face_of(RESOURCE, view=RecoveryPlanViewSet)
