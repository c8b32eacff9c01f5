"""The steps between a cluster and its desired state, with their impact on data."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace

import msgspec

from calamari_api.resources.cluster_spec import PlannedRow
from calamari_api.risks import (
    CLIENTS_DISCONNECTED,
    DATA_LOST,
    FORMATS_DISKS,
    NEVER_CLEAN,
    NO_GATEWAY,
    NO_MDS,
    NO_MIRRORING,
    NO_MONITORING,
    REDUNDANCY_LOST,
)

from ..aliases import BOOTSTRAP_HOST, HEADLINES
from ..persistence.orchestrator import Declaration, Upgrade
from .drives import Device
from .preview import preview, restarts
from .removal_risks import of_drain
from .reports import DaemonReport
from .scheduler import schedule
from .snapshot import AppliedSpec, ClusterSnapshot
from .specs import DriveGroupSpec
from .steps import (
    bootstrap,
    deletion,
    failure_domain,
    locations,
    mgr_module,
    mirroring,
    settings,
    stretch,
    upgrade,
    upgrade_autoscaler,
    upgrade_cephfs,
    upgrade_keys,
)
from .steps.osds import choice_on, hosts_of

DEPLOY = "Deploy"
NEW_OSD = "Create an OSD on"
FIRST = ("mon", "mgr", "osd")
RECONNECT = "Its clients have to reconnect"
RESTARTS = {
    "mon": "The other monitors keep the quorum",
    "mgr": "Clients do not notice",
    "osd": "Its PGs are briefly degraded",
    "mds": "CephFS pauses until an MDS has taken over",
}
GATEWAYS = ("rgw", "nfs", "iscsi")
WITHOUT_DAEMONS = {
    **dict.fromkeys(GATEWAYS, NO_GATEWAY),
    **dict.fromkeys(("alertmanager", "prometheus"), NO_MONITORING),
    "mds": NO_MDS,
    "rbd-mirror": NO_MIRRORING,
}
"""By daemon type, the risk of removing a service's last daemon."""


def pending_changes(snapshot: ClusterSnapshot) -> list[PlannedRow]:
    if deletion.is_due(snapshot):
        return list(_deletion(snapshot))
    rows = []
    if bootstrap.is_due(snapshot):
        host = snapshot.cluster.policy[BOOTSTRAP_HOST]
        rows.append(PlannedRow(f"Bootstrap the cluster on {host}", service="mon", host=host))
        for kind in ("mon", "mgr"):
            snapshot = snapshot if snapshot.daemons(kind) else _with(snapshot, kind, [host])
    rows += [
        PlannedRow(f"Copy ceph.conf and keyrings to {host.name}", host=host.name)
        for host in snapshot.hosts.values()
        if host.keeps_daemons
        and not host.has_access(snapshot.fsid)
        and not host.daemons(snapshot.fsid)
    ]
    rows += [
        PlannedRow(step.plan.headline.replace("etting", "et", 1))
        for step in settings.missing(snapshot)
    ]
    later = snapshot
    for applied in sorted(snapshot.services, key=_rank):
        steps = list((_osds if applied.spec.service_type == "osd" else _daemons)(later, applied))
        later = _with(
            later, applied.name, [step.host for step in steps if step.headline.startswith(DEPLOY)]
        )
        later = _taken(later, [step for step in steps if step.disks])
        rows += steps
    getting_osds = {step.host for step in rows if step.headline.startswith(NEW_OSD)}
    rows += _crush(snapshot, getting_osds)
    rows += _drains(snapshot, getting_osds)
    rows += _other_changes(snapshot)
    if snapshot.cluster.upgrade:
        rows += of_upgrade(snapshot, snapshot.cluster.upgrade)
    return rows


def stored_plan(declaration: Declaration) -> list[PlannedRow]:
    plan = msgspec.convert(declaration.plan, list[PlannedRow])
    for step in plan:
        for old, new in HEADLINES.items():
            if match := re.fullmatch(old, step.headline):
                step.headline = match.expand(new)
    return plan


