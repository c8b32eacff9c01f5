"""Who may make a call, as the views themselves say, and what can be granted."""

from __future__ import annotations

from collections.abc import Mapping

from rest_framework.permissions import AllowAny

from calamari_rest.grants import all_permissions, scopes
from calamari_rest.scopes import dump_grants
from tools.api_reference.routes import routes
from tools.api_reference.schema import PREFIX

READING = ("GET", "HEAD", "OPTIONS")
OWN_RULES: Mapping[tuple[str, str], str] = {
    ("POST", "auth/token"): "no login",
    ("DELETE", "auth/token/{id}"): "any: one's own",
    ("PUT", "user/{id}"): "any: oneself",
    ("PATCH", "user/{id}"): "any: oneself",
}
"""Views whose permission depends on the object; tests/access/test_role_matrix.py proves them."""


def roles() -> dict[tuple[str, str], str]:
    """Method and path below /api/v2/ to `no login`, `any`, `write` or `superuser`."""
    found: dict[tuple[str, str], str] = {}
    for route in routes():
        path = route.template.removeprefix(PREFIX)
        for method in route.methods:
            if AllowAny in route.view.permission_classes:
                role = "no login"
            elif method in getattr(route.view, "superuser_methods", ()):
                role = "superuser"
            else:
                role = "any" if method in READING else "write"
            found[method, path] = role
            if path.endswith("/{command}"):
                commands = route.view.endpoint.declaration.commands
                found |= {(method, path.replace("{command}", name)): role for name in commands}
    return {**found, **OWN_RULES}


def scope_table() -> dict[str, tuple[list[str], list[str]]]:
    """Scope to its permissions and resources."""
    return {
        scope: (permissions, sorted(name for name, own in scopes().items() if own == scope))
        for scope, permissions in dump_grants(all_permissions()).items()
    }
