"""Adds a cluster's unmanaged hosts to a snapshot."""

from __future__ import annotations

from dataclasses import replace

from ..base.clock import now
from ..cluster.server_state import ServerState
from ..cluster.servers import ServerMonitor
from ..persistence.orchestrator import DesiredHost
from .daemon_types import TYPES
from .reports import DaemonReport, HostReport
from .snapshot import ClusterSnapshot, HostState


def with_unmanaged(snapshot: ClusterSnapshot, servers: ServerMonitor) -> ClusterSnapshot:
    """These hosts are only listed. No step can run on them."""
    unmanaged = {
        server.hostname: _host(server, snapshot.fsid)
        for server in servers.servers(snapshot.fsid)
        if server.hostname not in snapshot.hosts
        # One that was removed still remembers the daemons that it had
        and not (server.manage and snapshot.hosts and not _has_any(server, snapshot))
    }
    return replace(snapshot, hosts={**snapshot.hosts, **unmanaged})


def _has_any(server: ServerState, snapshot: ClusterSnapshot) -> bool:
    """For an offline host, the maps decide."""
    osds = snapshot.osd_map.osd_by_id if snapshot.osd_map else {}
    mons = {mon.name for mon in snapshot.mons}
    return any(
        key.fsid == snapshot.fsid
        and (
            not server.late
            or (key.type == "mon" and key.id in mons)
            or (key.type == "osd" and int(key.id) in osds)
        )
        for key in server.claims
    )


def _host(server: ServerState, fsid: str) -> HostState:
    daemons = tuple(
        DaemonReport(
            *key, state="running" if service.running else "stopped", version=service.version
        )
        for key, service in server.services.items()
        if key.fsid == fsid and key.type in TYPES
    )
    last_seen = server.last_contact or now()
    report = HostReport(
        server.hostname, address=server.fqdn, sent_at=last_seen.timestamp(), daemons=daemons
    )
    desired = DesiredHost(server.hostname, server.fqdn, server.minion_id or "", last_seen, "")
    return HostState(desired, report, server.agent_state not in ("late", "unknown"))
