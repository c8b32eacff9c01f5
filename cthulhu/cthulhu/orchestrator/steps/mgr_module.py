"""Calamari's module is on each host with a manager, in this server's version, and is switched on.

Whoever switches it off with `ceph` is not overruled, until it is installed or upgraded again.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ..world import HostNow, World
from .access import why_not_yet
from .step import Finding, Step, Wait, on_host

ABOUT = "mgr module"
"""Also the name under which is noted what was switched on."""


def steps(world: World) -> Iterator[Finding]:
    wanted = world.cluster.mgr_module
    if wanted is None or wanted["state"] == "by_hand":
        return
    if any(key.startswith(ABOUT) for key in world.doing):
        return
    if wanted["state"] == "leaving":
        yield from _leave(world, wanted["former_backend"])
    else:
        yield from _install(world)


def is_on(world: World) -> bool:
    return world.cluster.noted.get(ABOUT) == world.module.code + world.module.link


def is_gone(world: World) -> bool:
    there = any(_code(world, host) for host in world.hosts.values())
    return world.cluster.noted.get(ABOUT) == "" and not there


def lacks(world: World, host: HostNow) -> bool:
    """Whether a manager on this host would miss a module that is wanted."""
    wanted = world.cluster.mgr_module
    return (
        bool(wanted and wanted["state"] == "installed") and _code(world, host) != world.module.code
    )


def put(world: World, host: HostNow) -> Step:
    return _do(world, host, "put", f"Putting the managers' module on {host.name}", "code")


def _install(world: World) -> Iterator[Finding]:
    lacking = [host for host, _ in world.daemons("mgr") if lacks(world, host)]
    for host in lacking:
        if why := why_not_yet(host):
            yield Wait(ABOUT, why)
        elif host.has_access(world.fsid):
            yield put(world, host)
    if lacking or is_on(world):
        return
    if not world.module.link:
        yield Wait(ABOUT, world.module.why)
    elif worker := _worker(world):
        step = _do(world, worker, "enable", "Making Calamari the backend of ceph orch", "link")
        yield step.noting(ABOUT, world.module.code + world.module.link)


def _leave(world: World, backend: str) -> Iterator[Finding]:
    if world.cluster.noted.get(ABOUT) != "":
        if worker := _worker(world):
            step = _do(world, worker, "disable", "Disabling the managers' module", backend=backend)
            yield step.noting(ABOUT, "")
        else:
            yield Wait(ABOUT, "No managed host of this cluster reports")
        return
    for host in world.hosts.values():
        if _code(world, host):
            step = _do(world, host, "remove", f"Taking the managers' module off {host.name}")
            yield step if host.online else Wait(ABOUT, why_not_yet(host))


def _code(world: World, host: HostNow) -> str:
    access = host.report.clusters.get(world.fsid) if host.report else None
    return access.mgr_module if access else ""


def _worker(world: World) -> HostNow | None:
    return next((h for h in world.hosts.values() if h.online and h.has_access(world.fsid)), None)


def _do(
    world: World, host: HostNow, verb: str, headline: str, encloses: str = "", **given: Any
) -> Step:
    key = f"{ABOUT} {verb} {host.name}"
    return on_host(
        world,
        host,
        f"{verb}_module",
        given,
        headline,
        key=key,
        about=ABOUT,
        resource="orchestrator",
        encloses=encloses,
    )
