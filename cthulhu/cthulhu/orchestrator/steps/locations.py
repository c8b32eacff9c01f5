"""Moves a host's CRUSH bucket to its `location`.

A starting OSD creates the buckets that are missing, but never moves a host that is there. Moving
one moves data, so it is done once for each time that somebody gives the location, and not because
the two differ: an operator may have moved the bucket.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from itertools import pairwise

from ...cluster.crush import Crush, CrushBucket
from ...requests.plan import Command, Plan
from ..snapshot import ClusterSnapshot, HostState
from .step import Finding, Finished, Wait, by_monitors

KEY = "location "
"""Prefix of a host's annotation, kept until its bucket has been moved."""
ASKED = "asked"
Level = tuple[str, str]
"""A bucket's type and name."""


class CannotMove(Exception):
    """The location contradicts the map; its text says how."""


def steps(snapshot: ClusterSnapshot) -> Iterator[Finding]:
    if not snapshot.current or not snapshot.osd_map:
        return
    for key in [key for key in snapshot.cluster.annotations if key.startswith(KEY)]:
        host = snapshot.hosts.get(key.removeprefix(KEY))
        if host is None or not host.desired.location or is_in_place(snapshot, host):
            yield Finished(key)
        elif is_misplaced(snapshot, host):
            try:
                plan = _plan(snapshot, host)
            except CannotMove as why:
                yield Wait(
                    host.name, f"{host.name} is not moved to {describe(snapshot, host)}: {why}"
                )
                continue
            yield by_monitors(plan, key=key, about=host.name)


def plans(snapshot: ClusterSnapshot, hosts: Iterable[HostState]) -> list[Plan]:
    """Return the plans that move these hosts, as far as they are misplaced and can be moved."""
    found = []
    for host in (each for each in hosts if is_misplaced(snapshot, each)):
        with suppress(CannotMove):
            found.append(_plan(snapshot, host))
    return found


def _plan(snapshot: ClusterSnapshot, host: HostState) -> Plan:
    """Raises CannotMove."""
    assert snapshot.osd_map is not None
    commands = _moves(snapshot, snapshot.osd_map.crush, host)
    headline = f"Moving {host.name} to {describe(snapshot, host)} in the CRUSH map"
    return Plan(kind="osd_map", headline=headline, commands=commands, about=["host", host.name])


def to_move(snapshot: ClusterSnapshot) -> list[HostState]:
    return [host for host in misplaced(snapshot) if KEY + host.name in snapshot.cluster.annotations]


def misplaced(snapshot: ClusterSnapshot) -> list[HostState]:
    return [host for host in snapshot.hosts.values() if is_misplaced(snapshot, host)]


def is_misplaced(snapshot: ClusterSnapshot, host: HostState) -> bool:
    """A host without a bucket is neither misplaced nor in place: its first OSD creates one."""
    return _matches_location(snapshot, host) is False


def is_in_place(snapshot: ClusterSnapshot, host: HostState) -> bool:
    return _matches_location(snapshot, host) is True


def describe(snapshot: ClusterSnapshot, host: HostState) -> str:
    """`rack=r1 zone=a`."""
    assert snapshot.osd_map is not None
    return " ".join(_arguments(_levels(snapshot.osd_map.crush, host)))


def _matches_location(snapshot: ClusterSnapshot, host: HostState) -> bool | None:
    bucket = _bucket(snapshot.osd_map.crush, host.name) if snapshot.osd_map else None
    if bucket is None or snapshot.osd_map is None:
        return None
    crush = snapshot.osd_map.crush
    return not host.desired.location or {*_levels(crush, host)} <= {*_above(crush, bucket)}


def _moves(snapshot: ClusterSnapshot, crush: Crush, host: HostState) -> list[Command]:
    """Ceph moves only the bucket that is named, and creates those that are missing above it.
    From the top down, so that the host is below its root at every moment. Raises CannotMove."""
    own, named = crush.node_by_id[crush.id_by_name[host.name]], _levels(crush, host)
    rank = crush.type_by_name
    # Keep the levels that the location omits, such as a root other than `default`
    kept = [level for level in _above(crush, own) if rank[level[0]] > rank[named[-1][0]]]
    path = [(own.type_name, own.name), *named, *kept]
    types = {bucket.name: bucket.type_name for bucket in crush.nodes}
    for kind, name in named:
        if types.setdefault(name, kind) != kind:
            raise CannotMove(f"{name} is the name of a {types[name]}")
    commands: list[Command] = []
    for at, ((kind, name), parent) in enumerate(pairwise(path[: len(named) + 2])):
        bucket = _bucket(crush, name)
        above = _above(crush, bucket) if bucket else []
        if bucket is None or parent in above:
            continue
        if at == len(named) and above:  # its highest bucket, which has a place already
            if above[-1] != kept[-1]:
                raise CannotMove(f"{name} is in {above[-1][1]}; if that is intended, name it too")
            continue
        for other in _holders_below(crush, bucket):
            theirs = snapshot.hosts[other].desired.location if other in snapshot.hosts else {}
            if other != host.name and (parent not in named or theirs.get(parent[0]) != parent[1]):
                raise CannotMove(f"{other} is in the {kind} {name} too, and would move with it")
        commands.insert(0, ("osd crush move", {"name": name, "args": _arguments(path[at + 1 :])}))
    return commands


def _levels(crush: Crush, host: HostState) -> list[Level]:
    """Lowest first. Like Ceph, this ignores types that the map does not have above hosts."""
    rank = crush.type_by_name
    levels = [
        (kind, name)
        for kind, name in host.desired.location.items()
        if rank.get(kind, 0) > rank.get("host", 1)
    ]
    return sorted(levels, key=lambda level: rank[level[0]])


def _arguments(levels: list[Level]) -> list[str]:
    return [f"{kind}={name}" for kind, name in levels]


def _bucket(crush: Crush, name: str) -> CrushBucket | None:
    return crush.node_by_id.get(crush.id_by_name.get(name, 0))


def _above(crush: Crush, bucket: CrushBucket) -> list[Level]:
    found = [crush.node_by_id[above] for above in crush.ancestors(bucket.id)]
    return [(each.type_name, each.name) for each in found]


def _holders_below(crush: Crush, top: CrushBucket) -> list[str]:
    """Names of the buckets below it that hold OSDs."""
    return [
        bucket.name
        for bucket in crush.nodes
        if any(item.id >= 0 for item in bucket.items) and top.id in crush.ancestors(bucket.id)
    ]
