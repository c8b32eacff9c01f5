"""Removes hosts: revokes their cephx keys, and purges the daemons of a dead one."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from calamari_api.risks import LAST_ADMIN_HOST, Risk

from ...rados.osds.commands import plan_removal
from .. import acceptances
from ..refusal import how_to_accept
from ..reports import ACTIVE
from ..snapshot import ClusterSnapshot, HostState
from .monitors import gone
from .step import Finding, Finished, Wait, by_monitors, on_host


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    for host in snapshot.hosts.values():
        if host.desired.deleting:
            yield from _leave(snapshot, host)


def _leave(snapshot: ClusterSnapshot, host: HostState) -> Iterator[Finding]:
    subject = acceptances.of_host(host.name)
    if not snapshot.current:
        yield Wait(host.name, "No monitor is in contact")
        return
    if host.online and host.report and snapshot.fsid in host.report.clusters:
        if risks := acceptances.of(snapshot.cluster, subject).remaining(of_keyring(snapshot, host)):
            advice = how_to_accept(f"calamari host remove {host.name}", risks)
            yield Wait(host.name, f"{risks[0].detail}. {advice}", needs_person=True)
            return
        headline = f"Removing {host.name} from {snapshot.name}"
        yield on_host(snapshot, host, "leave", {}, headline, key=f"leave {host.name}")
        return
    if first := next(_left_behind(snapshot, host), None):
        yield first
        return
    revoke = f"revoke {host.name} {host.desired.added_at.timestamp()}"
    able = [
        each
        for each in snapshot.hosts.values()
        if each is not host and each.has_access(snapshot.fsid)
    ]
    other = next((each for each in able if each.online), None)
    if revoke in snapshot.done or not able:
        yield Finished(host.desired)
        if (key := acceptances.key_of(subject)) in snapshot.cluster.annotations:
            yield Finished(key)
    elif other is None:
        yield Wait(host.name, f"No online host can revoke the cephx key of {host.name}")
    else:
        headline = f"Revoking the cephx key of {host.name}"
        yield on_host(
            snapshot,
            other,
            "revoke_access",
            {"host": host.name},
            headline,
            key=revoke,
            about=host.name,
            resource="host",
        )


def of_keyring(snapshot: ClusterSnapshot, host: HostState) -> list[Risk]:
    """Return the risk that the host takes the cluster's only admin keyring along."""

    def keyring(there: HostState) -> str:
        access = there.report.clusters.get(snapshot.fsid) if there.report else None
        return access.admin_keyring if access else ""

    others = (it for it in snapshot.hosts.values() if it is not host and not it.desired.deleting)
    if not host.online or keyring(host) != "ours" or any(map(keyring, others)):
        return []
    detail = (
        f"The keyring of client.admin would be deleted from /etc/ceph on {host.name}, and no other"
        f" host of {snapshot.name} has it: copy it to one first"
    )
    return [Risk.of(LAST_ADMIN_HOST, detail, [host.name])]


def _left_behind(snapshot: ClusterSnapshot, host: HostState) -> Iterator[Finding]:
    for mon in snapshot.mons:
        if mon.host == host.name:
            in_quorum = sum(other.in_quorum for other in snapshot.mons if other is not mon)
            if in_quorum * 2 <= len(snapshot.mons) - 1:
                yield Wait(
                    host.name,
                    f"mon.{mon.name} stays in the monmap: the others would have no quorum",
                )
            else:
                yield gone(snapshot, mon.name)
    if snapshot.osd_map is None:
        return
    for osd_id in osds_on(snapshot, host.name):
        osd = snapshot.osd_map.osd_by_id[osd_id]
        if osd.up:
            yield Wait(host.name, f"osd.{osd_id} is up")
        else:
            plan = plan_removal(osd, f"{snapshot.name}-osd.{osd_id}", "purge", force=True)
            yield by_monitors(plan, key=f"purge osd.{osd_id}", about=f"osd.{osd_id}")


def osds_on(snapshot: ClusterSnapshot, host: str) -> list[int]:
    """The OSDs that the host runs, wherever they are in the CRUSH map. The host's bucket decides
    for an OSD that no host reports, or several do."""
    nodes = snapshot.osd_map.tree.nodes if snapshot.osd_map else ()
    in_bucket = {
        child for node in nodes if node.name == host for child in node.children if child >= 0
    }
    reporters: defaultdict[int, list[str]] = defaultdict(list)
    for there, daemon in snapshot.all_daemons():
        osd = snapshot.osd(int(daemon.id)) if daemon.type == "osd" else None
        # What an earlier OSD with this id has left behind does not count
        if osd and (daemon.uuid == osd.uuid if daemon.uuid else daemon.state in ACTIVE):
            reporters[osd.id].append(there.name)
    homes = {number: names[0] for number, names in reporters.items() if len(names) == 1}
    own = {number for number, name in homes.items() if name == host}
    return sorted(own | (in_bucket - homes.keys()))
