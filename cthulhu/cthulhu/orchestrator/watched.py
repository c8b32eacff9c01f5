"""Hosts of a cluster on which Calamari runs nothing, in the form of those on which it does."""

from __future__ import annotations

from dataclasses import replace

from ..clock import now
from ..cluster.server_state import ServerState
from ..cluster.servers import ServerMonitor
from ..persistence.orchestrator import WantedHost
from .daemon_types import TYPES
from .reports import DaemonReport, HostReport
from .world import HostNow, World


def with_watched(world: World, servers: ServerMonitor) -> World:
    """For lists: nothing can be done on these hosts."""
    watched = {
        server.hostname: _host(server, world.fsid)
        for server in servers.servers(world.fsid)
        if server.hostname not in world.hosts
        # One that was removed still remembers the daemons that it had
        and not (server.manage and world.hosts and not _has_any(server, world))
    }
    return replace(world, hosts={**world.hosts, **watched})


def _has_any(server: ServerState, world: World) -> bool:
    """Of a silent one the maps tell."""
    osds = world.osd_map.osd_by_id if world.osd_map else {}
    mons = {mon.name for mon in world.mons}
    return any(
        key.fsid == world.fsid
        and (
            not server.late
            or (key.type == "mon" and key.id in mons)
            or (key.type == "osd" and int(key.id) in osds)
        )
        for key in server.claims
    )


def _host(server: ServerState, fsid: str) -> HostNow:
    daemons = tuple(
        DaemonReport(
            *key, state="running" if service.running else "stopped", version=service.version
        )
        for key, service in server.services.items()
        if key.fsid == fsid and key.type in TYPES
    )
    heard = server.last_contact or now()
    report = HostReport(
        server.hostname, address=server.fqdn, sent_at=heard.timestamp(), daemons=daemons
    )
    wanted = WantedHost(server.hostname, server.fqdn, server.minion_id or "", heard, "")
    return HostNow(wanted, report, server.agent_state not in ("late", "unknown"))
