"""The agent's sync objects for a simulated cluster, and their versions."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from calamari_agent import maps as agent_maps
from calamari_agent.protocol.maps import SyncObject, compact, digest
from calamari_sim import maps
from calamari_sim.cluster import SimulatedCluster

_DIGESTED: dict[str, Callable[[SimulatedCluster], Any]] = {
    "pg_summary": lambda cluster: agent_maps.summarize_pgs(maps.pg_rows(cluster)),
    "health": maps.health,
    "config": maps.config,
}
_COUNTED: dict[str, Callable[[SimulatedCluster], Any]] = {
    "osd_map": maps.osd_map,
    "mds_map": lambda _: {"epoch": 1, "filesystems": [], "standbys": []},
    "mon_map": maps.mon_map,
    "mon_status": lambda cluster: maps.mon_status(
        cluster, cluster.leader or next(iter(cluster.mons.values()))
    ),
    "quorum_status": maps.quorum_status,
}


class Objects:
    """Built once per change of the cluster."""

    def __init__(self, cluster: SimulatedCluster) -> None:
        self._cluster = cluster
        self._cache: dict[str, Any] = {}
        self._versions: dict[str, Any] = {}
        self._seen = -1

    def versions(self) -> dict[str, Any]:
        """By sync type."""
        self._refresh()
        return dict(self._versions)

    def get(self, sync_type: str) -> Any:
        """The agent's SyncObject. Raises KeyError for a type that does not exist."""
        self._refresh()
        version = self._versions[sync_type]
        cached = self._cache.get(sync_type)
        if cached is None or cached.version != version:
            data = _COUNTED[sync_type](self._cluster)
            cached = SyncObject(sync_type, version, compact(data))
            self._cache[sync_type] = cached
        return cached

    def _refresh(self) -> None:
        if self._seen == self._cluster.changed:
            return
        self._seen = self._cluster.changed
        self._versions = agent_maps.versions_of(maps.status(self._cluster))
        for name, make in _DIGESTED.items():
            data = make(self._cluster)
            version = digest(data)
            self._cache[name] = SyncObject(name, version, compact(data))
            self._versions[name] = version
