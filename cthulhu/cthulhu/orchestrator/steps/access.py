"""Each host of a cluster has its ceph.conf and the keys with which daemons are made."""

from __future__ import annotations

from collections.abc import Iterator

from ...requests.host_runner import Question
from ..world import HostNow, World
from .step import Finding, Wait, on_host


def steps(world: World) -> Iterator[Finding]:
    givers = [host for host in world.hosts.values() if host.online and host.has_access(world.fsid)]
    givers.sort(key=lambda host: not any(d.type == "mon" for d in host.daemons(world.fsid)))
    for host in world.hosts.values():
        if host.wanted.leaving or not is_needed(world, host):
            continue
        if why := why_not_yet(host):
            yield Wait(host.name, why)
        elif not givers:
            yield Wait(host.name, _NO_GIVER)
        else:
            assert host.report is not None
            giver = givers[0]
            yield on_host(
                world,
                host,
                "take_access",
                {},
                f"Letting {host.name} make daemons of {world.name}",
                key=f"access {host.name}",
                about=host.name,
                resource="host",
                first=Question(
                    minion=giver.wanted.minion_id,
                    function="ceph_daemon.give_access",
                    arguments={
                        "fsid": world.fsid,
                        "host": host.name,
                        "public_key": host.report.public_key,
                    },
                    gives=True,
                ),
            )


def is_needed(world: World, host: HostNow) -> bool:
    """A host that has daemons already is adopted as it is, until there is something to do."""
    if host.has_access(world.fsid):
        return False
    return not host.daemons(world.fsid) or _is_anything_wanted(world)


def _is_anything_wanted(world: World) -> bool:
    cluster = world.cluster
    return any(not wish.spec.unmanaged for wish in world.services) or bool(
        world.removals or cluster.errands or cluster.upgrade or cluster.mgr_module
    )


_NO_GIVER = (
    "No host that reports has a key with which daemons of this cluster are made: let Calamari manage a"
    " host with a monitor (calamari: manage: true in its minion's configuration), and add it first"
)


def why_not_yet(host: HostNow) -> str:
    """Why nothing can be done on a host now; empty when something can."""
    if host.report is None:
        return f"{host.name} has not told whether it lets Calamari run daemons"
    if not host.report.manage:
        return (
            f"{host.name} only reports: set `calamari: manage: true` in its minion's configuration"
        )
    return "" if host.online else f"{host.name} does not report"
