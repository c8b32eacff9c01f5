"""Deploys and removes the daemons of all services except monitors and OSDs.

An offline host keeps its daemons, since they may still be running.
"""

from __future__ import annotations

from collections.abc import Iterator, Set

from calamari_agent.managing import digest

from ..addresses import address_of, in_networks, why_no_address
from ..daemon_types import type_of
from ..reports import DaemonReport
from ..scheduler import Place, schedule
from ..snapshot import AppliedSpec, ClusterSnapshot, HostState
from ..specs import ServiceSpec
from . import mgr_module
from .access import why_unavailable
from .interruptions import key_of, when_safe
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


def _reconcile(snapshot: ClusterSnapshot, applied: AppliedSpec) -> Iterator[Finding]:
    there = {
        (host.name, daemon.id): (host, daemon)
        for host, daemon in snapshot.daemons(applied.name)
        if daemon.type == applied.spec.service_type
    }
    failed = frozenset(
        key.rpartition(" on ")[2]
        for key in snapshot.failures
        if key.startswith(f"{applied.name} on ")
    )
    places = schedule(snapshot, applied.spec, failed)
    desired: set[tuple[str, str]] = set()
    for place in places.chosen:
        known = [key for key in there if key[0] == place.host.name and key not in desired]
        if known:
            desired.add(known[0])
            yield from _reconfigure(snapshot, applied, place, there[known[0]][1])
            continue
        name = free_id(applied, place, there.keys() | desired)
        desired.add((place.host.name, name))
        yield from create(snapshot, applied, place, name)
    if places.why:
        yield Wait(applied.name, places.why)
    serving = [there[key] for key in desired & there.keys()]
    running = sum(host.online and daemon.state == "running" for host, daemon in serving)
    is_replaced = running == len(desired) and not (failed and places.why)
    for key in sorted(there.keys() - desired):
        if is_replaced:
            yield from _remove(snapshot, applied, *there[key], last=not desired)
        else:
            yield Wait(applied.name, f"{there[key][1].name} stays until its replacements run")


def is_outdated(spec: ServiceSpec, daemon: DaemonReport) -> bool:
    """Whether it was deployed with other options than the spec has."""
    if daemon.options is None or daemon.type in SEPARATE:
        return False
    elsewhere = bool(spec.networks) and not in_networks([daemon.address], spec.networks)
    return elsewhere or daemon.options != digest.of(options_of(spec))


def _reconfigure(
    snapshot: ClusterSnapshot, applied: AppliedSpec, place: Place, daemon: DaemonReport
) -> Iterator[Finding]:
    if daemon.state == "stopped" or not is_outdated(applied.spec, daemon):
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
            yield from when_safe(snapshot, place.host, daemon, found)
        else:
            yield found


def free_id(applied: AppliedSpec, place: Place, taken: Set[tuple[str, str]]) -> str:
    number = 0
    while (place.host.name, name := daemon_id(applied, place, number)) in taken:
        number += 1
    return name


def create(
    snapshot: ClusterSnapshot,
    applied: AppliedSpec,
    place: Place,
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
            "options": options_of(applied.spec),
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
        yield from _remove(snapshot, applied, host, daemon, last=False)
    if not left:
        yield Finished(applied.service)


def _remove(
    snapshot: ClusterSnapshot,
    applied: AppliedSpec,
    host: HostState,
    daemon: DaemonReport,
    last: bool,
) -> Iterator[Finding]:
    if last and daemon.type == "mgr":
        yield Wait(applied.name, f"mgr.{daemon.id} stays until another manager runs")
        return
    if not host.online:
        yield Wait(applied.name, f"{daemon.name} is to be removed, but {host.name} does not report")
        return
    yield on_daemon(snapshot, host, "remove", daemon.name, key=f"{applied.name} off {host.name}")


def daemon_id(applied: AppliedSpec, place: Place, number: int = 0) -> str:
    """`cephfs.n2` of the service mds.cephfs; the second on that host is `cephfs.n2.2`."""
    asked = place.asked.name if place.asked is not None else ""
    parts = [asked] if asked else [applied.spec.service_id or "", place.host.name.partition(".")[0]]
    if number:
        parts.append(str(number + 1))
    return ".".join(part for part in parts if part)


def options_of(desired: ServiceSpec) -> dict[str, object]:
    """The spec's options for the daemons themselves."""
    spec = desired.to_json()
    given = {**spec, **(spec.get("spec") or {})}
    known = type_of(desired.service_type).options
    return {name: given[name] for name in known if given.get(name) is not None}
