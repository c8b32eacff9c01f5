"""The Ceph daemons of this host, found by their admin sockets."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from . import admin_socket
from .problems import Problem, problem
from .settings import Settings


@dataclass(frozen=True)
class Monitor:
    """A monitor of this host that answered, and what it said (`mon_status`)."""

    socket: admin_socket.AdminSocket
    status: Mapping[str, Any]
    pid: int | None = None

    @property
    def fsid(self) -> str:
        return str(self.status["monmap"]["fsid"])

    @property
    def in_quorum(self) -> bool:
        return self.status.get("rank") in (self.status.get("quorum") or [])

    @property
    def leads(self) -> bool:
        return self.status.get("state") == "leader"


@dataclass(frozen=True)
class Found:
    """What one look at the admin sockets gave. `services` is as in the `ceph/server` event."""

    services: dict[str, dict[str, Any]]
    monitors: list[Monitor]
    problems: list[Problem]

    def by_fsid(self) -> dict[str, Monitor]:
        """One monitor of each cluster, the one that leads or is in quorum first."""
        ordered = sorted(self.monitors, key=lambda mon: (mon.leads, mon.in_quorum))
        return {mon.fsid: mon for mon in ordered}


def look(settings: Settings) -> Found:
    """Ask every daemon of this host who it is."""
    found = Found({}, [], [])
    for socket in admin_socket.find(settings.run_dir):
        try:
            service, monitor = _describe(socket)
        except admin_socket.AdminSocketError as error:
            found.problems.append(silent(socket, error))
            continue
        name = socket.service
        if name in found.services and found.services[name]["fsid"] != service["fsid"]:
            name = f"{service['fsid']}/{name}"  # two clusters, both called "ceph"
        found.services[name] = service
        if monitor is not None:
            found.monitors.append(monitor)
    return found


def _describe(socket: admin_socket.AdminSocket) -> tuple[dict[str, Any], Monitor | None]:
    version, pid = admin_socket.ask_with_pid(socket.path, "version")
    status: dict[str, Any] | None = None
    monitor: Monitor | None = None
    if socket.type == "mon":
        status = admin_socket.ask(socket.path, "mon_status")
        monitor = Monitor(socket, status or {}, pid)
        fsid = monitor.fsid
    else:
        fsid = admin_socket.ask(socket.path, "config get", var="fsid").get("fsid")
    service = {
        "cluster": socket.cluster,
        "type": socket.type,
        "id": socket.id,
        "fsid": fsid,
        "status": status,
        "version": version.get("version"),
        "pid": pid,
    }
    return service, monitor


def silent(socket: admin_socket.AdminSocket, error: Exception) -> Problem:
    """The problem of a daemon whose socket exists while nobody answers there."""
    return problem(
        "daemon_not_responding",
        f"{socket.type}.{socket.id} left an admin socket but does not answer: {error}",
        f"Start it (systemctl start ceph-{socket.type}@{socket.id}), or remove {socket.path} "
        "when that daemon is gone for good",
    )


def signature(settings: Settings) -> list[tuple[str, int, int]]:
    """What changes when a daemon's socket appears, is made anew or goes. Costs no connection."""
    return [(str(found.path), *found.born) for found in admin_socket.find(settings.run_dir)]


def alive(pid: int | None) -> bool:
    """Whether a process still runs; a zombie has died."""
    if pid is None:
        return True
    try:
        state = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]
    except OSError:
        return False
    return state != "Z"
