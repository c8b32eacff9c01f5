"""Chooses the hosts for a service's daemons."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from .addresses import in_networks, why_no_address
from .daemon_types import options_of, type_of
from .reports import DaemonReport
from .snapshot import DISMISSED, SUCCESSOR, ClusterSnapshot, HostState
from .specs import HostPlacementSpec, PlacementSpec, ServiceSpec

MAX_PER_HOST = 10
"""Daemons that a `count` puts on one host, as in cephadm."""
NO_MATCH = "No host of this cluster matches the placement"
Daemons = Sequence[tuple[HostState, DaemonReport]]


@dataclass(frozen=True)
class DaemonPlace:
    """A daemon's place; there may be several on one host."""

    host: HostState
    asked: HostPlacementSpec | None = None
    """The placement's entry for this host."""
    daemon: DaemonReport | None = None
    """None: it has yet to be deployed."""
    port: int | None = None
    """Only if it is not the spec's own, which another daemon on the host has."""


@dataclass(frozen=True)
class Schedule:
    chosen: Sequence[DaemonPlace]
    why: str = ""
    """Why there are fewer than the spec asks for."""
    surplus: Daemons = ()
    """To be removed, once the chosen ones run."""
    kept: Daemons = ()
    """These have no place either, but stay: what should replace them cannot be deployed now."""


def matching(placement: PlacementSpec, hosts: Sequence[HostState]) -> list[HostState]:
    """The hosts that match a placement; all if it has no filter."""
    named = {asked.hostname for asked in placement.hosts or ()}
    return [
        host
        for host in hosts
        if (not named or host.name in named or host.desired.fqdn in named)
        and (not placement.label or placement.label in host.desired.labels)
        and placement.fits_pattern(host.name)
    ]


def runs_once_per_host(spec: ServiceSpec) -> bool:
    kind = type_of(spec.service_type)
    return kind.name == "mon" or bool(kind.ports(options_of(spec)) and not kind.port_option)


def schedule(
    snapshot: ClusterSnapshot, spec: ServiceSpec, failed: frozenset[str] = frozenset()
) -> Schedule:
    """Keeps daemons where they are, as far as the placement allows. New ones go to a host with the
    fewest of them, then where they share the fewest failure domains with the others, then to the
    host with the fewest daemons.

    `failed`: hosts where a deployment failed recently.
    """
    name = spec.service_name()
    there = [each for each in snapshot.daemons(name) if each[1].type == spec.service_type]
    candidates = matching(spec.placement, list(snapshot.hosts.values()))
    offered = _offered(spec, [host for host in candidates if host.keeps_daemons], there)
    desired = _desired_count(spec, sum(map(len, offered.values())))
    failures = {host: snapshot.failures[f"{name} on {host}"] for host in failed}
    chosen = _staying(snapshot, offered)[:desired]
    vacant = [place for places in offered.values() for place in places if place.daemon is None]
    blocked = {p.host.name: why for p in vacant if (why := _obstacle(spec, p, failures))}
    usable = [place for place in vacant if place.host.name not in blocked]
    chosen += _new(snapshot, spec, usable, chosen, candidates, desired)
    chosen = _with_ports(spec, chosen, {host: len(offered[host]) for host in blocked})
    is_short = len(chosen) < desired
    surplus, kept = _without_place(spec, there, chosen, is_short and bool(blocked))
    why = "" if candidates else NO_MATCH
    if candidates and is_short:
        drained = [f"{host.name} is being drained" for host in candidates if not host.keeps_daemons]
        reasons = "; ".join([*blocked.values(), *drained][:5])
        unit = "daemons" if any(len(places) > 1 for places in offered.values()) else "hosts"
        why = f"{len(chosen)} of {desired} {unit}: no more hosts match"
        why += f" ({reasons})" if reasons else ""
    return Schedule(chosen, why, surplus, kept)


