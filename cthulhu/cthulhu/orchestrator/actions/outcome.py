"""Judges a change of hosts and services by the steps that the reconciler would take after it."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace

from calamari_api.risks import CANNOT_CHECK, FORMATS_DISKS, Override, Risk

from ...errors import listed
from ...persistence.orchestrator import DesiredHost
from ...requests.plan import Plan
from ...risk_check import require_accepted
from .. import acceptances, removal_risks
from ..engine import Engine
from ..preview import preview, restarts
from ..scheduler import schedule
from ..snapshot import ClusterSnapshot, HostState
from ..specs import DriveGroupSpec
from ..steps import locations, settings
from ..steps.daemons import SEPARATE
from ..steps.host_removal import osds_on
from ..steps.osds import choice_on, hosts_of
from . import options

MOST_NAMES = 5


def with_host(engine: Engine, changed: DesiredHost) -> list[ClusterSnapshot]:
    """Return the snapshot of each cluster of a host whose changes are not stored yet."""
    state = engine.hosts.state_of(changed)
    return [
        replace(snapshot, hosts=dict(sorted({**snapshot.hosts, changed.name: state}.items())))
        for snapshot in map(engine.snapshot, changed.clusters)
    ]


@contextmanager
def accepted(
    engine: Engine,
    targets: Sequence[ClusterSnapshot],
    override: Override,
    more: Iterable[Risk] = (),
    named: Container[str] = (),
) -> Iterator[None]:
    """Check the clusters as they would be after the change, which the caller stores in the block.

    `more` are its other risks, and `named` the services whose specs the call itself has. It may query
    the clusters. Raises Conflict.
    """
    risks, later = list(more), {}
    for target in targets:
        engine.before_change(target)
        found, later[target.fsid] = risks_of(engine, target, named)
        risks += found
    require_accepted(override, risks)
    yield
    for fsid, by_service in later.items():
        keep(engine, fsid, by_service, override)


def risks_of(
    engine: Engine, target: ClusterSnapshot, named: Container[str]
) -> tuple[list[Risk], dict[str, list[Risk]]]:
    """Return the risks that a change adds to one cluster, and its `outages` for `keep`."""
    before, later = engine.snapshot(target.fsid), outages(engine, target)
    earlier = outages(engine, before) if any(map(certain, later.values())) else {}
    risks = _of_monitors(before, target)
    for service, found in later.items():
        risks += [risk for risk in certain(found) if risk not in earlier.get(service, ())]
    risks += _of_new_hosts(before, target, named)
    risks += _of_locations(engine, before, target)
    risks += of_options(engine, before, target)
    return risks, later


def keep(
    engine: Engine, fsid: str, risks: Mapping[str, Sequence[Risk]], override: Override
) -> None:
    """Let the steps of each subject take those of its risks that the caller has accepted."""
    cluster = engine.cluster(fsid)
    changes = [
        acceptances.keep(cluster, subject, filter(override.accepts, certain(found)))
        for subject, found in risks.items()
    ]
    if any(changes):
        engine.desired.save_cluster(cluster)


def outages(engine: Engine, snapshot: ClusterSnapshot) -> dict[str, list[Risk]]:
    """Return by service the risks of the pending restarts and removals that no standby covers."""
    found = {}
    for applied in snapshot.services:
        if not applied.is_managed or applied.spec.service_type in SEPARATE:
            continue
        places = schedule(snapshot, applied.spec)
        groups = [[each.daemon] for each in restarts(applied.spec, places)]
        if all(place.daemon for place in places.chosen):  # otherwise successors run first
            groups.append([daemon.name for _, daemon in places.surplus])
        if risks := without_standby(engine, snapshot.fsid, groups):
            found[applied.name] = risks
    return found


def without_standby(engine: Engine, fsid: str, groups: Sequence[Sequence[str]]) -> list[Risk]:
    """Return the risks of stopping each group of daemons that waiting would not cure.

    If the cluster does not answer, that is among them as `cannot_check`.
    """
    names = [name for group in groups for name in group if not name.startswith("osd.")]
    if not names:
        return []
    with engine.admission({fsid: names}) as checks:
        return [
            objection.risk
            for group in groups
            for objection in checks[fsid].objections(it for it in group if it in names)
            if objection.unavoidable or not objection.known
        ]


def certain(outages: Iterable[Risk]) -> list[Risk]:
    """Leave out what is not known. It refuses nothing, because each step is checked in its turn."""
    return [risk for risk in outages if risk.code != CANNOT_CHECK]


def _planned_monitors(snapshot: ClusterSnapshot) -> int:
    """Return how many monitors there will be when their service has reached its spec."""
    stored = snapshot.service("mon")
    if stored is None:
        return len(snapshot.mons)
    plan = preview(snapshot, stored.spec)
    return len(snapshot.mons) + len(plan.adds) - len(plan.removes)


def _of_monitors(before: ClusterSnapshot, target: ClusterSnapshot) -> list[Risk]:
    now = min(len(before.mons), _planned_monitors(before))
    return removal_risks.of_monitors(now, _planned_monitors(target))


def _of_new_hosts(
    before: ClusterSnapshot, target: ClusterSnapshot, named: Container[str]
) -> Iterator[Risk]:
    """Yield a risk for each host that joins, if an OSD service from an earlier call takes its disks."""
    # One that does not report now gets its OSDs as soon as it does
    new = {
        name: replace(host, online=True)
        for name, host in target.hosts.items()
        if name not in before.hosts
    }
    target = replace(target, hosts={**target.hosts, **new})
    for applied in target.services if new else ():
        group = applied.spec
        if isinstance(group, DriveGroupSpec) and applied.is_managed and applied.name not in named:
            for host in hosts_of(target, group):
                if host.name in new and (disks := _taken_disks(target, group, host)):
                    detail = (
                        f"The service {applied.name} would format {disks} of {host.name} at once"
                    )
                    yield Risk.of(FORMATS_DISKS, detail, [host.name])


def _taken_disks(snapshot: ClusterSnapshot, group: DriveGroupSpec, host: HostState) -> str:
    if not host.takes_daemons or host.report is None:
        return ""
    if not host.report.knows_disks:
        return "the blank disks"
    osds = choice_on(snapshot, group, host).osds
    paths = {path for osd in osds for path in (osd.data, osd.db, osd.wal) if path}
    return listed(sorted(paths), MOST_NAMES) if paths else ""


def _of_locations(engine: Engine, before: ClusterSnapshot, target: ClusterSnapshot) -> list[Risk]:
    former = {name: host.desired.location for name, host in before.hosts.items()}
    # A cluster spec also asks again for the location that a host has already
    asked = target.cluster.annotations.keys() - before.cluster.annotations.keys()
    moved = [
        host
        for name, host in target.hosts.items()
        if host.desired.location
        if host.desired.location != former.get(name) or locations.KEY + name in asked
    ]
    if moved and target.current and target.osd_map:
        # Hosts are often given their locations one call after the other, faster than they move
        pending = locations.to_move(before)
        names = {host.name for host in (*pending, *moved)}
        plans = locations.plans(target, (it for it in target.hosts.values() if it.name in names))
        risks = _judged(engine, target, plans)
        earlier = _judged(engine, before, locations.plans(before, pending)) if risks else []
        return [risk for risk in risks if risk not in earlier]
    used = [it.name for it in moved if it.daemons(target.fsid) or osds_on(target, it.name)]
    detail = (
        f"It is not known what a new location of {listed(used, MOST_NAMES)} does to the PGs,"
        " because no monitor is in contact"
    )
    return [Risk.of(CANNOT_CHECK, detail, used)] if used else []


def of_options(engine: Engine, before: ClusterSnapshot, target: ClusterSnapshot) -> list[Risk]:
    """Return the risks of the specs' `config`, also for a cluster that does not exist yet."""
    earlier = [step.plan.commands for step in settings.missing(before)]
    plans = [step.plan for step in settings.missing(target) if step.plan.commands not in earlier]
    if target.osd_map:
        return _judged(engine, target, plans)
    given = (arguments for plan in plans for _, arguments in plan.commands)
    return options.risks_without_maps((it["name"], it["value"]) for it in given if "value" in it)


def _judged(engine: Engine, snapshot: ClusterSnapshot, plans: Sequence[Plan]) -> list[Risk]:
    """Return what the guard finds against these plans together."""
    if not plans:
        return []
    view = engine.cluster_of(snapshot.fsid).view
    commands = [command for plan in plans for command in plan.commands]
    return engine.guard.risks_of(view, Plan(kind=plans[0].kind, headline="", commands=commands))
