"""Monitors: the mon map, with the quorum according to their newest reports."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from calamari_api.resources.mon import MonRow
from cthulhu.cluster.agent_commands import tell
from cthulhu.cluster.maps import MonMap
from cthulhu.cluster.quorum import Quorum, quorum_of
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import NotFound
from cthulhu.resource import ClusterResource, Query


class MonResource(ClusterResource):
    """Without a mon map the answer is 404, as in the original."""

    id_field = "name"
    maps = (SyncType.MON_MAP, SyncType.MON_STATUS, SyncType.QUORUM_STATUS)
    follows_servers = True

    def rows(self, view: ClusterView) -> Sequence[MonRow]:
        mon_map = _mon_map(view)
        quorum = _quorum(view, mon_map)
        return [
            MonRow(
                name=mon.name,
                rank=mon.rank,
                in_quorum=mon.name in quorum.members,
                leader=mon.name == quorum.leader,
                server=view.servers.fqdn_of_service(view.fsid, "mon", mon.name),
                addr=mon.public_addr or mon.addr,
            )
            for mon in sorted(mon_map.mons, key=lambda mon: mon.rank)
        ]

    def detail(self, view: ClusterView, identifier: str, name: str, query: Query) -> Any:
        """`status`: the monitor's raw mon_status, or None if unknown."""
        if name != "status" or all(mon.name != identifier for mon in _mon_map(view).mons):
            return super().detail(view, identifier, name, query)
        host = view.servers.fqdn_of_service(view.fsid, "mon", identifier)
        if view.connection and not view.servers.minion_of(host or ""):
            what = f"Reading the status of mon.{identifier}"
            return tell(view, what, host, ["mon", identifier], [("mon_status", {})])[0]
        return view.servers.raw_mon_status(view.fsid, identifier)


def _mon_map(view: ClusterView) -> MonMap:
    held = view.sync_objects.peek(SyncType.MON_MAP)
    if held is None:
        raise NotFound("The monitors of this cluster are not known yet")
    mon_map: MonMap = held.data
    return mon_map


def _quorum(view: ClusterView, mon_map: MonMap) -> Quorum:
    status = view.sync_objects.peek(SyncType.MON_STATUS)
    election = view.sync_objects.peek(SyncType.QUORUM_STATUS)
    return quorum_of(
        mon_map,
        status.data if status else None,
        view.servers.mon_statuses(view.fsid),
        election.data.get("quorum_leader_name") if election else None,
    )


RESOURCE = MonResource()
