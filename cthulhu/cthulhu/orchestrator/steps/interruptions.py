"""Interrupts running daemons one at a time, each when it is ok to stop."""

from __future__ import annotations

from collections.abc import Iterator

from ..reports import DaemonReport
from ..snapshot import ClusterSnapshot, HostState, service_of
from .access import why_unavailable
from .step import Finding, Step, Wait

KEY = "interrupt "


def key_of(daemon: DaemonReport) -> str:
    return KEY + daemon.name


def when_safe(
    snapshot: ClusterSnapshot, host: HostState, daemon: DaemonReport, step: Step
) -> Iterator[Finding]:
    """The step, whose key is `key_of` the daemon, or why it has to wait."""
    name = daemon.name
    others = [each for there, each in snapshot.daemons(service_of(daemon) or "") if there.online]
    if snapshot.has_step(KEY):
        return
    if why := why_unavailable(host):
        yield Wait(name, why)
    elif host.desired.maintenance:
        yield Wait(name, f"{host.name} is in maintenance")
    elif starting := [each.name for each in others if each.state == "starting" and each != daemon]:
        yield Wait(name, f"{name} waits until {starting[0]} has started")
    elif daemon.state == "running" and _needs_ok_to_stop(snapshot, daemon):
        why = snapshot.not_ok_to_stop.get(name, "checking ok-to-stop")
        yield Wait(name, f"{name} may not stop yet: {why}", asks=name) if why else step
    else:
        yield step


def _needs_ok_to_stop(snapshot: ClusterSnapshot, daemon: DaemonReport) -> bool:
    """With fewer than three monitors `ok-to-stop` always refuses, so it is not checked."""
    if daemon.type == "mon":
        return len(snapshot.mons) > 2 or not all(mon.in_quorum for mon in snapshot.mons)
    return daemon.type == "osd"
