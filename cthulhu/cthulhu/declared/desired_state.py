"""A document in the orchestrator's rows: the ClusterSnapshot as it would have it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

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
"""Noted: the version whose rows have all been written."""


def is_applied(snapshot: ClusterSnapshot, row: Declaration) -> bool:
    return snapshot.cluster.annotations.get(APPLIED) == str(row.version)


def wished(
    snapshot: ClusterSnapshot,
    row: Declaration,
    document: Document,
    newcomers: Mapping[str, HostState],
    fsids: Mapping[str, str],
) -> ClusterSnapshot:
    """`fsids`: of all declared clusters, by name. Hosts and services go only if a document has named
    them before: what others have added stays."""
    if document.cluster.external:
        return snapshot
    hosts, labels = _hosts(snapshot, document, newcomers)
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
    then = replace(
        snapshot,
        name=row.name,
        hosts=hosts,
        services=services,
        cluster=replace(snapshot.cluster, policy=policy),
    )
    if "cradle" in snapshot.cluster.policy or (
        document.cluster.fsid is None
        and not snapshot.mons
        and "name" not in snapshot.cluster.policy
    ):
        policy["cradle"] = _cradle(then, document, snapshot.cluster.policy.get("cradle", ""))
    if not is_applied(snapshot, row):
        _begin(then, row, document)
    return then


def _begin(then: ClusterSnapshot, row: Declaration, document: Document) -> None:
    """What a new version starts once: whoever stops it afterwards is not overruled."""
    cluster, version = then.cluster, document.cluster.ceph_version
    is_begun = cluster.upgrade is not None and cluster.upgrade["version"] == version
    if version and not is_begun:
        is_behind = any(
            versions.numbers(old) < versions.numbers(version) for old in versions.running(then)
        )
        upgrade = Upgrade(version=version, types=[], hosts=[], services=[], limit=None, paused="")
        cluster.upgrade = upgrade if is_behind else None
    if bootstrap.is_due(then):
        cluster.note(failure_domain.KEY, failure_domain.NEW)
    for spec in document.hosts:
        host = then.hosts.get(spec.hostname)
        if host and spec.location and not locations.is_in_place(then, host):
            cluster.note(locations.KEY + host.name, locations.ASKED)
    if document.mgr.module and (not cluster.mgr_module or cluster.mgr_module["state"] == "leaving"):
        cluster.mgr_module = DesiredModule(
            state="installed", nonce=row.changed_at.isoformat(), former_backend=""
        )


def _cradle(then: ClusterSnapshot, document: Document, former: str) -> str:
    """It changes only while its host says that nothing is there: two would be two clusters."""
    host = then.hosts.get(former)
    if bootstrap.BORN in then.cluster.annotations or (
        host and (then.doing or not host.online or host.daemons(then.fsid))
    ):
        return former
    chosen = [place.host.name for place in schedule(then, document.services[0]).chosen]
    return former if former in chosen else next(iter(chosen), "")


def _hosts(
    snapshot: ClusterSnapshot, document: Document, newcomers: Mapping[str, HostState]
) -> tuple[dict[str, HostState], dict[str, list[str]]]:
    before = snapshot.cluster.policy.get("hosts", {})
    specs = {name: HostSpec(hostname=name, labels=[NO_SCHEDULE]) for name in before}
    specs |= {spec.hostname: spec for spec in document.hosts}
    hosts, labels = {**newcomers, **snapshot.hosts}, {}
    for name in sorted(specs.keys() & hosts.keys()):
        spec, old = specs[name], hosts[name].desired
        labels[name] = spec.labels
        wanted = replace(
            old,
            labels=sorted({*old.labels} - {*before.get(name, ())} | {*spec.labels}),
            location=spec.location or old.location,
            addr=old.addr if spec.addr == name else spec.addr,
            clusters=list(dict.fromkeys([*old.clusters, snapshot.fsid])),
        )
        hosts[name] = replace(hosts[name], desired=wanted)
    return dict(sorted(hosts.items())), labels


def _services(
    snapshot: ClusterSnapshot, row: Declaration, document: Document
) -> tuple[list[AppliedSpec], list[str]]:
    wishes = {wish.name: wish for wish in snapshot.services}
    specs = {spec.service_name(): spec for spec in document.services}
    dropped = wishes.keys() & {*snapshot.cluster.policy.get("services", ())} - specs.keys()
    for name in dropped:
        wishes[name] = replace(wishes[name], service=replace(wishes[name].service, deleting=True))
    for name, spec in specs.items():
        old = wishes[name].service if name in wishes else None
        if old is None or old.deleting or old.spec != spec.to_json():
            created = old.created_at if old else row.changed_at
            wishes[name] = AppliedSpec(
                DesiredService(
                    snapshot.fsid, name, spec.to_json(), created, row.changed_at, row.changed_by
                ),
                spec,
            )
    return [wishes[name] for name in sorted(wishes)], sorted({*specs, *dropped})


def differing(
    snapshot: ClusterSnapshot, then: ClusterSnapshot
) -> Iterator[DesiredHost | DesiredService]:
    """The rows that have to be written."""
    for name, host in then.hosts.items():
        if name not in snapshot.hosts or snapshot.hosts[name].desired != host.desired:
            yield host.desired
    for wish in then.services:
        if (old := snapshot.wish(wish.name)) is None or old.service != wish.service:
            yield wish.service
