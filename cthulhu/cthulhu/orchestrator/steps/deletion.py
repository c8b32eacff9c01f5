"""Deletes a cluster: dependent daemons first, monitors last, then its files on the hosts.

No step needs the cluster to respond, and no other step runs meanwhile.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ..refusal import ANY_OUTAGE
from ..snapshot import ClusterSnapshot
from .step import Finding, Wait, on_daemon, on_host

DELETING = "deleting"
LAST = ("mds", "osd", "mgr", "mon")


def is_due(snapshot: ClusterSnapshot) -> bool:
    return DELETING in snapshot.cluster.annotations


def is_done(snapshot: ClusterSnapshot) -> bool:
    return not snapshot.in_progress and not any(steps(snapshot))


def rank(kind: str) -> int:
    return LAST.index(kind) if kind in LAST else -1


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    hosts = [host for host in snapshot.hosts.values() if host.online or not host.desired.deleting]
    left = [(host, d) for host in hosts for d in host.daemons(snapshot.fsid) if host.online]
    first = min((rank(daemon.type) for _, daemon in left), default=None)
    for host, daemon in left:
        if rank(daemon.type) == first:
            key = f"end {daemon.name}"
            step = on_daemon(snapshot, host, "remove", daemon.name, key=key, last=True)
            yield replace(step, override=ANY_OUTAGE)  # the deletion was confirmed
    for host in hosts:
        if not host.online:
            yield Wait(
                host.name, f"{host.name} does not report: bring it back, or remove it as dead"
            )
        elif not left and host.report and snapshot.fsid in host.report.clusters:
            given = {"disks": snapshot.cluster.policy.get("wipe_disks", False)}
            headline = f"Erasing {snapshot.name} from {host.name}"
            yield on_host(snapshot, host, "erase", given, headline, key=f"erase {host.name}")