def progress(
    snapshot: ClusterSnapshot, plan: list[PlannedRow], left: list[PlannedRow]
) -> list[PlannedRow]:
    """The stored `plan` with its completed steps marked, followed by other steps still `left`."""
    if deletion.is_due(snapshot):
        return left
    pending = {step.headline for step in left}
    if not all(host.online for host in snapshot.hosts.values()):  # their steps are still pending
        online = {name: replace(host, online=True) for name, host in snapshot.hosts.items()}
        pending |= {step.headline for step in pending_changes(replace(snapshot, hosts=online))}
    placed_on = {
        (applied.name, host.name)
        for applied in snapshot.services
        for host, _ in snapshot.daemons(applied.name)
    }
    changes = [
        msgspec.structs.replace(step, done=step.headline not in pending)
        for step in plan
        # Omit a daemon that was deployed on another host instead
        if step.headline in pending
        or not step.headline.startswith(DEPLOY)
        or (step.service, step.host) in placed_on
    ]
    planned = {step.headline for step in plan}
    return changes + [step for step in left if step.headline not in planned]


def _rank(applied: AppliedSpec) -> int:
    kind = applied.spec.service_type
    return (*FIRST, kind).index(kind)


def _with(snapshot: ClusterSnapshot, service: str, names: list[str]) -> ClusterSnapshot:
    """The snapshot with these daemons added, so that the next service avoids their hosts."""
    hosts = dict(snapshot.hosts)
    daemon = DaemonReport(snapshot.fsid, service.partition(".")[0], "", service)
    for name in names:
        if name in hosts and (report := hosts[name].report):
            hosts[name] = replace(
                hosts[name],
                report=msgspec.structs.replace(report, daemons=(*report.daemons, daemon)),
            )
    return replace(snapshot, hosts=hosts) if names else snapshot


def _taken(snapshot: ClusterSnapshot, new_osds: list[PlannedRow]) -> ClusterSnapshot:
    """The snapshot with their data devices in use, so that the next drive group chooses others."""
    taken = {(step.host, next(iter(step.disks))) for step in new_osds}

    def after(host: str, disk: Device) -> Device:
        if (host, disk.path) in taken:
            return msgspec.structs.replace(disk, available=False, free=0, volumes=[])
        return msgspec.structs.replace(disk, volumes=[after(host, it) for it in disk.volumes])

    hosts = dict(snapshot.hosts)
    for name in {step.host for step in new_osds}:
        if report := hosts[name].report:
            disks = tuple(after(name, disk) for disk in report.disks)
            hosts[name] = replace(hosts[name], report=msgspec.structs.replace(report, disks=disks))
    return replace(snapshot, hosts=hosts) if new_osds else snapshot


def _of_restart(kind: str) -> tuple[str, list[str]]:
    """Return its effect and risks. `actions.outcome` adds those of a daemon without a standby."""
    return RESTARTS.get(kind, RECONNECT), [CLIENTS_DISCONNECTED] if kind in GATEWAYS else []


def _of_removal(kind: str, before: int, after: int) -> tuple[str, list[str]]:
    """Return its effect and risks, by the service's numbers of daemons. A successor runs first."""
    if not after:
        code = WITHOUT_DAEMONS.get(kind)
        return "The service stops; its data is kept", [code] if code else []
    effect, risks = _of_restart(kind)
    if after < before and kind in ("mon", "mgr", *WITHOUT_DAEMONS):
        risks.append(REDUNDANCY_LOST)
    if after < before:
        effect += f", and the service is left with {after} of {before} daemons"
    return effect, risks


