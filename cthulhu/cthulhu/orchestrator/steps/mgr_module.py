"""Installs this server's version of the mgr module on each manager's host, and enables it.

If an operator disables it with `ceph`, it stays disabled until the next install or upgrade.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ..snapshot import ClusterSnapshot, HostState
from .access import why_unavailable
from .step import Finding, Step, Wait, on_host

ABOUT = "mgr module"
"""Also the annotation that records what was enabled."""


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    desired = snapshot.cluster.mgr_module
    if desired is None or desired["state"] == "by_hand" or snapshot.has_step(ABOUT):
        return
    if desired["state"] == "leaving":
        yield from _leave(snapshot, desired["former_backend"])
    else:
        yield from _install(snapshot)


def is_on(snapshot: ClusterSnapshot) -> bool:
    return snapshot.cluster.annotations.get(ABOUT) == snapshot.module.code + snapshot.module.link


def is_gone(snapshot: ClusterSnapshot) -> bool:
    there = any(_code(snapshot, host) for host in snapshot.hosts.values())
    return snapshot.cluster.annotations.get(ABOUT) == "" and not there


def lacks(snapshot: ClusterSnapshot, host: HostState) -> bool:
    desired = snapshot.cluster.mgr_module
    return (
        bool(desired and desired["state"] == "installed")
        and _code(snapshot, host) != snapshot.module.code
    )


def put(snapshot: ClusterSnapshot, host: HostState) -> Step:
    return _do(snapshot, host, "put", f"Installing the mgr module on {host.name}", "code")


def _install(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    lacking = [host for host, _ in snapshot.daemons("mgr") if lacks(snapshot, host)]
    for host in lacking:
        if why := why_unavailable(host):
            yield Wait(ABOUT, why)
        elif host.has_access(snapshot.fsid):
            yield put(snapshot, host)
    if lacking or is_on(snapshot):
        return
    if not snapshot.module.link:
        yield Wait(ABOUT, snapshot.module.why)
    elif worker := _worker(snapshot):
        step = _do(snapshot, worker, "enable", "Making Calamari the backend of ceph orch", "link")
        yield step.annotating(ABOUT, snapshot.module.code + snapshot.module.link)


def _leave(snapshot: ClusterSnapshot, backend: str) -> Iterator[Finding]:
    if snapshot.cluster.annotations.get(ABOUT) != "":
        if worker := _worker(snapshot):
            step = _do(snapshot, worker, "disable", "Disabling the mgr module", backend=backend)
            yield step.annotating(ABOUT, "")
        else:
            yield Wait(ABOUT, "No managed host of this cluster reports")
        return
    for host in snapshot.hosts.values():
        if _code(snapshot, host):
            step = _do(snapshot, host, "remove", f"Removing the mgr module from {host.name}")
            yield step if host.online else Wait(ABOUT, why_unavailable(host))


def _code(snapshot: ClusterSnapshot, host: HostState) -> str:
    access = host.report.clusters.get(snapshot.fsid) if host.report else None
    return access.mgr_module if access else ""


def _worker(snapshot: ClusterSnapshot) -> HostState | None:
    return next(
        (h for h in snapshot.hosts.values() if h.online and h.has_access(snapshot.fsid)), None
    )


def _do(
    snapshot: ClusterSnapshot,
    host: HostState,
    verb: str,
    headline: str,
    encloses: str = "",
    **given: Any,
) -> Step:
    key = f"{ABOUT} {verb} {host.name}"
    return on_host(
        snapshot,
        host,
        f"{verb}_module",
        given,
        headline,
        key=key,
        about=ABOUT,
        resource="orchestrator",
        encloses=encloses,
    )
