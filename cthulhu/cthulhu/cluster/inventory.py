"""ServerInventory: which daemon is on which server, from heartbeats and maps that may disagree."""

from __future__ import annotations

from .heartbeat import ServiceKey
from .placement import Placement
from .server_state import ServerState, Service

MAPPED = ("osd", "mon", "mds")
"""Service types whose daemons are listed in a cluster map."""
KEPT_WHEN_STOPPED = (*MAPPED, "mgr")
"""The others (RGW, clients) get a new name at each start."""


class ServerInventory:
    """Each daemon is on exactly one server. A live agent's heartbeat takes precedence over a map.

    `touched` collects the FQDNs of servers that may have changed.
    """

    def __init__(self) -> None:
        self.servers: dict[str, ServerState] = {}
        self.home: dict[ServiceKey, str] = {}
        self.touched: set[str] = set()
        self._mapped: dict[tuple[str, str], frozenset[str]] = {}

    def add(self, server: ServerState) -> ServerState:
        self.servers[server.fqdn] = server
        for key in server.services:
            self.home[key] = server.fqdn
        self.touched.add(server.fqdn)
        return server

    def remove(self, fqdn: str) -> None:
        for key in self.servers.pop(fqdn).services:
            del self.home[key]
        self.touched.add(fqdn)

    def set_apart(self, server: ServerState) -> None:
        """Free the id of a host without an agent, by adding its cluster's fsid to it."""
        for key in list(server.services):
            fqdn = f"{server.fqdn}.{key.fsid}"
            known = self.servers.get(fqdn)
            self.place(key, known or self.add(ServerState(fqdn, server.hostname, managed=False)))

    def fqdns_by_hostname(self, fsid: str | None = None) -> dict[str, str]:
        """Host name or FQDN to FQDN. Among servers of the same name, prefers the hosts of this
        cluster, then managed ones; hosts of other clusters are excluded."""
        servers = [s for s in self.servers.values() if fsid is None or not s.is_elsewhere(fsid)]
        # Later entries overwrite earlier ones, so the best match comes last.
        ascending = sorted(
            servers,
            key=lambda s: (fsid is None or not s.has_services_of(fsid), not s.managed, s.fqdn),
        )
        names = {server.hostname: server.fqdn for server in reversed(ascending)}
        names.update((server.fqdn, server.fqdn) for server in servers)
        return names

    # Heartbeats

    def claim(self, server: ServerState, running: dict[ServiceKey, Service]) -> None:
        """Exactly these daemons run on this server."""
        for key, service in running.items():
            if self._may_take(server, key):
                self.place(key, server)
                server.services[key] = service
        for key in list(server.services):
            if key not in running:
                if self._is_gone(key):
                    self.drop(key)
                else:
                    last = server.services[key]
                    server.services[key] = Service(
                        False, last.version, deployed_by=last.deployed_by
                    )
        server.claims = frozenset(running)
        self.touched.add(server.fqdn)

    def _may_take(self, server: ServerState, key: ServiceKey) -> bool:
        """A daemon that two hosts report must not flap: it stays with the one that began to report
        it last."""
        home = self.home.get(key)
        if home is None or home == server.fqdn or key not in server.claims:
            return True
        return not self.servers[home].reports_running(key)

    # Maps

    def exist(self, fsid: str, service_type: str, ids: frozenset[str]) -> None:
        """Drop daemons that are not in `ids`, except those that an agent reports as running."""
        self._mapped[fsid, service_type] = ids
        gone = [
            key
            for key in self.home
            if key.id not in ids and key.type == service_type and key.fsid == fsid
        ]
        for key in gone:
            if not self.servers[self.home[key]].reports_running(key):
                self.drop(key)

    def locate(
        self, key: ServiceKey, placement: Placement | None, up: bool, names: dict[str, str]
    ) -> None:
        """Place a daemon according to its map. `names`: host name to FQDN."""
        home = self.home.get(key)
        target = names.get(placement.hostname, placement.hostname) if placement else None
        if home is not None and _stays(key, self.servers[home], target, placement):
            server = self.servers[home]
        elif target is not None and placement is not None:
            known = self.servers.get(target)
            if known is not None and known.is_elsewhere(key.fsid):
                # A host of another cluster has the same name.
                target = f"{placement.hostname}.{key.fsid}"
                known = self.servers.get(target)
            server = known or self.add(ServerState(target, placement.hostname, managed=False))
            self.place(key, server)
            server.services[key] = Service(up)
        else:
            return
        # Without an agent, only the map shows whether the daemon runs.
        if not server.managed and not _agrees(server.services[key], placement, up):
            server.services[key] = Service(up, placement.version if placement else None)
            self.touched.add(server.fqdn)

    def is_located(
        self, key: ServiceKey, placement: Placement | None, up: bool, names: dict[str, str]
    ) -> bool:
        """Whether `locate` would change nothing."""
        home = self.home.get(key)
        if home is None:
            return placement is None
        server = self.servers[home]
        target = names.get(placement.hostname, placement.hostname) if placement else None
        return _stays(key, server, target, placement) and (
            server.managed or _agrees(server.services[key], placement, up)
        )

    def forget_cluster(self, fsid: str) -> None:
        for known in list(self._mapped):
            if known[0] == fsid:
                del self._mapped[known]
        for key in [key for key in self.home if key.fsid == fsid]:
            self.drop(key)

    def _is_gone(self, key: ServiceKey) -> bool:
        """Whether a stopped daemon no longer exists in its cluster."""
        if key.type not in KEPT_WHEN_STOPPED:
            return True
        mapped = self._mapped.get((key.fsid, key.type))
        return mapped is not None and key.id not in mapped

    def place(self, key: ServiceKey, server: ServerState) -> None:
        home = self.home.get(key)
        if home == server.fqdn:
            return
        service = Service(False)
        if home is not None:
            service = self.servers[home].services[key]
            self.drop(key)
        self.home[key] = server.fqdn
        server.services[key] = service
        self.touched.add(server.fqdn)

    def drop(self, key: ServiceKey) -> None:
        """Forget a service, and with it an unmanaged server that has no other."""
        fqdn = self.home.pop(key)
        server = self.servers[fqdn]
        del server.services[key]
        self.touched.add(fqdn)
        if not server.managed and not server.services:
            del self.servers[fqdn]


def _agrees(service: Service, placement: Placement | None, up: bool) -> bool:
    return service.running == up and (placement is None or service.version == placement.version)


def _stays(
    key: ServiceKey, server: ServerState, target: str | None, placement: Placement | None
) -> bool:
    if placement is None or server.fqdn == target or server.reports_running(key):
        return True
    # CRUSH may call a managed host by another name.
    return server.managed and not placement.certain
