"""Pool deletion and its preconditions."""

from __future__ import annotations

from typing import Any

import msgspec

from calamari_agent.protocol.space import LIST_OBJECTS
from calamari_api.common import Deletion

from ...cluster import agent_commands, confirmation, dependents
from ...cluster.command_output import typed
from ...cluster.osd_map import Pool
from ...cluster.space import read_quota_usage
from ...cluster.view import ClusterView
from ...errors import CalamariError, Conflict, InUse
from ...requests.plan import Command
from .settings import allows

LISTING_TIMEOUT = 15.0
OPTION = "mon_allow_pool_delete"
DISABLED = (
    f"Pool deletion is disabled on this cluster ({OPTION} is false). To allow it: `ceph config set"
    f" mon {OPTION} true`, delete the pool, then `ceph config set mon {OPTION} false`"
)


def deletion_of(pool: Pool) -> Command:
    # `yes_i_really_really_mean_it` is the argument since Nautilus, `sure` the one before;
    # a mon ignores an argument that it does not know.
    arguments = {
        "pool": pool.name,
        "pool2": pool.name,
        "yes_i_really_really_mean_it": True,
        "sure": "--yes-i-really-really-mean-it",
    }
    return ("osd pool delete", arguments)


def check_deletion(view: ClusterView, pool: Pool) -> None:
    """Raises Conflict for `nodelete`, a cache tier, or a cluster that forbids pool deletion."""
    if "nodelete" in pool.flags:
        raise Conflict(f"Pool {pool.name} has the flag nodelete: set nodelete to false first")
    names = {other.id: other.name for other in view.osd_map.pools}
    if pool.tier_of >= 0:
        base = names.get(pool.tier_of, str(pool.tier_of))
        raise Conflict(f"Pool {pool.name} is a cache tier of pool {base}: remove the tier first")
    if pool.tiers:
        tiers = ", ".join(names.get(tier, str(tier)) for tier in pool.tiers)
        raise Conflict(f"Pool {pool.name} has the cache tier {tiers}: remove the tier first")
    if not allows(view, OPTION):
        raise Conflict(DISABLED)


def dependents_of(view: ClusterView, pool: Pool) -> dependents.Found:
    """Return what the deletion would damage. Raises InUse for a pool of a file system, which Ceph
    does not delete."""
    found = dependents.damaged(view, "pool", str(pool.id))
    for system in (each for each in found.dependents if each.kind == "filesystem"):
        other_way = ", or remove the pool from it (ceph fs rm_data_pool)" * (
            system.relation == "data"
        )
        raise InUse(f"Pool {pool.name} is in use by {system.label}: delete that first{other_way}")
    return found


def contents_of(view: ClusterView, pool: Pool, users: dependents.Found) -> tuple[Deletion, str]:
    """Return what the pool holds, and why that is not known, if so. Then it counts as data."""
    try:
        size, objects = _usage(view, pool)
    except CalamariError as error:
        return confirmation.deletion_of(pool.name, None, None, users.names()), error.detail
    return confirmation.deletion_of(pool.name, size, objects, users.names() if objects else []), ""


class _Listing(msgspec.Struct):
    groups: list[tuple[str, str, int, int]]
    """The namespace and the prefix of some objects, their number, and their bytes."""


def _usage(view: ClusterView, pool: Pool) -> tuple[int, int]:
    """Return bytes and objects. The statistics lag by seconds, so only a listing shows none."""
    used = read_quota_usage(view).get(pool.id)
    if used and used.num_objects:
        return used.num_bytes, used.num_objects
    whole: dict[str, Any] = {"first": 0, "slices": 1, "unit": 1, "seconds": 1}
    reply = agent_commands.ask(view, LIST_OBJECTS, LISTING_TIMEOUT, pool_id=pool.id, **whole)
    groups = typed(reply, _Listing).groups
    return sum(size for *_, size in groups), sum(count for *_, count, _ in groups)
