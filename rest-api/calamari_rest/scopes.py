"""What rights are given for: each resource of the API belongs to at most one scope.

Its ResourceFace names it. A resource without a scope is for the built-in roles alone: no role that
an administrator made reaches it.
"""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum
from typing import Any


class Permission(StrEnum):
    READ = "read"
    CREATE = "create"
    UPDATE = "update"
    DELETE = "delete"


class Scope(StrEnum):
    """In the order in which people are shown them."""

    CLUSTER = "cluster"
    HEALTH = "health"
    LOG = "log"
    METRICS = "metrics"
    TASK = "task"
    HOST = "host"
    KEY = "key"
    """Whose key is accepted reports to us, and is sent commands."""
    OSD = "osd"
    POOL = "pool"
    PG = "pg"
    CRUSH = "crush"
    CONFIG = "config"
    MAP = "map"
    """Cluster maps hold what all other scopes tell, and more."""
    COMMAND = "command"
    """Whoever may type commands may do everything that Ceph can."""
    ORCHESTRATOR = "orchestrator"
    """Which daemons run on which hosts and disks."""


Grants = Mapping[Scope, frozenset[Permission]]


def only_reading(grants: Grants) -> Grants:
    return {scope: permissions & {Permission.READ} for scope, permissions in grants.items()}


def dump_grants(grants: Grants) -> dict[str, Any]:
    """In the order of scopes and rights, without scopes that have none."""
    return {
        scope.value: [permission.value for permission in Permission if permission in grants[scope]]
        for scope in Scope
        if grants.get(scope)
    }
