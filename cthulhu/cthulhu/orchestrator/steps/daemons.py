"""Deploys and removes the daemons of all services except monitors and OSDs.

An offline host keeps its daemons, since they may still be running.
"""

from __future__ import annotations

from collections.abc import Iterator, Set
from dataclasses import replace

from calamari_agent.protocol import hosts

from .. import acceptances
from ..addresses import address_of, in_networks, why_no_address
from ..daemon_types import options_of, type_of
from ..reports import DaemonReport
from ..scheduler import DaemonPlace, schedule
from ..snapshot import AppliedSpec, ClusterSnapshot, HostState
from ..specs import ServiceSpec
from . import mgr_module
from .access import why_unavailable
from .interruptions import key_of, together
from .packages import install
from .step import Finding, Finished, Step, Wait, on_daemon, on_host

SEPARATE = ("mon", "osd")


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    for applied in snapshot.services:
        if applied.spec.service_type in SEPARATE:
            continue
        if applied.service.deleting:
            yield from _end(snapshot, applied)
        elif not applied.spec.unmanaged:
            yield from _reconcile(snapshot, applied)
    for service in acceptances.services(snapshot.cluster):
        if not _has_disruptions_left(snapshot, service):
            yield Finished(acceptances.key_of(service))


def _has_disruptions_left(snapshot: ClusterSnapshot, service: str) -> bool:
    if any(action["service"] == service for action in snapshot.cluster.daemon_actions):
        return True
    applied = snapshot.service(service)
    if not applied or not applied.is_managed or applied.spec.service_type in SEPARATE:
        return False
    places = schedule(snapshot, applied.spec)
    return bool(places.surplus) or any(
        place.daemon and is_outdated(applied.spec, place.daemon, place.port)
        for place in places.chosen
    )


def _reconcile(snapshot: ClusterSnapshot, applied: AppliedSpec) -> Iterator[Finding]:
    failed = snapshot.failed_hosts(applied.name)
    places = schedule(snapshot, applied.spec, failed)
    taken = {(host.name, daemon.id) for host, daemon in snapshot.daemons(applied.name)}
    for place in places.chosen:
        if place.daemon:
            yield from _reconfigure(snapshot, applied, place, place.daemon)
            continue
        name = free_id(applied, place, taken)
        taken.add((place.host.name, name))
        yield from create(snapshot, applied, place, name)
    if places.why:
        yield Wait(applied.name, places.why)
    is_replaced = not (failed and places.why) and all(
        place.daemon and place.host.state_of(place.daemon) == "running" for place in places.chosen
    )
    for host, daemon in places.surplus if is_replaced else ():
        yield from _remove(snapshot, applied, host, daemon)
    for _, daemon in (*places.kept, *(() if is_replaced else places.surplus)):
        yield Wait(applied.name, why_kept(daemon))


def why_kept(daemon: DaemonReport) -> str:
    return f"{daemon.name} stays until its replacements run"


def is_outdated(spec: ServiceSpec, daemon: DaemonReport, port: int | None = None) -> bool:
    """Whether it was deployed with other options than the spec has. `port`: that of its DaemonPlace."""
    if daemon.options is None or daemon.type in SEPARATE:
        return False
    elsewhere = bool(spec.networks) and not in_networks([daemon.address], spec.networks)
    return elsewhere or daemon.options != hosts.report_digest(options_of(spec, port))


def _reconfigure(
    snapshot: ClusterSnapshot, applied: AppliedSpec, place: DaemonPlace, daemon: DaemonReport
) -> Iterator[Finding]:
    if daemon.state == "stopped" or not is_outdated(applied.spec, daemon, place.port):
        return
    # Options that failed on one daemon are not tried on the next until that one runs again
    others = [each for _, each in snapshot.daemons(applied.name) if each != daemon]
    if daemon.state == "running" and any(
        each.state == "error" or key_of(each) in snapshot.failures for each in others
    ):
        yield Wait(applied.name, f"{daemon.name} is not reconfigured while another daemon fails")
        return
    for found in create(snapshot, applied, place, daemon.id, daemon):
        if isinstance(found, Step):
            yield from together(snapshot, [(place.host, daemon, found)], applied.name)
        else:
            yield found


def free_id(applied: AppliedSpec, place: DaemonPlace, taken: Set[tuple[str, str]]) -> str:
    number = 0
    while (place.host.name, name := daemon_id(applied, place, number)) in taken:
        number += 1
    return name


def create(
    snapshot: ClusterSnapshot,
    applied: AppliedSpec,
    place: DaemonPlace,
    identifier: str,
    there: DaemonReport | None = None,
) -> Iterator[Finding]:
    """Deploy a daemon, or reconfigure the one that is `there`."""
    host = place.host
    if why := why_unavailable(host):
        yield Wait(applied.name, why)
        return
    if not host.has_access(snapshot.fsid):
        return  # `access` comes first
    kind = applied.spec.service_type
    if type_of(kind).needs_osds and not _has_osds(snapshot):
        yield Wait(
            applied.name, f"{applied.name} keeps its data in the cluster, which has no OSD yet"
        )
        return
    if missing := install(snapshot, host, kind):
        yield missing
        return
    if kind == "mgr" and mgr_module.lacks(snapshot, host):
        yield mgr_module.put(snapshot, host)
        return
    name = f"{kind}.{identifier}"
    address = address_of(snapshot, host, place, applied.spec.networks)
    if not address:
        yield Wait(applied.name, why_no_address(host, applied.spec.networks))
        return
    yield on_host(
        snapshot,
        host,
        "create",
        {
            "type": kind,
            "id": identifier,
            "service": applied.name,
            "address": address,
            "options": options_of(applied.spec, place.port),
        },
        f"{'Reconfiguring' if there else 'Deploying'} {name} on {host.name}",
        key=key_of(there) if there else f"{applied.name} on {host.name}",
        about=name,
    )


def _has_osds(snapshot: ClusterSnapshot) -> bool:
    return snapshot.osd_map is not None and any(osd.up and osd.in_ for osd in snapshot.osd_map.osds)


def _end(snapshot: ClusterSnapshot, applied: AppliedSpec) -> Iterator[Finding]:
    """Remove all daemons of a service, then its spec."""
    left = snapshot.daemons(applied.name)
    for host, daemon in left:
        yield from _remove(snapshot, applied, host, daemon)
    if not left:
        yield Finished(applied.service)


def _remove(
    snapshot: ClusterSnapshot, applied: AppliedSpec, host: HostState, daemon: DaemonReport
) -> Iterator[Finding]:
    if not host.online:
        yield Wait(applied.name, f"{daemon.name} is to be removed, but {host.name} does not report")
        return
    step = on_daemon(snapshot, host, "remove", daemon.name, key=f"{applied.name} off {host.name}")
    override = acceptances.of(snapshot.cluster, applied.name)
    yield replace(step, override=override, accepted_with=f"calamari daemon remove {daemon.name}")


def daemon_id(applied: AppliedSpec, place: DaemonPlace, number: int = 0) -> str:
    """`cephfs.n2` of the service mds.cephfs; the second on that host is `cephfs.n2.2`."""
    asked = place.asked.name if place.asked is not None else ""
    parts = [asked] if asked else [applied.spec.service_id or "", place.host.name.partition(".")[0]]
    if number:
        parts.append(str(number + 1))
    return ".".join(part for part in parts if part)
