"""Sets up RBD mirroring peers for pools."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ..host_runner import PreliminaryCall
from ..snapshot import ClusterSnapshot
from .step import Finding, Wait, on_host


def key_of(desired: Mapping[str, str]) -> str:
    return f"mirror {desired['pool']} {desired['fsid']}"


def missing(snapshot: ClusterSnapshot) -> list[dict[str, str]]:
    desired = snapshot.cluster.policy.get("mirroring", [])
    return [
        each for each in desired if snapshot.cluster.annotations.get(key_of(each)) != each["mode"]
    ]


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    for desired in missing(snapshot):
        pool, peer, key = desired["pool"], desired["peer"], key_of(desired)
        host = next((host for host, _ in snapshot.daemons("rbd-mirror") if host.online), None)
        if snapshot.osd_map is None or all(each.name != pool for each in snapshot.osd_map.pools):
            yield Wait(
                "rbd-mirror", f"There is no pool {pool} to mirror: create it here and in {peer}"
            )
        elif desired["fsid"] not in snapshot.peers:
            yield Wait("rbd-mirror", f"No managed host of {peer} reports")
        elif host is not None and host.report is not None:
            both = {"pool": pool, "mode": desired["mode"]}
            theirs = {
                **both,
                "fsid": desired["fsid"],
                "site": peer,
                "public_key": host.report.public_key,
            }
            first = PreliminaryCall(
                snapshot.peers[desired["fsid"]], "ceph_daemon.give_peer", theirs, gives=True
            )
            headline = f"Mirroring the pool {pool} with {peer}"
            step = on_host(
                snapshot,
                host,
                "take_peer",
                {**both, "site": snapshot.name},
                headline,
                key=key,
                about="rbd-mirror",
                first=first,
            )
            yield step.annotating(key, desired["mode"])
