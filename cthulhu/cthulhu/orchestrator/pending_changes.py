"""All that still separates a cluster from what is wanted of it, and what each step does to the data."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import Annotated

import msgspec

from ..formats import one_of
from ..persistence.orchestrator import Upgrade
from .preview import preview
from .reports import DaemonReport
from .scheduler import matching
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
    upgrade_cephfs,
)
from .steps.daemons import is_outdated
from .steps.osds import choice_on

DEPLOY = "Deploy"
NEW_OSD = "Create an OSD on"
FIRST = ("mon", "mgr", "osd")
RESTARTS = {
    "mon": "The other monitors keep the quorum",
    "mgr": "Clients do not notice",
    "osd": "Its PGs are briefly degraded",
    "mds": "CephFS pauses until an MDS has taken over",
}


class PlannedRow(msgspec.Struct):
    """A step of a plan."""

    headline: str
    impact: Annotated[str, one_of("none", "interrupts", "moves_data", "destroys_data")] = "none"
    effect: str = ""
    """What it does to the data and their clients"""
    service: str = ""
    host: str = ""
    done: bool = False


def pending_changes(snapshot: ClusterSnapshot) -> list[PlannedRow]:
    if deletion.is_due(snapshot):
        return list(_deletion(snapshot))
    rows = []
    if bootstrap.is_due(snapshot):
        host = snapshot.cluster.policy["cradle"]
        rows.append(
            PlannedRow(
                f"Bootstrap the cluster on {host}",
                service="mon",
                host=host,
            )
        )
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
    for wish in sorted(snapshot.services, key=_rank):
        steps = list(
            _osds(later, wish) if wish.spec.service_type == "osd" else _daemons(later, wish)
        )
        later = _with(
            later, wish.name, [step.host for step in steps if step.headline.startswith(DEPLOY)]
        )
        rows += steps
    rows += _crush(snapshot, {step.host for step in rows if step.headline.startswith(NEW_OSD)})
    rows += _the_rest(snapshot)
    return [
        *rows,
        *(of_upgrade(snapshot, snapshot.cluster.upgrade) if snapshot.cluster.upgrade else ()),
    ]


def progress(
    snapshot: ClusterSnapshot, plan: list[PlannedRow], left: list[PlannedRow]
) -> list[PlannedRow]:
    """An earlier outlook with what is done of it, and behind it what else is `left` now."""
    if deletion.is_due(snapshot):
        return left
    pending = {step.headline for step in left}
    if not all(host.online for host in snapshot.hosts.values()):  # what waits for those is not done
        heard = {name: replace(host, online=True) for name, host in snapshot.hosts.items()}
        pending |= {step.headline for step in pending_changes(replace(snapshot, hosts=heard))}
    homes = {
        (wish.name, host.name)
        for wish in snapshot.services
        for host, _ in snapshot.daemons(wish.name)
    }
    told = [
        msgspec.structs.replace(step, done=step.headline not in pending)
        for step in plan
        # A daemon that has gone to another host instead is neither
        if step.headline in pending
        or not step.headline.startswith(DEPLOY)
        or (step.service, step.host) in homes
    ]
    planned = {step.headline for step in plan}
    return told + [step for step in left if step.headline not in planned]


def _rank(wish: AppliedSpec) -> int:
    kind = wish.spec.service_type
    return (*FIRST, kind).index(kind)


def _with(snapshot: ClusterSnapshot, service: str, names: list[str]) -> ClusterSnapshot:
    """As it will be with these daemons: the next service goes where fewer are."""
    hosts = dict(snapshot.hosts)
    daemon = DaemonReport(snapshot.fsid, service.partition(".")[0], "", service)
    for name in names:
        if name in hosts and (report := hosts[name].report):
            hosts[name] = replace(
                hosts[name],
                report=msgspec.structs.replace(report, daemons=(*report.daemons, daemon)),
            )
    return replace(snapshot, hosts=hosts) if names else snapshot


def _daemons(snapshot: ClusterSnapshot, wish: AppliedSpec) -> Iterator[PlannedRow]:
    name, there = wish.name, snapshot.daemons(wish.name)
    effect = RESTARTS.get(wish.spec.service_type, "Its clients have to reconnect")
    if wish.service.deleting:
        for host, daemon in there:
            yield PlannedRow(
                f"Remove {daemon.name} from {host.name}",
                "interrupts",
                "The service stops; its data is kept",
                name,
                host.name,
            )
        return
    told = preview(snapshot, wish.spec)
    for each in told.adds:
        yield PlannedRow(f"{DEPLOY} {name} on {each.host}", service=name, host=each.host)
    for each in told.removes:
        yield PlannedRow(
            f"Remove {each.daemon} from {each.host}", "interrupts", effect, name, each.host
        )
    for host, daemon in there:
        if not wish.spec.unmanaged and is_outdated(wish.spec, daemon):
            yield PlannedRow(
                f"Restart {daemon.name} with its new options", "interrupts", effect, name, host.name
            )


def _osds(snapshot: ClusterSnapshot, wish: AppliedSpec) -> Iterator[PlannedRow]:
    if not isinstance(wish.spec, DriveGroupSpec) or wish.spec.unmanaged or wish.service.deleting:
        return
    has_data = bool(snapshot.osd_map and snapshot.osd_map.pools and snapshot.osd_map.osds)
    effect = "The empty disk is formatted" + (
        ", and gets its share of the data" if has_data else ""
    )
    for host in matching(wish.spec.placement, list(snapshot.hosts.values())):
        if not host.takes_daemons or host.report is None:
            continue
        if not host.report.disks and (host.report.disks_at is None or host.report.disks_error):
            yield PlannedRow(
                f"Scan the disks of {host.name}",
                "none",
                "Empty disks that match become OSDs",
                wish.name,
                host.name,
            )
        elif any(disk.available for disk in host.report.disks):
            for osd in choice_on(snapshot, wish.spec, host).osds:
                yield PlannedRow(
                    f"{NEW_OSD} {host.name}:{osd.data}",
                    "moves_data" if has_data else "none",
                    effect,
                    wish.name,
                    host.name,
                )


def _crush(snapshot: ClusterSnapshot, getting_osds: set[str]) -> Iterator[PlannedRow]:
    has_data = bool(snapshot.osd_map and snapshot.osd_map.pools and snapshot.osd_map.osds)
    impact = "moves_data" if has_data else "none"
    if domain := failure_domain.planned(snapshot, getting_osds):
        effect = f"Pools of the default CRUSH rule survive the loss of one {domain}"
        if domain == failure_domain.OSD:
            effect = "All replicas of an object may be on one host"
        yield PlannedRow(f"Place {failure_domain.words(domain)}", impact, effect)
    for host in locations.to_move(snapshot):
        yield PlannedRow(
            f"Move {host.name} to {locations.words(snapshot, host)} in the CRUSH map",
            impact,
            "Data is rebalanced according to the CRUSH rules",
            host=host.name,
        )


def _the_rest(snapshot: ClusterSnapshot) -> Iterator[PlannedRow]:
    for host in snapshot.hosts.values():
        for daemon in () if host.keeps_daemons else host.daemons(snapshot.fsid):
            if daemon.type == "osd":
                effect = "Its data is moved to other OSDs first"
                yield PlannedRow(
                    f"Drain and remove {daemon.name} on {host.name}",
                    "moves_data",
                    effect,
                    "osd",
                    host.name,
                )
    if stretch.is_due(snapshot):
        yield PlannedRow(
            "Enable stretch mode",
            "moves_data",
            "Every pool gets four replicas, two in each site; this cannot be undone",
        )
    for wanted in mirroring.missing(snapshot):
        yield PlannedRow(
            f"Mirror the pool {wanted['pool']} with {wanted['peer']}",
            "moves_data",
            "Its images are copied here",
            "rbd-mirror",
        )
    module = snapshot.cluster.mgr_module
    if module and module["state"] == "installed" and not mgr_module.is_on(snapshot):
        yield PlannedRow(
            "Make Calamari the backend of ceph orch", "none", "The managers restart", "mgr"
        )


def of_upgrade(snapshot: ClusterSnapshot, wanted: Upgrade) -> Iterator[PlannedRow]:
    version, seen = wanted["version"], set()
    chosen = upgrade.chosen(snapshot, wanted)
    servers = [daemon for _, daemon in chosen if daemon.type == "mds" and daemon.state != "stopped"]
    before, after = upgrade_cephfs.planned(snapshot)
    for host, daemon in chosen:
        if daemon in servers[:1]:
            effect = "One MDS serves the file system until all have been restarted"
            yield from (PlannedRow(headline, "interrupts", effect) for headline in before)
        if host.name not in seen and host.report and upgrade.old_packages(host, version):
            others = ", ".join(
                sorted({each.fsid for each in host.report.daemons} - {snapshot.fsid})
            )
            effect = f"These clusters share the packages, and get them as their daemons restart: {others}"
            yield PlannedRow(
                f"Install Ceph {version} on {host.name}",
                effect=effect if others else "",
                host=host.name,
            )
        seen.add(host.name)
        effect = RESTARTS.get(daemon.type, "Its clients have to reconnect")
        if daemon.type == "mon" and len(snapshot.mons) < 3:
            effect = "The cluster is unavailable until it is back"
        if daemon.state != "stopped":
            yield PlannedRow(
                f"Restart {daemon.name} with Ceph {version}", "interrupts", effect, host=host.name
            )
        if daemon in servers[-1:]:
            yield from map(PlannedRow, after)


def _deletion(snapshot: ClusterSnapshot) -> Iterator[PlannedRow]:
    left = [
        (host, daemon) for host in snapshot.hosts.values() for daemon in host.daemons(snapshot.fsid)
    ]
    for host, daemon in sorted(left, key=lambda it: deletion.rank(it[1].type)):
        yield PlannedRow(f"Remove {daemon.name} from {host.name}", "interrupts", host=host.name)
    disks = "are wiped" if snapshot.cluster.policy.get("wipe_disks") else "stay as they are"
    for name in snapshot.hosts:
        yield PlannedRow(
            f"Erase the cluster from {name}", "destroys_data", f"Its disks {disks}", host=name
        )
