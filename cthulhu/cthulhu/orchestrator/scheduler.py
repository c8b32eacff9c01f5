"""Chooses the hosts for a service's daemons."""

from __future__ import annotations

import fnmatch
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from .daemon_types import type_of
from .snapshot import DISMISSED, SUCCESSOR, ClusterSnapshot, HostState
from .specs import HostPlacementSpec, PlacementSpec, ServiceSpec


@dataclass(frozen=True)
class Place:
    """A daemon's place; there may be several on one host."""

    host: HostState
    asked: HostPlacementSpec | None = None
    """The placement's entry for this host."""


@dataclass(frozen=True)
class Places:
    chosen: Sequence[Place]
    why: str = ""
    """Why there are fewer than the spec asks for."""


def matching(placement: PlacementSpec, hosts: Sequence[HostState]) -> list[HostState]:
    """The hosts that match a placement; all if it has no filter."""
    named = {asked.hostname for asked in placement.hosts or ()}
    return [
        host
        for host in hosts
        if (not named or host.name in named or host.desired.fqdn in named)
        and (not placement.label or placement.label in host.desired.labels)
        and (not placement.host_pattern or fnmatch.fnmatch(host.name, placement.host_pattern))
    ]


def schedule(
    snapshot: ClusterSnapshot, spec: ServiceSpec, failed: frozenset[str] = frozenset()
) -> Places:
    """Keeps daemons where they are, as far as the placement allows. New ones go where they share
    the fewest failure domains with the others, then to the host with the fewest daemons.

    `failed`: hosts where a deployment failed recently.
    """
    placement = spec.placement or PlacementSpec()
    candidates = matching(placement, list(snapshot.hosts.values()))
    occupied = {host.name for host, _ in snapshot.daemons(spec.service_name())}
    staying = [host for host in candidates if host.name in occupied and host.keeps_daemons]
    fresh = [
        host
        for host in candidates
        if host.name not in occupied and host.takes_daemons and host.name not in failed
    ]
    each = placement.count_per_host or 1
    desired = _desired_count(spec, placement, candidates, each)
    chosen = staying[:desired]
    load = Counter({host.name: len(host.daemons(snapshot.fsid)) for host in fresh})
    preferred = snapshot.cluster.policy.get("preferred", {}).get(spec.service_name(), [])
    if spec.service_type == "mon":
        tried = [
            host for key, host in snapshot.cluster.annotations.items() if key.startswith(SUCCESSOR)
        ]
        preferred = tried or preferred
        left = {host.name for host, _ in snapshot.daemons(DISMISSED)}
        fresh = [host for host in fresh if host.name not in left]
    while len(chosen) < desired and fresh:
        if spec.service_type == "mon":
            fresh = _in_open_domains(snapshot, fresh, chosen, candidates, desired)
            if not fresh:
                break
        domains = Counter(item for host in chosen for item in host.desired.location.items())
        best = min(
            fresh,
            key=lambda host: (
                sum(domains[item] for item in host.desired.location.items()),
                host.name not in preferred,
                load[host.name],
                host.name,
            ),
        )
        fresh.remove(best)
        chosen.append(best)
    asked = {each.hostname: each for each in placement.hosts or ()}
    places = [
        Place(host, asked.get(host.name) or asked.get(host.desired.fqdn))
        for host in chosen
        for _ in range(each)
    ]
    failures = {name: snapshot.failures[f"{spec.service_name()} on {name}"] for name in failed}
    return Places(places, _why_fewer(candidates, len(chosen), desired, failures))


def _in_open_domains(
    snapshot: ClusterSnapshot,
    fresh: list[HostState],
    chosen: Sequence[HostState],
    candidates: Sequence[HostState],
    desired: int,
) -> list[HostState]:
    """Where monitors are spread, no failure domain gets more than its share, and an arbiter one."""
    kind = snapshot.cluster.policy.get("spread")
    if not kind:
        return fresh
    domain = {host.name: host.desired.location.get(kind, host.name) for host in candidates}
    share = -(-desired // len(set(domain.values())))
    taken = Counter(domain[host.name] for host in chosen)
    most = {snapshot.cluster.policy.get("arbiter"): 1}
    return [h for h in fresh if taken[domain[h.name]] < most.get(domain[h.name], share)]


def _desired_count(
    spec: ServiceSpec, placement: PlacementSpec, candidates: Sequence[HostState], each: int
) -> int:
    if placement.count is not None:
        return -(-placement.count // each)
    default = type_of(spec.service_type).default_count
    is_free = not (placement.hosts or placement.label or placement.host_pattern)
    if is_free and default is not None and not placement.count_per_host:
        return default
    return sum(host.keeps_daemons for host in candidates)


def _why_fewer(
    candidates: Sequence[HostState], found: int, desired: int, failures: Mapping[str, str]
) -> str:
    if not candidates:
        return "No host of this cluster matches the placement"
    if found >= desired:
        return ""
    reasons = []
    for host in candidates:
        if host.name in failures:
            reasons.append(f"{host.name}: {failures[host.name]}")
        elif host.desired.maintenance:
            reasons.append(f"{host.name} is in maintenance")
        elif not host.keeps_daemons:
            reasons.append(f"{host.name} is being drained")
        elif not host.online:
            reasons.append(f"{host.name} does not report")
    detail = f" ({'; '.join(reasons[:5])})" if reasons else ""
    return f"{found} of {desired} hosts: there are no more that match{detail}"
