"""The default permission check of every view."""

from __future__ import annotations

from typing import TYPE_CHECKING

from rest_framework.permissions import SAFE_METHODS, BasePermission
from rest_framework.request import Request

from .grants import allows, required_permissions
from .roles import AnyRole, GrantedRole, Role, role_of_request
from .scopes import Permission, Scope

if TYPE_CHECKING:
    # rest_framework.views imports this module, through the settings.
    from rest_framework.views import APIView


def permits(role: AnyRole, view: APIView, method: str) -> bool:
    """`readonly` may use the safe methods, `read/write` and superusers all methods, and a custom
    role those that its grants cover for the view's `resource` (grants.py).

    A view's `superuser_methods` need a superuser.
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


def may_update(role: AnyRole, *scopes: Scope) -> bool:
    if isinstance(role, GrantedRole):
        return all(Permission.UPDATE in role.grants.get(scope, ()) for scope in scopes)
    return role.may_write


class HasRole(BasePermission):
    def has_permission(self, request: Request, view: APIView) -> bool:
        if not request.user.is_authenticated:
            return False
        return permits(role_of_request(request), view, request.method or "")
