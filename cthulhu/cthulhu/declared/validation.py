"""Validates a cluster spec against the existing hosts and clusters."""

from __future__ import annotations

from collections.abc import Mapping

from ..orchestrator import versions
from ..orchestrator.actions.services import check_hosts
from ..orchestrator.addresses import in_networks
from ..orchestrator.scheduler import matching
from ..orchestrator.snapshot import ClusterSnapshot, HostState
from ..orchestrator.specs.errors import inside
from .document import Document
from .fields import require


def check(
    snapshot: ClusterSnapshot,
    target: ClusterSnapshot,
    document: Document,
    others: Mapping[str, Document],
) -> None:
    """`target` is the snapshot with the spec applied. Raises Invalid."""
    named = {spec.hostname: spec for spec in document.hosts}
    if document.cluster.ceph_version:
        versions.check(snapshot, document.cluster.ceph_version, "ceph_version")
    for spec in document.services:
        with inside(spec.service_name()):
            check_hosts(target, spec, named.keys())
    for mirror in document.mirroring:
        require(
            mirror.peer in others,
            "mirroring",
            f"No other cluster is declared as {mirror.peer}",
            "Declare or adopt it first",
        )
    for name, other in others.items():
        for theirs in other.hosts:
            ours = named.get(theirs.hostname, theirs)
            agree = ours.location == theirs.location or not (ours.location and theirs.location)
            agree &= ours.addr == theirs.addr or ours.hostname in (ours.addr, theirs.addr)
            require(
                agree,
                "hosts",
                f"{name} gives {ours.hostname} another location or address",
                "Set it in only one spec, or to the same value in both",
            )
    for name in target.cluster.policy["hosts"]:
        host = target.hosts[name]
        if name not in named:
            require(
                len(host.desired.clusters) == 1,
                "hosts",
                f"{name} also serves another cluster, whose daemons would be drained too",
                "Keep it, and change the placements",
            )
        elif host.report and document.networks.public:
            addresses = [each.address for each in host.report.addresses]
            require(
                in_networks(addresses, document.networks.public),
                "networks.public",
                f"{name} has no address in this network",
                f"It has {', '.join(addresses)}",
            )
    is_stretched = snapshot.osd_map and snapshot.osd_map.stretch_mode.get("stretch_mode_enabled")
    if is_stretched and (held := snapshot.cluster.policy.get("arbiter")):
        require(
            document.mon.arbiter == held, "mon.arbiter", "Stretch mode is on", "Keep the arbiter"
        )
    if not document.mon.unmanaged:
        _check_monitors([host for host in target.hosts.values() if host.keeps_daemons], document)


def _check_monitors(hosts: list[HostState], document: Document) -> None:
    placement = document.services[0].placement
    kind, arbiter = document.mon.spread, document.mon.arbiter
    placed_on, count = matching(placement, hosts), placement.count or 0
    require(
        len(placed_on) >= count,
        "mon.count",
        f"{count} monitors need as many hosts, but only {len(placed_on)} match",
        "Add hosts, or lower the count",
    )
    if not kind:
        return
    for host in placed_on:
        require(
            kind in host.desired.location,
            "mon.spread",
            f"{host.name} is in no {kind}",
            f"Give it `location: {{{kind}: NAME}}`",
        )
    domains = sorted({host.desired.location[kind] for host in placed_on})
    detail = f"The hosts are in {', '.join(domains)}"
    require(
        len(domains) >= min(3, count),
        "mon.spread",
        detail,
        "Use three failure domains, so that the quorum survives the loss of one",
    )
    if arbiter:
        require(
            len(domains) == 3 and arbiter in domains,
            "mon.arbiter",
            detail,
            "Use exactly three failure domains, one of which is the arbiter",
        )
        there = [host for host in hosts if host.desired.location.get(kind) == arbiter]
        for spec in document.services:
            wrong = spec.service_type == "osd" and matching(spec.placement, there)
            require(
                not wrong,
                "osds",
                f"{spec.service_name()} would put OSDs into {arbiter}",
                "An arbiter holds no data: narrow the placement",
            )
