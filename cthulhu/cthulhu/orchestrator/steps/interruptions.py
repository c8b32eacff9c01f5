"""Daemons that run are interrupted one at a time, each when the cluster can do without it."""

from __future__ import annotations

from collections.abc import Iterator

from ..reports import DaemonReport
from ..snapshot import ClusterSnapshot, HostState, service_of
from .access import why_not_yet
from .step import Finding, Step, Wait

KEY = "interrupt "
"""What the keys of such steps begin with."""


def key_of(daemon: DaemonReport) -> str:
    return KEY + daemon.name


def when_safe(
    snapshot: ClusterSnapshot, host: HostState, daemon: DaemonReport, step: Step
) -> Iterator[Finding]:
    """The step, whose key is `key_of` the daemon, or why it has to wait."""
    name = daemon.name
    others = [each for there, each in snapshot.daemons(service_of(daemon) or "") if there.online]
    if any(key.startswith(KEY) for key in snapshot.doing):
        return
    if why := why_not_yet(host):
        yield Wait(name, why)
    elif host.desired.maintenance:
        yield Wait(name, f"{host.name} is in maintenance")
    elif starting := [each.name for each in others if each.state == "starting" and each != daemon]:
        yield Wait(name, f"{name} waits until {starting[0]} has started")
    elif daemon.state == "running" and _is_asked_about(snapshot, daemon):
        why = snapshot.not_ok_to_stop.get(name, "checking ok-to-stop")
        yield Wait(name, f"{name} may not stop yet: {why}", asks=name) if why else step
    else:
        yield step


def _is_asked_about(snapshot: ClusterSnapshot, daemon: DaemonReport) -> bool:
    """Ceph never lets one of fewer than three monitors stop: there, clients wait for the restart."""
    if daemon.type == "mon":
        return len(snapshot.mons) > 2 or not all(mon.in_quorum for mon in snapshot.mons)
    return daemon.type == "osd"
