"""Calamari's module is on each host with a manager, in this server's version, and is switched on.

Whoever switches it off with `ceph` is not overruled, until it is installed or upgraded again.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ..snapshot import ClusterSnapshot, HostState
from .access import why_not_yet
from .step import Finding, Step, Wait, on_host

ABOUT = "mgr module"
"""Also the name under which is noted what was switched on."""


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    wanted = snapshot.cluster.mgr_module
    if wanted is None or wanted["state"] == "by_hand":
        return
    if any(key.startswith(ABOUT) for key in snapshot.doing):
        return
    if wanted["state"] == "leaving":
        yield from _leave(snapshot, wanted["former_backend"])
    else:
        yield from _install(snapshot)


def is_on(snapshot: ClusterSnapshot) -> bool:
    return snapshot.cluster.annotations.get(ABOUT) == snapshot.module.code + snapshot.module.link


def is_gone(snapshot: ClusterSnapshot) -> bool:
    there = any(_code(snapshot, host) for host in snapshot.hosts.values())
    return snapshot.cluster.annotations.get(ABOUT) == "" and not there


def lacks(snapshot: ClusterSnapshot, host: HostState) -> bool:
    """Whether a manager on this host would miss a module that is wanted."""
    wanted = snapshot.cluster.mgr_module
    return (
        bool(wanted and wanted["state"] == "installed")
        and _code(snapshot, host) != snapshot.module.code
    )


def put(snapshot: ClusterSnapshot, host: HostState) -> Step:
    return _do(snapshot, host, "put", f"Installing the mgr module on {host.name}", "code")


def _install(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    lacking = [host for host, _ in snapshot.daemons("mgr") if lacks(snapshot, host)]
    for host in lacking:
        if why := why_not_yet(host):
            yield Wait(ABOUT, why)
        elif host.has_access(snapshot.fsid):
            yield put(snapshot, host)
    if lacking or is_on(snapshot):
        return
    if not snapshot.module.link:
        yield Wait(ABOUT, snapshot.module.why)
    elif worker := _worker(snapshot):
        step = _do(snapshot, worker, "enable", "Making Calamari the backend of ceph orch", "link")
        yield step.noting(ABOUT, snapshot.module.code + snapshot.module.link)


def _leave(snapshot: ClusterSnapshot, backend: str) -> Iterator[Finding]:
    if snapshot.cluster.annotations.get(ABOUT) != "":
        if worker := _worker(snapshot):
            step = _do(
                snapshot, worker, "disable", "Disabling the mgr module", backend=backend
            )
            yield step.noting(ABOUT, "")
        else:
            yield Wait(ABOUT, "No managed host of this cluster reports")
        return
    for host in snapshot.hosts.values():
        if _code(snapshot, host):
            step = _do(snapshot, host, "remove", f"Removing the mgr module from {host.name}")
            yield step if host.online else Wait(ABOUT, why_not_yet(host))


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
