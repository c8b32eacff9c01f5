"""Daemons of every type but monitors and OSDs: as many as wanted, where they belong.

A host that does not report keeps what it had: nobody knows that those daemons do not run.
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
from .access import why_not_yet
from .interruptions import key_of, when_safe
from .packages import install
from .step import Finding, Fulfilled, Step, Wait, on_host

OF_THEIR_OWN = ("mon", "osd")


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    for wish in snapshot.services:
        if wish.spec.service_type in OF_THEIR_OWN:
            continue
        if wish.service.deleting:
            yield from _end(snapshot, wish)
        elif not wish.spec.unmanaged:
            yield from _follow(snapshot, wish)


def _follow(snapshot: ClusterSnapshot, wish: AppliedSpec) -> Iterator[Finding]:
    there = {
        (host.name, daemon.id): (host, daemon)
        for host, daemon in snapshot.daemons(wish.name)
        if daemon.type == wish.spec.service_type
    }
    unfit = frozenset(
        key.rpartition(" on ")[2] for key in snapshot.failures if key.startswith(f"{wish.name} on ")
    )
    places = schedule(snapshot, wish.spec, unfit)
    wanted: set[tuple[str, str]] = set()
    for place in places.chosen:
        known = [key for key in there if key[0] == place.host.name and key not in wanted]
        if known:
            wanted.add(known[0])
            yield from _renew(snapshot, wish, place, there[known[0]][1])
            continue
        name = free_id(wish, place, there.keys() | wanted)
        wanted.add((place.host.name, name))
        yield from create(snapshot, wish, place, name)
    if places.why:
        yield Wait(wish.name, places.why)
    serving = [there[key] for key in wanted & there.keys()]
    running = sum(host.online and daemon.state == "running" for host, daemon in serving)
    is_relieved = running == len(wanted) and not (unfit and places.why)
    for key in sorted(there.keys() - wanted):
        if is_relieved:
            yield from _remove(snapshot, wish, *there[key], last=not wanted)
        else:
            yield Wait(wish.name, f"{there[key][1].name} stays until its replacements run")


def is_outdated(spec: ServiceSpec, daemon: DaemonReport) -> bool:
    """Whether it was made by another specification than this one."""
    if daemon.options is None or daemon.type in OF_THEIR_OWN:
        return False
    elsewhere = bool(spec.networks) and not in_networks([daemon.address], spec.networks)
    return elsewhere or daemon.options != digest.of(options_of(spec))


def _renew(
    snapshot: ClusterSnapshot, wish: AppliedSpec, place: Place, daemon: DaemonReport
) -> Iterator[Finding]:
    if daemon.state == "stopped" or not is_outdated(wish.spec, daemon):
        return
    # What has failed on one daemon is not tried on the next, until that one runs again
    others = [each for _, each in snapshot.daemons(wish.name) if each != daemon]
    if daemon.state == "running" and any(
        each.state == "error" or key_of(each) in snapshot.failures for each in others
    ):
        yield Wait(wish.name, f"{daemon.name} is not reconfigured while another daemon fails")
        return
    for found in create(snapshot, wish, place, daemon.id, daemon):
        if isinstance(found, Step):
            yield from when_safe(snapshot, place.host, daemon, found)
        else:
            yield found


def free_id(wish: AppliedSpec, place: Place, taken: Set[tuple[str, str]]) -> str:
    number = 0
    while (place.host.name, name := daemon_id(wish, place, number)) in taken:
        number += 1
    return name


def create(
    snapshot: ClusterSnapshot,
    wish: AppliedSpec,
    place: Place,
    identifier: str,
    there: DaemonReport | None = None,
) -> Iterator[Finding]:
    """Make a daemon, or give the one that is `there` what is wanted now."""
    host = place.host
    if why := why_not_yet(host):
        yield Wait(wish.name, why)
        return
    if not host.has_access(snapshot.fsid):
        return  # it is given first
    kind = wish.spec.service_type
    if type_of(kind).needs_osds and not _has_osds(snapshot):
        yield Wait(wish.name, f"{wish.name} keeps its data in the cluster, which has no OSD yet")
        return
    if missing := install(snapshot, host, kind):
        yield missing
        return
    if kind == "mgr" and mgr_module.lacks(snapshot, host):
        yield mgr_module.put(snapshot, host)
        return
    name = f"{kind}.{identifier}"
    address = address_of(snapshot, host, place, wish.spec.networks)
    if not address:
        yield Wait(wish.name, why_no_address(host, wish.spec.networks))
        return
    yield on_host(
        snapshot,
        host,
        "create",
        {
            "type": kind,
            "id": identifier,
            "service": wish.name,
            "address": address,
            "options": options_of(wish.spec),
        },
        f"{'Reconfiguring' if there else 'Deploying'} {name} on {host.name}",
        key=key_of(there) if there else f"{wish.name} on {host.name}",
        about=name,
    )


def _has_osds(snapshot: ClusterSnapshot) -> bool:
    return snapshot.osd_map is not None and any(osd.up and osd.in_ for osd in snapshot.osd_map.osds)


def _end(snapshot: ClusterSnapshot, wish: AppliedSpec) -> Iterator[Finding]:
    """Take every daemon of a service away, then forget it."""
    left = snapshot.daemons(wish.name)
    for host, daemon in left:
        yield from _remove(snapshot, wish, host, daemon, last=False)
    if not left:
        yield Fulfilled(wish.service)


def _remove(
    snapshot: ClusterSnapshot, wish: AppliedSpec, host: HostState, daemon: DaemonReport, last: bool
) -> Iterator[Finding]:
    if last and daemon.type == "mgr":
        yield Wait(wish.name, f"mgr.{daemon.id} stays until another manager runs")
        return
    if not host.online:
        yield Wait(wish.name, f"{daemon.name} is to be removed, but {host.name} does not report")
        return
    yield on_host(
        snapshot,
        host,
        "remove",
        {"name": daemon.name},
        f"Removing {daemon.name} from {host.name}",
        key=f"{wish.name} off {host.name}",
        about=daemon.name,
    )


def daemon_id(wish: AppliedSpec, place: Place, number: int = 0) -> str:
    """`cephfs.n2` of the service mds.cephfs; the second on that host is `cephfs.n2.2`."""
    asked = place.asked.name if place.asked is not None else ""
    parts = [asked] if asked else [wish.spec.service_id or "", place.host.name.partition(".")[0]]
    if number:
        parts.append(str(number + 1))
    return ".".join(part for part in parts if part)


def options_of(wanted: ServiceSpec) -> dict[str, object]:
    """What the specification says of the daemons themselves."""
    spec = wanted.to_json()
    given = {**spec, **(spec.get("spec") or {})}
    known = type_of(wanted.service_type).options
    return {name: given[name] for name in known if given.get(name) is not None}
