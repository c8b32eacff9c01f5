"""The permissions that each API call needs, derived from the endpoints."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import cache
from typing import Final

from rest_framework.permissions import SAFE_METHODS

from calamari_api.catalogue import declarations
from calamari_api.scopes import Permission, Scope

from .faces import all_endpoints
from .scopes import Grants

VIEW_SCOPES: Final[Mapping[str, Scope]] = {
    "metrics": Scope.METRICS,
    "metrics_board": Scope.METRICS,
    "server_log": Scope.LOG,
}
"""Scopes of the resources that have a view but no ResourceFace."""
FOR_EVERYBODY: Final = frozenset(
    {"audit", "preview_commands", "role", "schema", "stream", "token", "user"}
)
"""Any role may read these, as far as the view allows; no scope grants more."""
DESTRUCTIVE: Final = frozenset(
    """destroy disable_mirroring give_up lost purge remove remove_key remove_subuser resync rollback
    zap""".split()  # noqa: SIM905
)
"""Only for endpoints outside the source tree, which do not declare their operations: commands with
these names need the permission to delete."""


@cache
def scopes() -> Mapping[str, Scope]:
    """The scope of each resource."""
    declared = {
        endpoint.name: endpoint.scope for endpoint in all_endpoints() if endpoint.scope is not None
    }
    return {**declared, **VIEW_SCOPES}


@cache
def all_permissions() -> Grants:
    """For each scope, the permissions that at least one API call needs."""
    found: dict[Scope, set[Permission]] = {scope: set() for scope in Scope}
    found[Scope.METRICS] |= set(Permission)
    found[Scope.LOG].add(Permission.READ)
    for endpoint in all_endpoints():
        if endpoint.scope is not None:
            for method, action, command in endpoint.calls():
                found[endpoint.scope].update(
                    required_permissions(method, endpoint.name, action, command)
                )
    return {scope: frozenset(permissions) for scope, permissions in found.items()}


@cache
def _without_list() -> frozenset[str]:
    return frozenset(endpoint.name for endpoint in all_endpoints() if not endpoint.has_list)


def required_permissions(
    method: str, resource: str, action: str, command: str = ""
) -> tuple[Permission, ...]:
    """`action` is the ViewSet method that handles the call, `command` the one in its URL."""
    if method in SAFE_METHODS or resource == "preview_commands":
        return (Permission.READ,)
    declared = None if action == "apply" and not command else declarations().get(resource)
    if operation := declared and declared.operation(method, command):
        return operation.permissions
    if method == "DELETE" or command in DESTRUCTIVE:
        return (Permission.DELETE,)
    if action == "replace":
        return (Permission.CREATE, Permission.UPDATE)
    # A POST to a resource without a list creates nothing: it acts like a command.
    if method == "POST" and action != "apply" and resource not in _without_list():
        return (Permission.CREATE,)
    return (Permission.UPDATE,)


def allows(grants: Grants, permission: Permission, resource: str) -> bool:
    if resource in FOR_EVERYBODY:
        return permission is Permission.READ
    scope = scopes().get(resource)
    return scope is not None and permission in grants.get(scope, ())


def parse_grants(stored: Mapping[str, Iterable[str]]) -> Grants:
    """Parse the stored form. Scopes and permissions unknown to this version grant nothing."""
    return {
        scope: frozenset(
            permission for permission in all_permissions()[scope] if permission in stored[scope]
        )
        for scope in Scope
        if stored.get(scope)
    }
