"""The default permission check of every view."""

from __future__ import annotations

from typing import TYPE_CHECKING

from rest_framework.permissions import SAFE_METHODS, BasePermission
from rest_framework.request import Request

from calamari_api.scopes import Permission, Scope

from .grants import allows, required_permissions, scopes
from .roles import AnyRole, GrantedRole, Role, role_of_request, role_of_user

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
        return all(allows(role.grants, each, resource) for each in _required(view, method))
    return role.may_read if method in SAFE_METHODS else role.may_write


def _required(view: APIView, method: str) -> tuple[Permission, ...]:
    action = getattr(view, "action_map", {}).get(method.lower(), "")
    command = getattr(view, "kwargs", {}).get("command", "")
    return required_permissions(method, getattr(view, "resource", ""), action, command)


def _refusal(request: Request, view: APIView, method: str) -> str:
    """Names the role and what it lacks."""
    role, scope = role_of_user(request.user), scopes().get(getattr(view, "resource", ""))
    if permits(role, view, method):
        return f"The role {role} may do this, but this token or session is limited"
    if method in getattr(view, "superuser_methods", ()):
        return f"The role {role} may not do this: it needs a superuser"
    needs = f": it needs the grant `{scope}: {', '.join(_required(view, method))}`" if scope else ""
    return f"The role {role} may not do this{needs}"


def may_update(role: AnyRole, *scopes: Scope) -> bool:
    if isinstance(role, GrantedRole):
        return all(Permission.UPDATE in role.grants.get(scope, ()) for scope in scopes)
    return role.may_write


class HasRole(BasePermission):
    def has_permission(self, request: Request, view: APIView) -> bool:
        if not request.user.is_authenticated:
            return False
        if permits(role_of_request(request), view, request.method or ""):
            return True
        self.message = _refusal(request, view, request.method or "")
        return False
