"""Gives each host of a cluster its ceph.conf and the keyrings to deploy daemons."""

from __future__ import annotations

from collections.abc import Iterator

from ..host_runner import PreliminaryCall
from ..snapshot import ClusterSnapshot, HostState
from .step import Finding, Wait, on_host


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    donors = [
        host for host in snapshot.hosts.values() if host.online and host.has_access(snapshot.fsid)
    ]
    donors.sort(key=lambda host: not any(d.type == "mon" for d in host.daemons(snapshot.fsid)))
    for host in snapshot.hosts.values():
        if host.desired.deleting or not is_needed(snapshot, host):
            continue
        if why := why_unavailable(host):
            yield Wait(host.name, why)
        elif not donors:
            yield Wait(host.name, _NO_DONOR)
        else:
            assert host.report is not None
            given = {"fsid": snapshot.fsid, "host": host.name, "public_key": host.report.public_key}
            donor, key = donors[0].desired.minion_id, f"access {host.name}"
            first = PreliminaryCall(donor, "ceph_daemon.give_access", given, gives=True)
            headline = f"Copying ceph.conf and keyrings of {snapshot.name} to {host.name}"
            yield on_host(snapshot, host, "take_access", {}, headline, key=key, first=first)


def is_needed(snapshot: ClusterSnapshot, host: HostState) -> bool:
    """A host that already has daemons is left alone until there is something to do."""
    if host.has_access(snapshot.fsid):
        return False
    return not host.daemons(snapshot.fsid) or _has_desired_state(snapshot)


def _has_desired_state(snapshot: ClusterSnapshot) -> bool:
    cluster = snapshot.cluster
    return any(not applied.spec.unmanaged for applied in snapshot.services) or bool(
        snapshot.removals or cluster.daemon_actions or cluster.upgrade or cluster.mgr_module
    )


_NO_DONOR = (
    "No online host has a keyring to deploy daemons of this cluster: let Calamari manage a"
    " host with a monitor (calamari: manage: true in its minion's configuration), and add it first"
)


def why_unavailable(host: HostState) -> str:
    """Why no step can run on the host now; empty if one can."""
    if host.report is None:
        return f"{host.name} has not yet reported whether it is managed"
    if not host.report.manage:
        return f"{host.name} is not managed: set `calamari: manage: true` in its minion config"
    return "" if host.online else f"{host.name} does not report"
