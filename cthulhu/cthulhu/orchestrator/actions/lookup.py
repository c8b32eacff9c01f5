"""Hosts and daemons by name, and whether Calamari may act on them."""

from __future__ import annotations

from ...errors import Conflict, NotFound
from ..engine import Engine
from ..reports import DaemonReport
from ..snapshot import ClusterSnapshot, HostState

MANAGE = (
    "The host is not managed. To let Calamari deploy daemons there, set `calamari: manage: true` in"
    " its minion's configuration (the bootstrap script's --manage), and restart salt-minion"
)


class NotManaged(Conflict):
    """The host's own configuration does not let Calamari run daemons there."""

    code, title = "not_managed", "The host is not managed"


class NotAdded(NotManaged):
    """The host has daemons of the cluster, but has not been added to the orchestrator."""


def managed_host(engine: Engine, fsid: str, name: str) -> HostState:
    """Raises NotFound, NotAdded."""
    host = engine.full_snapshot(fsid).hosts.get(name)
    if host is None:
        raise NotFound(f"There is no host called {name}")
    require_managed(host)
    return host


def require_managed(host: HostState) -> None:
    """Raises NotAdded."""
    if not host.managed:
        name = host.name
        raise NotAdded(
            f"{name} is not managed: add it first (`ceph orch host add {name}`, or"
            f" `calamari-ctl host add {name}`)"
        )


def require_online(host: HostState) -> None:
    """Raises Conflict: a command that waited for the host could run at any later time."""
    if not host.online:
        raise Conflict(f"{host.name} does not report, so nothing can be done there now")


def find_daemon(snapshot: ClusterSnapshot, name: str) -> tuple[HostState, DaemonReport]:
    """Raises NotFound."""
    for host, daemon in snapshot.all_daemons():
        if daemon.name == name:
            return host, daemon
    raise NotFound.of("daemon", name)
