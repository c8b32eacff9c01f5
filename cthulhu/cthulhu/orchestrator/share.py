"""The hosts of a caller that is limited to some clusters."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cached_property

from ..cluster.server_state import ServerState
from ..errors import ClusterLimited
from ..persistence.orchestrator import DesiredHost
from .hosts import HostInventory

Host = ServerState | DesiredHost


class Share:
    """For one call. The caller *sees* a host that serves one of its clusters, and *owns* it if the
    host serves no other. A host of no cluster is nobody's."""

    def __init__(self, hosts: HostInventory, clusters: frozenset[str]) -> None:
        self.clusters = clusters
        self._hosts = hosts

    def sees(self, host: Host) -> bool:
        return not self._clusters_of(host).isdisjoint(self.clusters)

    def owns(self, host: Host) -> bool:
        served = self._clusters_of(host)
        return bool(served) and served <= self.clusters

    def owns_name(self, name: str) -> bool:
        """Whether the caller owns the host that was added under this name, or else may add it."""
        added = self._hosts.peek(name)
        return self.may_add(name) if added is None else self.owns(added)

    def may_add(self, name: str) -> bool:
        """Whether the name matches at least one host, and the caller owns every host it matches."""
        meant = [it for it in self.servers if name in (it.hostname, it.fqdn, it.minion_id)]
        # Adding a host takes over the desired state that is stored under its short name
        namesakes = filter(None, (self._hosts.peek(server.hostname) for server in meant))
        return bool(meant) and all(map(self.owns, meant)) and all(map(self.owns, namesakes))

    def require_own(self, hosts: Iterable[Host]) -> None:
        """Raises ClusterLimited. It names the host, which the caller must therefore see."""
        for host in hosts:
            if not self.owns(host):
                raise ClusterLimited(f"{host.fqdn} also serves a cluster that you do not have")

    @cached_property
    def servers(self) -> list[ServerState]:
        """Of all clusters."""
        return self._hosts.servers.servers()

    @cached_property
    def server_of_minion(self) -> dict[str, ServerState]:
        return {server.minion_id: server for server in self.servers if server.minion_id}

    @cached_property
    def _added(self) -> dict[str, DesiredHost]:
        return {host.minion_id: host for host in self._hosts.all()}

    def _clusters_of(self, host: Host) -> set[str]:
        """By maps, heartbeats, desired state and report: forgetting a cluster clears only some."""
        minion_id = host.minion_id or ""
        server = host if isinstance(host, ServerState) else self.server_of_minion.get(minion_id)
        found = {key.fsid for key in (*server.services, *server.claims)} if server else set()
        if added := self._added.get(minion_id):
            found.update(added.clusters)
        if report := self._hosts.report(minion_id):
            found.update(daemon.fsid for daemon in report.daemons)
        return found