def _daemons(snapshot: ClusterSnapshot, applied: AppliedSpec) -> Iterator[PlannedRow]:
    name, kind, there = applied.name, applied.spec.service_type, snapshot.daemons(applied.name)

    def interrupt(headline: str, host: str, effect: str, risks: list[str]) -> PlannedRow:
        return PlannedRow(headline, "interrupts", effect, name, host, risks=risks)

    if applied.service.deleting:
        ends = _of_removal(kind, len(there), 0)
        yield from (interrupt(f"Remove {d.name} from {h.name}", h.name, *ends) for h, d in there)
        return
    changes = preview(snapshot, applied.spec)
    for each in changes.adds:
        yield PlannedRow(f"{DEPLOY} {name} on {each.host}", service=name, host=each.host)
    goes = _of_removal(kind, len(there), len(there) + len(changes.adds) - len(changes.removes))
    for each in changes.removes:
        yield interrupt(f"Remove {each.daemon} from {each.host}", each.host, *goes)
    for each in restarts(applied.spec, schedule(snapshot, applied.spec)):
        headline = f"Restart {each.daemon} with its new options"
        yield interrupt(headline, each.host, *_of_restart(kind))


def _osds(snapshot: ClusterSnapshot, applied: AppliedSpec) -> Iterator[PlannedRow]:
    if not isinstance(applied.spec, DriveGroupSpec) or not applied.is_managed:
        return
    impact = _rebalancing(snapshot)
    formats, risks = "The empty disk is formatted", [FORMATS_DISKS]
    formats += "" if impact == "none" else ", and gets its share of the data"
    for host in hosts_of(snapshot, applied.spec):
        if not host.takes_daemons or host.report is None:
            continue
        if not host.report.disks and (host.report.disks_at is None or host.report.disks_error):
            effect = "Empty disks that match become OSDs"
            headline = f"Scan the disks of {host.name}"
            yield PlannedRow(headline, "none", effect, applied.name, host.name, risks=risks)
        elif any(disk.available for disk in host.report.disks):
            for osd in choice_on(snapshot, applied.spec, host).osds:
                headline = f"{NEW_OSD} {host.name}:{osd.data}"
                used = (host.report.device(path) for path in (osd.data, osd.db, osd.wal) if path)
                disks = {disk.path: disk.identity for disk in used if disk}
                others = " and ".join(dict.fromkeys(filter(None, (osd.db, osd.wal))))
                effect = f"{formats}. It also writes to {others}" if others else formats
                yield PlannedRow(
                    headline, impact, effect, applied.name, host.name, risks=risks, disks=disks
                )


def _rebalancing(snapshot: ClusterSnapshot) -> str:
    has_data = snapshot.osd_map and snapshot.osd_map.pools and snapshot.osd_map.osds
    return "moves_data" if has_data else "none"


def _crush(snapshot: ClusterSnapshot, getting_osds: set[str]) -> Iterator[PlannedRow]:
    impact = _rebalancing(snapshot)
    if domain := failure_domain.planned(snapshot, getting_osds):
        effect = f"Pools of the default CRUSH rule survive the loss of one {domain}"
        risks = []
        if domain == failure_domain.OSD:
            effect, risks = "All replicas of an object may be on one host", [REDUNDANCY_LOST]
        yield PlannedRow(f"Place {failure_domain.describe(domain)}", impact, effect, risks=risks)
    for host in locations.to_move(snapshot):
        yield PlannedRow(
            f"Move {host.name} to {locations.describe(snapshot, host)} in the CRUSH map",
            impact,
            "Data is rebalanced according to the CRUSH rules",
            host=host.name,
        )


def _drains(snapshot: ClusterSnapshot, getting_osds: set[str]) -> Iterator[PlannedRow]:
    daemons = snapshot.all_daemons()
    going = [(host, it) for host, it in daemons if it.type == "osd" and not host.keeps_daemons]
    effect, risks = "Its data is moved to other OSDs first", [REDUNDANCY_LOST]
    if snapshot.osd_map and not getting_osds:  # new OSDs may take the data
        ids = [int(daemon.id) for _, daemon in going]
        for objection in of_drain(snapshot.osd_map, ids, ()):
            effect, risks = objection.what, [NEVER_CLEAN]
    for host, daemon in going:
        headline = f"Drain and remove {daemon.name} on {host.name}"
        yield PlannedRow(headline, "moves_data", effect, "osd", host.name, risks=risks)


