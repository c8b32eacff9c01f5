"""What speaks against deleting a declared cluster."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from ..errors import CalamariError, Conflict, Invalid
from ..orchestrator.steps import birth, deletion
from ..orchestrator.watched import with_watched

if TYPE_CHECKING:
    from ..manager import Manager

CEPHS_OWN = re.compile(r"\.mgr|device_health_metrics|\.rgw\.root|.+\.rgw\.(log|control)")
"""Pools that have objects before anybody has stored one."""


class HoldsData(Conflict):
    code, title = "holds_data", "The cluster may hold data"


def delete(manager: Manager, name: str, confirmation: str | None, user: str) -> None:
    """Of an external cluster only the document goes. Raises Conflict, Invalid, NotFound."""
    follower = manager.declared.get(name)
    world = manager.orchestrator.look(follower.row.fsid)
    if follower.document.cluster.external:
        manager.declared.release(world.fsid)
        return
    if deletion.is_due(world):
        return
    if confirmation not in (None, name):
        raise Invalid(f"To confirm, give the cluster's name: {name}", field="confirm")
    for host in with_watched(world, manager.servers).hosts.values():
        for daemon in host.daemons(world.fsid):
            if not daemon.ours:
                raise Conflict(
                    f"Calamari has not made {daemon.name} on {host.name}, and cannot remove it: `release` forgets the document"
                )
    if confirmation is None and not birth.is_due(world) and (why := _data(manager, world.fsid)):
        raise HoldsData(f"{why}. To destroy it all the same, confirm with the cluster's name")
    world.cluster.note(deletion.DELETING, user)
    manager.orchestrator.save_cluster(world.cluster)


def _data(manager: Manager, fsid: str) -> str:
    try:
        space, status = manager.cluster(fsid).view.ask([("df", {}), ("status", {})])
    except CalamariError as error:
        return f"Whether it holds data is not known ({error.detail})"
    pools = [
        pool["name"]
        for pool in space["pools"]
        if pool["stats"]["objects"] and not CEPHS_OWN.fullmatch(pool["name"])
    ]
    if pools:
        return f"It holds data in {', '.join(pools[:5])}"
    is_counted = status["mgrmap"]["available"] and not status["pgmap"].get("unknown_pgs_ratio")
    return "" if is_counted else "Whether it holds data is not known: no manager has counted them"
