"""A newer Ceph: type by type, failure domain by failure domain, one daemon at a time.

A host gets the packages just before the first of its daemons is restarted. A step that fails pauses
the upgrade, with its reason (`Engine`).
"""

from __future__ import annotations

from collections.abc import Iterator

from ...persistence.orchestrator import Upgrade
from ...requests.plan import Plan
from ..daemon_types import TYPES
from ..reports import DaemonReport
from ..versions import RELEASES, numbers
from ..world import HostNow, World, service_of
from .access import why_not_yet
from .interruptions import KEY, key_of, when_safe
from .step import UPGRADE, Finding, Fulfilled, Wait, by_monitors, on_host

ORDER = ("mon", "mgr", "crash", "osd", "mds", "rgw", "rbd-mirror")
RESTARTED = "upgraded "
"""Noted of each daemon: some never tell their version."""
Placed = tuple[HostNow, DaemonReport]


def all_daemons(world: World) -> list[Placed]:
    """In the order in which they are upgraded."""
    found = [(h, d) for h in world.hosts.values() for d in h.daemons(world.fsid) if d.type in ORDER]
    return sorted(
        found,
        key=lambda it: (ORDER.index(it[1].type), sorted(it[0].wanted.location.items()), it[0].name),
    )


def outdated(world: World, version: str) -> list[Placed]:
    return [it for it in all_daemons(world) if _is_old(world, *it, version)]


def chosen(world: World, upgrade: Upgrade) -> list[Placed]:
    """Those that this upgrade still has to do."""
    found = [
        (host, daemon)
        for host, daemon in outdated(world, upgrade["version"])
        if daemon.type in (upgrade["types"] or ORDER)
        and host.name in (upgrade["hosts"] or [host.name])
        and (not upgrade["services"] or service_of(daemon) in upgrade["services"])
    ]
    if upgrade["limit"] is None:
        return found
    return found[: max(0, upgrade["limit"] - restarted(world, upgrade["version"]))]


def restarted(world: World, version: str) -> int:
    return sum(
        key.startswith(RESTARTED) and to == version for key, to in world.cluster.noted.items()
    )


def old_packages(host: HostNow, version: str) -> list[str]:
    """The types of daemons whose packages the host has in another version."""
    there = host.report.packages if host.report else {}
    used = {daemon.type for daemon in host.report.daemons} if host.report else set()
    # A package that is in use and not there is one whose installation was interrupted
    found = {kind: there.get(TYPES[kind].packages[0]) for kind in ORDER}
    return [kind for kind, has in found.items() if has != version and (has or kind in used)]


def _is_old(world: World, host: HostNow, daemon: DaemonReport, version: str) -> bool:
    if daemon.version:
        return numbers(daemon.version) < numbers(version)
    is_new = (
        daemon.state == "stopped" or world.cluster.noted.get(RESTARTED + daemon.name) == version
    )
    return not is_new or bool(old_packages(host, version))


def steps(world: World) -> Iterator[Finding]:
    upgrade = world.cluster.upgrade
    if upgrade is None or any(key.startswith((UPGRADE, KEY)) for key in world.doing):
        return
    if upgrade["paused"]:
        yield Wait(UPGRADE, f"The upgrade is paused: {upgrade['paused']}")
    elif why := _why_not_now(world):
        yield Wait(UPGRADE, why)
    elif left := chosen(world, upgrade):
        for found in _next(world, *left[0], upgrade["version"]):
            yield Wait(UPGRADE, found.why, found.asks) if isinstance(found, Wait) else found
    else:
        yield _end(world, upgrade["version"])


def _why_not_now(world: World) -> str:
    if not world.current:
        return "No monitor is in contact"
    if world.health and world.health.level == "HEALTH_ERR":
        return (
            f"The cluster is in HEALTH_ERR ({', '.join(world.health.checks)}): repair or mute that"
        )
    for host, daemon in all_daemons(world):
        if host.online and daemon.state == "starting":
            return f"{daemon.name} on {host.name} is starting"
        if host.online and daemon.state == "error":
            return f"{daemon.name} on {host.name} has failed ({daemon.why}): start or stop it"
    return ""


def _next(world: World, host: HostNow, daemon: DaemonReport, version: str) -> Iterator[Finding]:
    name = daemon.name
    systems = [each.mdsmap for each in world.mds_map.filesystems] if world.mds_map else []
    several = [system.fs_name for system in systems if system.max_mds > 1]
    if why := why_not_yet(host):
        yield Wait(name, why)
    elif types := old_packages(host, version):
        headline = f"Installing Ceph {version} on {host.name}"
        yield on_host(
            world,
            host,
            "install",
            {"types": types, "version": version},
            headline,
            key=f"{UPGRADE} {host.name}",
            about=UPGRADE,
            resource="orchestrator",
        )
    elif world.cluster.noted.get(RESTARTED + name) == version:
        yield Wait(
            name,
            f"{name} was restarted, and still runs {daemon.version}: is its program the packages'?",
        )
    elif daemon.type == "mds" and several:
        yield Wait(
            name,
            f"Active metadata servers must have one version: run `ceph fs set {several[0]} max_mds 1`",
        )
    else:
        headline = f"Restarting {name} on {host.name} with Ceph {version}"
        step = on_host(
            world,
            host,
            "restart",
            {"name": name},
            headline,
            key=key_of(daemon),
            about=UPGRADE,
            resource="orchestrator",
        )
        yield from when_safe(world, host, daemon, step.noting(RESTARTED + name, version))


def _end(world: World, version: str) -> Finding:
    release = RELEASES[numbers(version)[0]]
    if (
        not world.osd_map
        or world.osd_map.require_osd_release == release
        or outdated(world, version)
    ):
        return Fulfilled(UPGRADE)
    runs = {int(d.id) for _, d in all_daemons(world) if d.type == "osd" and d.state == "running"}
    if any(osd.id in runs and not osd.up for osd in world.osd_map.osds):
        return Wait(UPGRADE, "Not all OSDs are up again")
    command = (
        "osd require-osd-release",
        {"release": release, "yes_i_really_mean_it": not world.osd_map.osds},
    )
    plan = Plan(
        kind="osd_map",
        headline=f"Admitting only OSDs of {release} and later",
        commands=[command],
        about=["orchestrator", UPGRADE],
    )
    return by_monitors(plan, key=UPGRADE, about=UPGRADE)
