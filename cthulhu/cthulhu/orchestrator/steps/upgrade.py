"""Upgrades Ceph: type by type, and failure domain by failure domain (`interruptions`).

A host gets the packages just before the first of its daemons is restarted. A step that fails pauses
the upgrade, with its reason (`DesiredState.on_end`). Before each step the release's prerequisites are checked
again, and every daemon that the upgrade has restarted has to be back. Some versions need a second
round of restarts, with new keys (`upgrade_keys`).
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ...errors import listed
from ...persistence.orchestrator import Upgrade
from ...requests.plan import Plan
from ...work.claims import VERSION
from .. import acceptances
from ..daemon_types import TYPES
from ..prerequisites import unmet
from ..reports import DaemonReport
from ..snapshot import ClusterSnapshot, HostState, service_of
from ..versions import RELEASES, numbers
from . import upgrade_autoscaler, upgrade_cephfs, upgrade_keys
from .access import why_unavailable
from .interruptions import KEY, key_of, next_batch, together
from .step import BEGUN, UPGRADE, Finding, Finished, Step, Wait, by_monitors, on_host

ORDER = ("mon", "mgr", "crash", "osd", "mds", "rgw", "rbd-mirror")
RESTARTED = "upgraded "
"""Annotation of each daemon, with the version: some daemons never report theirs."""
Placed = tuple[HostState, DaemonReport]
_on_host = partial(on_host, about=UPGRADE, resource="orchestrator")


def all_daemons(snapshot: ClusterSnapshot) -> list[Placed]:
    """In the order in which they are upgraded."""
    # After the standbys, so that each rank moves only once
    active = upgrade_cephfs.active(snapshot)
    return sorted(
        (it for it in snapshot.all_daemons() if it[1].type in ORDER),
        key=lambda it: (
            ORDER.index(it[1].type),
            it[1].name in active,
            sorted(it[0].desired.location.items()),
            it[0].name,
        ),
    )


def outdated(snapshot: ClusterSnapshot, version: str) -> list[Placed]:
    return [it for it in all_daemons(snapshot) if _is_old(snapshot, *it, version)]


def chosen(snapshot: ClusterSnapshot, upgrade: Upgrade) -> list[Placed]:
    """The daemons that this upgrade still has to restart."""
    version = upgrade["version"]
    return _selected(outdated(snapshot, version), upgrade, restarted(snapshot, version))


def old_keys(snapshot: ClusterSnapshot, version: str) -> list[Placed]:
    """In the order of their rotation. A monitor outside of the quorum may only lack the new key, so
    it is first. Stopped OSDs are last, since their disks may be lost."""
    if not upgrade_keys.is_asked_for(version):
        return []
    absent = {f"mon.{mon.name}" for mon in snapshot.mons if not mon.in_quorum}
    return sorted(
        (it for it in all_daemons(snapshot) if upgrade_keys.is_due(snapshot, it[1], version)),
        key=lambda it: (it[1].name not in absent, _is_stopped_osd(it[1])),
    )


def keys_chosen(snapshot: ClusterSnapshot, upgrade: Upgrade) -> list[Placed]:
    """The daemons whose keys this upgrade still has to rotate: none if it leaves any outdated."""
    version, first = upgrade["version"], len(chosen(snapshot, upgrade))
    if first < len(outdated(snapshot, version)):
        return []
    done = first + restarted(snapshot, version) + upgrade_keys.rotated(snapshot, version)
    return _selected(old_keys(snapshot, version), upgrade, done)


def _is_stopped_osd(daemon: DaemonReport) -> bool:
    return (daemon.type, daemon.state) == ("osd", "stopped")


def _selected(daemons: list[Placed], upgrade: Upgrade, done: int) -> list[Placed]:
    found = [
        (host, daemon)
        for host, daemon in daemons
        if daemon.type in (upgrade["types"] or ORDER)
        and host.name in (upgrade["hosts"] or [host.name])
        and (not upgrade["services"] or service_of(daemon) in upgrade["services"])
    ]
    return found if upgrade["limit"] is None else found[: max(0, upgrade["limit"] - done)]


def restarted(snapshot: ClusterSnapshot, version: str) -> int:
    return sum(
        key.startswith(RESTARTED) and to == version
        for key, to in snapshot.cluster.annotations.items()
    )


def old_packages(host: HostState, version: str) -> list[str]:
    """The types of daemons whose packages the host has in another version."""
    there = host.report.packages if host.report else {}
    used = {daemon.type for daemon in host.report.daemons} if host.report else set()
    # A package that is in use and not there is one whose installation was interrupted
    found = {kind: there.get(TYPES[kind].packages[0]) for kind in ORDER}
    return [kind for kind, has in found.items() if has != version and (has or kind in used)]


def _is_old(snapshot: ClusterSnapshot, host: HostState, daemon: DaemonReport, version: str) -> bool:
    if daemon.version:
        return numbers(daemon.version) < numbers(version)
    if daemon.state == "running":
        is_new = snapshot.cluster.annotations.get(RESTARTED + daemon.name) == version
    else:  # one that somebody else has stopped needs only the packages
        is_new = daemon.state == "stopped" and not _was_restarted(snapshot, daemon, version)
    return not is_new or bool(old_packages(host, version))


def _was_restarted(snapshot: ClusterSnapshot, daemon: DaemonReport, version: str) -> bool:
    """Whether the upgrade has restarted the daemon, successfully or not."""
    return any(
        snapshot.cluster.annotations.get(prefix + daemon.name) in (version, version + BEGUN)
        for prefix in (RESTARTED, upgrade_keys.ROTATED)
    )


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    upgrade = snapshot.cluster.upgrade
    if snapshot.has_step(UPGRADE, KEY):
        return
    left = chosen(snapshot, upgrade) if upgrade else []
    if not any(daemon.type == "mds" for _, daemon in left):
        if restoring := upgrade_cephfs.restore(snapshot):
            yield restoring
            return
        yield from upgrade_cephfs.kept_for_mixed_versions(snapshot)
    if upgrade is None:
        if (key := acceptances.key_of(UPGRADE)) in snapshot.cluster.annotations:
            yield Finished(key)
        return
    version = upgrade["version"]
    if upgrade["paused"]:
        why = f"The upgrade is paused: {upgrade['paused']}"
        yield Wait(UPGRADE, why, intended=bool(upgrade.get("paused_by")))
    elif holder := snapshot.claims.holder_of(VERSION, besides=upgrade_cephfs.WORK):
        yield Wait(UPGRADE, holder.awaited_for(VERSION), intended=True)
    elif why := _why_not_now(snapshot, version):
        yield Wait(UPGRADE, why)
    elif left and (reasons := unmet(snapshot, version)):
        yield Wait(UPGRADE, ". ".join(reasons))
    elif (left or keys_chosen(snapshot, upgrade)) and (found := upgrade_autoscaler.pause(snapshot)):
        yield found
    else:
        reasons = []
        for found in _next(snapshot, left, version) if left else _end(snapshot, upgrade):
            if not isinstance(found, Wait):
                yield found
            elif found.why not in reasons:
                reasons.append(found.why)
                yield replace(found, about=UPGRADE)


def _why_not_now(snapshot: ClusterSnapshot, version: str) -> str:
    if not snapshot.current:
        return "No monitor is in contact"
    for host, daemon in all_daemons(snapshot):
        where = f"{daemon.name} on {host.name}"
        if host.online and daemon.state == "starting":
            return f"{where} is starting"
        if _was_restarted(snapshot, daemon, version) and (
            why := _why_not_back(snapshot, host, daemon)
        ):
            # After each restart, a daemon runs for some seconds before the monitors admit it
            is_running = host.online and daemon.state == "running"
            advice = (
                "if that lasts for minutes, see its log"
                if is_running
                else "see its log, and start it"
            )
            return (
                f"{where} {why} after its restart for Ceph {version}: {advice}. "
                f"To go on without {daemon.name}, stop that daemon and start the upgrade again"
            )
        if host.online and daemon.state == "error":
            return f"{where} has failed ({daemon.why}): start or stop it"
    if snapshot.health and snapshot.health.level == "HEALTH_ERR":
        checks = snapshot.health.unmuted
        errors = {code for code, check in checks.items() if check.severity == "HEALTH_ERR"}
        # Only the upgrade's last phase ends these two
        expected = {upgrade_keys.OLD_KEYS, upgrade_keys.OLD_TICKETS}
        if not errors or errors - expected:
            others = ", ".join(code for code in checks if code not in expected)
            return f"The cluster is in HEALTH_ERR ({others}): resolve or mute these checks"
    return ""


def _why_not_back(snapshot: ClusterSnapshot, host: HostState, daemon: DaemonReport) -> str:
    """A process that runs is not enough: the monitors may not have admitted it."""
    if not host.online:
        return "is on an offline host"
    if daemon.state != "running":
        return f"has failed ({daemon.why})" if daemon.state == "error" else "does not run"
    if daemon.type == "mon" and any(m.name == daemon.id and not m.in_quorum for m in snapshot.mons):
        return "is not in the quorum yet"
    if daemon.type == "osd" and (osd := snapshot.osd(int(daemon.id))) and not osd.up:
        return "is not up yet"
    if daemon.type == "mds" and snapshot.mds_map and daemon.id not in snapshot.mds_map.daemons:
        return "is not known to the monitors yet"
    return ""


def _next(snapshot: ClusterSnapshot, left: list[Placed], version: str) -> Iterator[Finding]:
    names = next_batch(snapshot, [daemon.name for _, daemon in left])
    batch = [it for it in left if it[1].name in names]
    if first := [found for it in batch if (found := _before_restart(snapshot, *it, version))]:
        yield from first
    else:
        yield from together(
            snapshot, [(*it, _restart(snapshot, *it, version)) for it in batch], UPGRADE
        )


def _before_restart(
    snapshot: ClusterSnapshot, host: HostState, daemon: DaemonReport, version: str
) -> Finding | None:
    name = daemon.name
    if why := why_unavailable(host):
        return Wait(name, why)
    if types := old_packages(host, version):
        headline = f"Installing Ceph {version} on {host.name}"
        given = {"types": types, "version": version}
        return _on_host(snapshot, host, "install", given, headline, key=f"{UPGRADE} {host.name}")
    if snapshot.cluster.annotations.get(RESTARTED + name) == version:
        return Wait(
            name,
            f"{name} still runs {daemon.version} after its restart: is it run from the packages?",
        )
    return upgrade_cephfs.prepare(snapshot, daemon)


def _restart(
    snapshot: ClusterSnapshot, host: HostState, daemon: DaemonReport, version: str
) -> Step:
    name = daemon.name
    headline = f"Restarting {name} on {host.name} with Ceph {version}"
    step = _on_host(snapshot, host, "restart", {"name": name}, headline, key=key_of(daemon))
    step = replace(step, annotate_first=(RESTARTED + name, version + BEGUN))
    return step.annotating(RESTARTED + name, version)


def _end(snapshot: ClusterSnapshot, upgrade: Upgrade) -> Iterator[Finding]:
    version = upgrade["version"]
    if outdated(snapshot, version):
        yield Finished(UPGRADE)
    elif found := _require_release(snapshot, version):
        yield found
    elif upgrade_keys.has_old_tickets(snapshot, version) and all(
        _is_stopped_osd(daemon) for _, daemon in old_keys(snapshot, version)
    ):
        yield upgrade_keys.set_cipher(snapshot, version)
    elif left := keys_chosen(snapshot, upgrade):
        yield from _rotate(snapshot, left, version)
    else:
        yield Finished(UPGRADE)


def _rotate(snapshot: ClusterSnapshot, left: list[Placed], version: str) -> Iterator[Finding]:
    first = left[0][1]
    absent = [f"mon.{mon.name}" for mon in snapshot.mons if not mon.in_quorum]
    is_begun = any(mon.key_type == upgrade_keys.NEW_TYPE for _, mon in snapshot.daemons("mon"))
    if first.type == "mon" and absent and not is_begun:
        why = f"The quorum lacks {listed(absent, 5)}, which would miss the monitors' new key"
        yield Wait(UPGRADE, f"{why}: start or remove each")
        return
    alike = [it for it in left if _is_stopped_osd(it[1]) == _is_stopped_osd(first)]
    names = next_batch(snapshot, [daemon.name for _, daemon in alike])
    batch = [it for it in alike if it[1].name in names]
    yield from together(
        snapshot, [(*it, upgrade_keys.rotate(snapshot, *it, version)) for it in batch], UPGRADE
    )


def _require_release(snapshot: ClusterSnapshot, version: str) -> Finding | None:
    release = RELEASES[numbers(version)[0]]
    if not snapshot.osd_map or snapshot.osd_map.require_osd_release == release:
        return None
    runs = {int(d.id) for _, d in all_daemons(snapshot) if d.type == "osd" and d.state == "running"}
    if down := [f"osd.{osd.id}" for osd in snapshot.osd_map.osds if osd.id in runs and not osd.up]:
        return Wait(UPGRADE, f"Not all OSDs are up again: {listed(down, 5)}", left=len(down))
    command = (
        "osd require-osd-release",
        {"release": release, "yes_i_really_mean_it": not snapshot.osd_map.osds},
    )
    plan = Plan(
        kind="osd_map",
        headline=f"Setting require_osd_release to {release}",
        commands=[command],
        about=["orchestrator", UPGRADE],
    )
    return by_monitors(plan, key=UPGRADE, about=UPGRADE)