def _offered(
    spec: ServiceSpec, hosts: Sequence[HostState], there: Daemons
) -> dict[str, list[DaemonPlace]]:
    """By host, all places that the placement allows. Those that have a daemon come first."""
    entries: dict[str, list[HostPlacementSpec | None]] = {}
    for asked in spec.placement.hosts:
        entries.setdefault(asked.hostname, []).append(asked)
    listed = {
        host.name: [
            asked
            for name in dict.fromkeys([host.name, host.desired.fqdn])
            for asked in entries.get(name, ())
        ]
        or [None]
        for host in hosts
    }
    each = spec.placement.count_per_host or 1
    if spec.placement.count and type_of(spec.service_type).shares_hosts:
        # A host that is away for a while keeps its share: the others do not take it over
        shares = sum(
            _has_address(spec, DaemonPlace(host, asked))
            for host in hosts
            for asked in listed[host.name]
            if host.managed
        )
        each = min(-(-spec.placement.count // max(shares, 1)), MAX_PER_HOST)
    daemons: dict[str, list[DaemonReport]] = {}
    for host, daemon in there:
        daemons.setdefault(host.name, []).append(daemon)
    if runs_once_per_host(spec):
        listed, each = {name: own[-1:] for name, own in listed.items()}, 1
    first_port = _first_port(spec)
    return {
        host.name: _occupied(
            [DaemonPlace(host, asked) for asked in listed[host.name] * each],
            daemons.get(host.name, []),
            first_port,
        )
        for host in hosts
    }


def _occupied(
    places: list[DaemonPlace], daemons: list[DaemonReport], first_port: int
) -> list[DaemonPlace]:
    """Gives the daemons of one host their places. A name or address in the placement says which is
    whose, but no daemon is replaced for having another."""
    ports = range(first_port, first_port + len(places))
    daemons = sorted(daemons, key=lambda it: (_port_of(it) not in ports, _port_of(it)))
    vacant, taken = list(places), {}
    for fits in (_is_meant, lambda *_: True):
        for daemon in (each for each in daemons if each.id not in taken):
            at = next((at for at, place in enumerate(vacant) if fits(place, daemon)), None)
            if at is not None:
                taken[daemon.id] = replace(vacant.pop(at), daemon=daemon)
    return [taken[daemon.id] for daemon in daemons if daemon.id in taken] + vacant


def _is_meant(place: DaemonPlace, daemon: DaemonReport) -> bool:
    if place.asked is None or place.asked.name:
        return place.asked is not None and place.asked.name == daemon.id
    return bool(in_networks([daemon.address], [place.asked.network]))


def _staying(
    snapshot: ClusterSnapshot, offered: Mapping[str, list[DaemonPlace]]
) -> list[DaemonPlace]:
    """The places that have a daemon, those first that should stay if there are too many."""
    servers = snapshot.mds_map.daemons.values() if snapshot.mds_map else ()
    active = {f"mds.{mds.name}" for mds in servers if not mds.state.startswith("up:standby")}
    ranked = [
        ((place.daemon.name not in active, number), place)
        for places in offered.values()
        for number, place in enumerate(places)
        if place.daemon
    ]
    return [place for _, place in sorted(ranked, key=lambda each: each[0])]


def _obstacle(spec: ServiceSpec, place: DaemonPlace, failures: Mapping[str, str]) -> str:
    """Why no daemon can be deployed there now."""
    host = place.host
    if host.name in failures:
        return f"{host.name}: {failures[host.name]}"
    if host.desired.maintenance:
        return f"{host.name} is in maintenance"
    if not host.takes_daemons:
        return f"{host.name} {'is not managed' if host.online else 'does not report'}"
    return "" if _has_address(spec, place) else why_no_address(host, spec.networks)


def _has_address(spec: ServiceSpec, place: DaemonPlace) -> bool:
    report = place.host.report
    if not spec.networks or report is None or (place.asked and place.asked.network):
        return True
    return bool(in_networks([each.address for each in report.addresses], spec.networks))


def _new(
    snapshot: ClusterSnapshot,
    spec: ServiceSpec,
    vacant: Sequence[DaemonPlace],
    staying: Sequence[DaemonPlace],
    candidates: Sequence[HostState],
    desired: int,
) -> list[DaemonPlace]:
    """Of the vacant places, as many as are missing."""
    preferred = snapshot.cluster.policy.get("preferred", {}).get(spec.service_name(), [])
    if spec.service_type == "mon":
        tried = [
            host for key, host in snapshot.cluster.annotations.items() if key.startswith(SUCCESSOR)
        ]
        preferred = tried or preferred
        left = {host.name for host, _ in snapshot.daemons(DISMISSED)}
        vacant = [place for place in vacant if place.host.name not in left]
    load = {place.host.name: len(place.host.daemons(snapshot.fsid)) for place in vacant}
    chosen = list(staying)
    while len(chosen) < desired:
        hosts = [place.host for place in chosen]
        if spec.service_type == "mon" and vacant:
            vacant = _in_open_domains(snapshot, vacant, hosts, candidates, desired)
        if not vacant:
            break
        own = Counter(host.name for host in hosts)
        domains = Counter(item for host in hosts for item in host.desired.location.items())
        best = min(
            vacant,
            key=lambda place: (
                own[place.host.name],
                sum(domains[item] for item in place.host.desired.location.items()),
                place.host.name not in preferred,
                load[place.host.name],
                place.host.name,
            ),
        )
        vacant = [place for place in vacant if place is not best]
        chosen.append(best)
    return chosen[len(staying) :]


def _in_open_domains(
    snapshot: ClusterSnapshot,
    vacant: Sequence[DaemonPlace],
    chosen: Sequence[HostState],
    candidates: Sequence[HostState],
    desired: int,
) -> Sequence[DaemonPlace]:
    """Where monitors are spread, no failure domain gets more than its share, and an arbiter one."""
    kind = snapshot.cluster.policy.get("spread")
    if not kind:
        return vacant
    domain = {host.name: host.desired.location.get(kind, host.name) for host in candidates}
    share = -(-desired // len(set(domain.values())))
    taken = Counter(domain[host.name] for host in chosen)
    most = {snapshot.cluster.policy.get("arbiter"): 1}
    return [p for p in vacant if taken[at := domain[p.host.name]] < most.get(at, share)]


def _desired_count(spec: ServiceSpec, offered: int) -> int:
    placement = spec.placement
    is_free = not (placement.hosts or placement.label or placement.host_pattern)
    default = type_of(spec.service_type).default_count if is_free else None
    return placement.count or default or offered


def _with_ports(
    spec: ServiceSpec, chosen: list[DaemonPlace], blocked: Mapping[str, int]
) -> list[DaemonPlace]:
    """The daemons of a host have consecutive ports, and keep one that is among these. `blocked`:
    the number of places on hosts that lack a daemon, whose port nobody else is to take."""
    if not (first := _first_port(spec)):
        return chosen
    ports: dict[int, int] = {}
    by_host: dict[str, list[int]] = {}
    for at, place in enumerate(chosen):
        by_host.setdefault(place.host.name, []).append(at)
    for host, own in by_host.items():
        free = list(range(first, first + blocked.get(host, len(own))))
        for at in own:
            if (port := _port_of(chosen[at].daemon)) in free:
                free.remove(port)
                ports[at] = port
        ports |= zip([at for at in own if at not in ports], free, strict=False)
    return [
        place if ports[at] == first else replace(place, port=ports[at])
        for at, place in enumerate(chosen)
    ]


def _first_port(spec: ServiceSpec) -> int:
    """0 for a type whose daemons are not given ports of their own."""
    kind = type_of(spec.service_type)
    return kind.ports(options_of(spec))[0] if kind.port_option else 0


def _port_of(daemon: DaemonReport | None) -> int:
    return daemon.ports[0] if daemon and daemon.ports else 0


def _without_place(
    spec: ServiceSpec, there: Daemons, chosen: Sequence[DaemonPlace], is_waiting: bool
) -> tuple[Daemons, Daemons]:
    """The daemons to remove, and those to keep. A placement only moves daemons: where it finds no
    host, or waits for one, nothing but a drain removes them."""
    is_essential = spec.service_type in ("mon", "mgr")
    placed = {(place.host.name, place.daemon.id) for place in chosen if place.daemon}
    surplus: list[tuple[HostState, DaemonReport]] = []
    kept: list[tuple[HostState, DaemonReport]] = []
    for host, daemon in there:
        if (host.name, daemon.id) not in placed:
            stays = (
                (is_waiting or not chosen) if host.keeps_daemons else is_essential and not chosen
            )
            (kept if stays else surplus).append((host, daemon))
    return surplus, kept
