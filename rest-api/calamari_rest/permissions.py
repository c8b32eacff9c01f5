"""The rule of every endpoint that is not explicitly open: what a role may do there."""

from __future__ import annotations

from typing import TYPE_CHECKING

from rest_framework.permissions import SAFE_METHODS, BasePermission
from rest_framework.request import Request

from .grants import allows, required_permissions
from .roles import AnyRole, GrantedRole, Role, role_of_request

if TYPE_CHECKING:
    # Imported while rest_framework.views is: it reads the settings that name this module.
    from rest_framework.views import APIView


def permits(role: AnyRole, view: APIView, method: str) -> bool:
    """`readonly` may use the safe methods, `read/write` and superusers all of them; a role that an
    administrator made those that its grants cover, by the view's `resource` (scopes.py).

    A view may name `superuser_methods`, which need a superuser.
    """
    if method in getattr(view, "superuser_methods", ()):
        return role is Role.SUPERUSER
    if isinstance(role, GrantedRole):
        resource = getattr(view, "resource", "")
        action = getattr(view, "action_map", {}).get(method.lower(), "")
        command = getattr(view, "kwargs", {}).get("command", "")
        permissions = required_permissions(method, resource, action, command)
        return all(allows(role.grants, permission, resource) for permission in permissions)
    return role.may_read if method in SAFE_METHODS else role.may_write


class HasRole(BasePermission):
    """Whoever is logged in and has a role that permits the call."""

    def has_permission(self, request: Request, view: APIView) -> bool:
        if not request.user.is_authenticated:
            return False
        return permits(role_of_request(request), view, request.method or "")