def _other_changes(snapshot: ClusterSnapshot) -> Iterator[PlannedRow]:
    if stretch.is_due(snapshot):
        effect = "Every pool gets four replicas, two in each site; Calamari cannot undo this"
        yield PlannedRow("Enable stretch mode", "moves_data", effect)
    for desired in mirroring.missing(snapshot):
        headline = f"Mirror the pool {desired['pool']} with {desired['peer']}"
        yield PlannedRow(headline, "moves_data", "Its images are copied here", "rbd-mirror")
    module = snapshot.cluster.mgr_module
    if module and module["state"] == "installed" and not mgr_module.is_on(snapshot):
        yield PlannedRow(
            "Make Calamari the backend of ceph orch", "none", "The managers restart", "mgr"
        )


def of_upgrade(snapshot: ClusterSnapshot, desired: Upgrade) -> Iterator[PlannedRow]:
    version, seen = desired["version"], set()
    chosen = upgrade.chosen(snapshot, desired)
    servers = [daemon for _, daemon in chosen if daemon.type == "mds" and daemon.state != "stopped"]
    keys = upgrade.keys_chosen(snapshot, desired)
    if (chosen or keys) and upgrade_autoscaler.to_pause(snapshot):
        yield PlannedRow("Pause the autoscaler", effect="It only warns until the upgrade has ended")
    before, after = upgrade_cephfs.planned(snapshot)
    for host, daemon in chosen:
        if daemon in servers[:1]:
            effect = "One MDS serves the file system until all have been restarted"
            for headline in before:
                yield PlannedRow(headline, "interrupts", effect)
        if host.name not in seen and host.report and upgrade.old_packages(host, version):
            others = ", ".join(
                sorted({each.fsid for each in host.report.daemons} - {snapshot.fsid})
            )
            effect = f"These clusters share the packages, and use them after a restart: {others}"
            yield PlannedRow(
                f"Install Ceph {version} on {host.name}",
                effect=effect if others else "",
                host=host.name,
            )
        seen.add(host.name)
        if daemon.state != "stopped":
            yield _restart(snapshot, host.name, daemon, f"with Ceph {version}")
        if daemon in servers[-1:]:
            yield from map(PlannedRow, after)
    for host, daemon in keys:
        if daemon.state == "stopped":
            yield PlannedRow(f"Rotate the key of {daemon.name}", host=host.name)
        else:
            yield _restart(snapshot, host.name, daemon, "with a new key")
    # Monitors of an older version do not report the old cipher
    is_old = (keys and chosen) or upgrade_keys.has_old_tickets(snapshot, version)
    is_whole = len(chosen) == len(upgrade.outdated(snapshot, version))
    if is_old and is_whole and len(keys) == len(upgrade.old_keys(snapshot, version)):
        headline = f"Set auth_service_cipher to {upgrade_keys.NEW_TYPE}"
        yield PlannedRow(headline, effect="Clients do not notice")


def _restart(snapshot: ClusterSnapshot, host: str, daemon: DaemonReport, how: str) -> PlannedRow:
    """Return a step of an upgrade. Its risks are those of the whole (`actions.upgrades`)."""
    effect = RESTARTS.get(daemon.type, RECONNECT)
    if daemon.type == "mon" and len(snapshot.mons) < 3:
        effect = "The cluster is unavailable until it is back"
    return PlannedRow(f"Restart {daemon.name} {how}", "interrupts", effect, host=host)


def _deletion(snapshot: ClusterSnapshot) -> Iterator[PlannedRow]:
    for host, daemon in sorted(snapshot.all_daemons(), key=lambda it: deletion.rank(it[1].type)):
        headline = f"Remove {daemon.name} from {host.name}"
        yield PlannedRow(headline, "interrupts", host=host.name)
    wipes = snapshot.cluster.policy.get("wipe_disks")
    effect, risks = ("are wiped", [DATA_LOST]) if wipes else ("stay as they are", [])
    for name in snapshot.hosts:
        headline = f"Erase the cluster from {name}"
        yield PlannedRow(headline, "destroys_data", f"Its disks {effect}", host=name, risks=risks)
