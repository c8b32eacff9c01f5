"""DaemonHosts: the host of each daemon, by the shortest name that no other host of the cluster has."""

from __future__ import annotations

from collections import defaultdict
from functools import cached_property

from ..base.host_names import is_same_host
from .server_state import ServerState
from .view import ClusterView


class DaemonHosts:
    """It describes one moment, and reads only what it is asked for."""

    def __init__(self, view: ClusterView) -> None:
        self._view = view

    @cached_property
    def servers(self) -> list[ServerState]:
        return self._view.servers.servers(self._view.fsid)

    def host_of(self, daemon: str) -> str:
        """Return the host of a daemon such as `osd.3`; empty if it is not known."""
        kind, _, name = daemon.partition(".")
        servers = self._view.servers
        fqdn = servers.fqdn_of_service(self._view.fsid, kind, name)
        server = servers.get(fqdn) if fqdn else None
        # Without an agent, the server of an OSD may only be its CRUSH bucket
        if kind == "osd" and name.isdigit() and not (server and server.managed):
            return self.shortened(self._view.osd_map.hostname_by_osd.get(int(name), ""))
        return self.shortened(server.own_name) if server else ""

    def shortened(self, host: str) -> str:
        short_name = host.partition(".")[0].lower()
        return host.lower() if short_name in self._shared_short_names else short_name

    def daemons(self, kind: str, host: str = "") -> list[str]:
        """Return the known daemons of a type other than `osd`, on one host or on all."""
        return [
            f"{key.type}.{key.id}"
            for server in self.servers
            if not host or is_same_host(server.own_name, host)
            for key in server.services
            if key.fsid == self._view.fsid and key.type == kind
        ]

    def osds_on(self, host: str) -> list[int]:
        short_name = host.partition(".")[0]
        osds = self._view.osd_map.osds_on(short_name)
        return [osd for osd in osds if self.host_of(f"osd.{osd}") == host]

    @cached_property
    def _shared_short_names(self) -> set[str]:
        names = {server.own_name.lower() for server in self.servers}
        names |= {name.lower() for name in self._view.osd_map.reported_hostnames}
        domains = defaultdict[str, set[str]](set)
        for name in names:
            short_name, _, domain = name.partition(".")
            if domain:
                domains[short_name].add(domain)
        return {short_name for short_name, found in domains.items() if len(found) > 1}
