"""Grants: the permissions that a custom role has for each scope."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from calamari_api.scopes import Permission, Scope

Grants = Mapping[Scope, frozenset[Permission]]


def only_reading(grants: Grants) -> Grants:
    return {scope: permissions & {Permission.READ} for scope, permissions in grants.items()}


def dump_grants(grants: Grants) -> dict[str, Any]:
    """The stored form: in declaration order, without empty scopes."""
    return {
        scope.value: [permission.value for permission in Permission if permission in grants[scope]]
        for scope in Scope
        if grants.get(scope)
    }
