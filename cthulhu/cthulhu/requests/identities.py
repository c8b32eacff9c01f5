"""Ceph's commands take names, which can pass to other objects while a request waits. So a plan
records whose they were, and the agent compares that first (`calamari_agent.identities`)."""

from __future__ import annotations

from collections.abc import Callable

import msgspec

from calamari_agent.protocol.checks import IDENTITIES, POOL, SNAPSHOT

from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from .plan import Command, Plan


def with_pools(plan: Plan, view: Callable[[], ClusterView]) -> Plan:
    """The plan with the identities of the pools and pool snapshots that its commands name."""
    commands = [each for each in plan.commands if each[0].startswith(("osd pool ", "osd tier "))]
    if not commands or view().sync_objects.peek(SyncType.OSD_MAP) is None:
        return plan
    names = {given.get(key) for _, given in commands for key in ("pool", "srcpool", "tierpool")}
    new = {given["pool"] for prefix, given in commands if prefix == "osd pool create"}
    snapshots = {given["snap"] for prefix, given in commands if prefix == "osd pool rmsnap"}
    found = list(plan.identities)
    if plan.kind == "pool_create":
        found += [(POOL, name, None) for name in new]
    for pool in view().osd_map.pools:
        if pool.name in names - new:
            found.append((POOL, pool.name, pool.id))
            named = (each for each in pool.pool_snaps if each.name in snapshots)
            found += [(SNAPSHOT, f"{pool.name}@{each.name}", each.id) for each in named]
    return msgspec.structs.replace(plan, identities=found)


def guarded(plan: Plan, attempt: int) -> list[Command]:
    """The commands to publish. A name that was free may have been taken by an earlier attempt."""
    identities = [each for each in plan.identities if each[2] is not None or attempt == 1]
    if not identities:
        return plan.commands
    (prefix, arguments), *rest = plan.commands
    # As text: an older agent passes it on, and a monitor ignores unknown text
    return [(prefix, {**arguments, IDENTITIES: msgspec.json.encode(identities).decode()}), *rest]
