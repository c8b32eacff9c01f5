"""Translates a cluster spec into the orchestrator's desired state."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ..aliases import BOOTSTRAP_HOST, BOOTSTRAPPED
from ..orchestrator import versions
from ..orchestrator.scheduler import schedule
from ..orchestrator.snapshot import NO_SCHEDULE, AppliedSpec, ClusterSnapshot, HostState
from ..orchestrator.specs import HostSpec
from ..orchestrator.steps import bootstrap, failure_domain, locations
from ..persistence.orchestrator import (
    Declaration,
    DesiredHost,
    DesiredModule,
    DesiredService,
    Policy,
    Upgrade,
)
from .document import Document

APPLIED = "document"
"""Annotation: the last version whose rows have all been written."""


def is_applied(snapshot: ClusterSnapshot, row: Declaration) -> bool:
    return snapshot.cluster.annotations.get(APPLIED) == str(row.version)


def desired_snapshot(
    snapshot: ClusterSnapshot,
    row: Declaration,
    document: Document,
    candidates: Mapping[str, HostState],
    fsids: Mapping[str, str],
) -> ClusterSnapshot:
    """`fsids` maps the names of all declared clusters. Only hosts and services that an earlier
    version listed are removed: what others have added stays."""
    if document.cluster.external:
        return snapshot
    hosts, labels = _hosts(snapshot, document, candidates)
    services, owned = _services(snapshot, row, document)
    preferred: dict[str, list[str]] = {}
    for step in row.plan:
        preferred.setdefault(step["service"], []).append(step["host"])
    policy = Policy(
        name=row.name,
        version=document.cluster.ceph_version,
        config=document.config,
        replace_after=document.mon.replace_after,
        spread=document.mon.spread,
        arbiter=document.mon.arbiter,
        mirroring=[
            {**each.to_json(), "fsid": fsids[each.peer]}
            for each in document.mirroring
            if each.peer in fsids
        ],
        preferred=preferred,
        hosts=labels,
        services=owned,
        wipe_disks=document.cleanup.wipe_disks,
    )
    target = replace(
        snapshot,
        name=row.name,
        hosts=hosts,
        services=services,
        cluster=replace(snapshot.cluster, policy=policy),
    )
    if BOOTSTRAP_HOST in snapshot.cluster.policy or (
        document.cluster.fsid is None
        and not snapshot.mons
        and "name" not in snapshot.cluster.policy
    ):
        policy[BOOTSTRAP_HOST] = _bootstrap_host(
            target, document, snapshot.cluster.policy.get(BOOTSTRAP_HOST, "")
        )
    if not is_applied(snapshot, row):
        _begin(target, row, document)
    return target


def _begin(target: ClusterSnapshot, row: Declaration, document: Document) -> None:
    """Start what a new version starts only once, so that an operator can stop it."""
    cluster, version = target.cluster, document.cluster.ceph_version
    is_begun = cluster.upgrade is not None and cluster.upgrade["version"] == version
    if version and not is_begun:
        is_behind = any(
            versions.numbers(old) < versions.numbers(version) for old in versions.running(target)
        )
        upgrade = Upgrade(version=version, types=[], hosts=[], services=[], limit=None, paused="")
        cluster.upgrade = upgrade if is_behind else None
    if bootstrap.is_due(target):
        cluster.annotate(failure_domain.KEY, failure_domain.NEW)
    for spec in document.hosts:
        host = target.hosts.get(spec.hostname)
        if host and spec.location and not locations.is_in_place(target, host):
            cluster.annotate(locations.KEY + host.name, locations.ASKED)
    if document.mgr.module and (not cluster.mgr_module or cluster.mgr_module["state"] == "leaving"):
        cluster.mgr_module = DesiredModule(
            state="installed", nonce=row.changed_at.isoformat(), former_backend=""
        )


def _bootstrap_host(target: ClusterSnapshot, document: Document, former: str) -> str:
    """Changes only if the former host reports no daemon; otherwise two clusters would form."""
    host = target.hosts.get(former)
    if BOOTSTRAPPED in target.cluster.annotations or (
        host and (target.in_progress or not host.online or host.daemons(target.fsid))
    ):
        return former
    chosen = [place.host.name for place in schedule(target, document.services[0]).chosen]
    return former if former in chosen else next(iter(chosen), "")


def _hosts(
    snapshot: ClusterSnapshot, document: Document, candidates: Mapping[str, HostState]
) -> tuple[dict[str, HostState], dict[str, list[str]]]:
    before = snapshot.cluster.policy.get("hosts", {})
    specs = {name: HostSpec(hostname=name, labels=[NO_SCHEDULE]) for name in before}
    specs |= {spec.hostname: spec for spec in document.hosts}
    hosts, labels = {**candidates, **snapshot.hosts}, {}
    for name in sorted(specs.keys() & hosts.keys()):
        spec, old = specs[name], hosts[name].desired
        labels[name] = spec.labels
        desired = replace(
            old,
            labels=sorted({*old.labels} - {*before.get(name, ())} | {*spec.labels}),
            location=spec.location or old.location,
            addr=old.addr if spec.addr == name else spec.addr,
            clusters=list(dict.fromkeys([*old.clusters, snapshot.fsid])),
        )
        hosts[name] = replace(hosts[name], desired=desired)
    return dict(sorted(hosts.items())), labels


def _services(
    snapshot: ClusterSnapshot, row: Declaration, document: Document
) -> tuple[list[AppliedSpec], list[str]]:
    applied = {applied.name: applied for applied in snapshot.services}
    specs = {spec.service_name(): spec for spec in document.services}
    owned = {*snapshot.cluster.policy.get("services", ())}
    if is_applied(snapshot, row):
        # A later release may read this version differently, which must not select other disks
        written = {
            name: applied[name].spec
            for name in owned & applied.keys()
            if applied[name].service.changed_at <= row.changed_at
            and not applied[name].service.deleting
        }
        specs = {name: specs[name] for name in owned & specs.keys()} | written
    dropped = applied.keys() & owned - specs.keys()
    for name in dropped:
        applied[name] = replace(
            applied[name], service=replace(applied[name].service, deleting=True)
        )
    for name, spec in specs.items():
        old = applied[name].service if name in applied else None
        if old is None or old.deleting or old.spec != spec.to_json():
            created = old.created_at if old else row.changed_at
            applied[name] = AppliedSpec(
                DesiredService(
                    snapshot.fsid, name, spec.to_json(), created, row.changed_at, row.changed_by
                ),
                spec,
            )
    return [applied[name] for name in sorted(applied)], sorted({*specs, *dropped})


def differing(
    snapshot: ClusterSnapshot, target: ClusterSnapshot
) -> Iterator[DesiredHost | DesiredService]:
    """The rows that have to be written."""
    for name, host in target.hosts.items():
        if name not in snapshot.hosts or snapshot.hosts[name].desired != host.desired:
            yield host.desired
    for applied in target.services:
        if (old := snapshot.service(applied.name)) is None or old.service != applied.service:
            yield applied.service
