"""What keeps one cluster from serving the images of a plan, judged without the other cluster."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from calamari_api.risks import TARGET_NOT_READY, Risk

from ..cluster.client_io import ClientIo
from ..cluster.view import ClusterView
from ..storage.rbd.mirror_sites import Site, is_in_contact
from .plan import RecoveryPlan

NAMED = 3
UNREAD = "unread"
OF_SPACE = "full", "quota"
"""These causes block only writes."""
_SENTENCES = {
    "paused": "The flag pause blocks I/O in {cluster}",
    "inactive": "The pool {pool} of {cluster} has inactive PGs",
    "unfound": "The pool {pool} of {cluster} has unfound objects",
    "full": "The pool {pool} of {cluster} is full",
    "quota": "The pool {pool} of {cluster} has reached its quota",
}


class Obstacle(NamedTuple):
    cause: str
    """The id of a `BlockedIoRow`, or UNREAD."""
    pool: str
    """Empty for UNREAD."""
    sentence: str


class _Io:
    """Kept for each cluster, because peering PGs count as inactive only when that lasts."""

    judged: ClientIo | None = None


def in_maps(plan: RecoveryPlan, view: ClusterView) -> list[Obstacle]:
    """Return what blocks I/O in the plan's pools and their data pools. It needs no query."""
    state = view.state(_Io)
    state.judged = state.judged or ClientIo(view)
    state.judged.update(stale=not is_in_contact(view))
    pools = pools_of(plan, view.fsid)
    return [
        Obstacle(row.id, pool.name, _SENTENCES[row.id].format(pool=pool.name, cluster=view.name))
        for row in state.judged.blocked
        for pool in row.pools
        if pool.name in pools
    ]


def of_site(plan: RecoveryPlan, site: Site) -> list[Obstacle]:
    """Return those in the maps, or else a failed reading: PG states lag, and need a manager."""
    found = in_maps(plan, site.view)
    if not found and site.why_unread and is_in_contact(site.view):
        return [Obstacle(UNREAD, "", site.why_unread)]
    return found


def pools_of(plan: RecoveryPlan, fsid: str) -> set[str]:
    """Return the pools in which this cluster stores the plan's images."""
    return {*plan.pools, *plan.data_pools.get(fsid, ())}


def in_words(obstacles: Sequence[Obstacle]) -> str:
    sentences = dict.fromkeys(obstacle.sentence for obstacle in obstacles)
    return ". ".join([*sentences][:NAMED])


def risks_of_target(plan: RecoveryPlan, target: Site) -> list[Risk]:
    """Return the risk `target_not_ready`, if it applies."""
    found = of_site(plan, target)
    if not found:
        return []
    detail = (
        f"{in_words(found)}. If you accept this, the images may be primary in neither cluster, "
        "so that no client can write until that ends"
    )
    about = [f"{obstacle.cause} {obstacle.pool}".strip() for obstacle in found]
    return [Risk.of(TARGET_NOT_READY, detail, about)]
