"""The document of a cluster that is there: applying it changes nothing."""

from __future__ import annotations

from typing import Any

from ..orchestrator import versions
from ..orchestrator.world import NO_SCHEDULE, World, service_of
from .document import MOST_MONS


def document_of(world: World) -> tuple[dict[str, Any], list[str]]:
    """And what does not fit into it. `world` has the hosts that only report, too."""
    notes = [
        f"{host.name} is not managed by Calamari: nothing is changed there until it allows that"
        for host in world.hosts.values()
        if not host.wanted.clusters
    ]
    document: dict[str, Any] = {"fsid": world.fsid, "drift": "report"}
    running = {versions.numbers(version) for version in versions.running(world)}
    if len(running) == 1 and min(running)[0] in versions.RELEASES:
        document["ceph_version"] = ".".join(map(str, min(running)))
    else:
        notes.append(
            f"No version is declared: the daemons run {', '.join(versions.running(world))}"
        )
    document["hosts"] = []
    for name, host in world.hosts.items():
        more = {
            "labels": [label for label in host.wanted.labels if label != NO_SCHEDULE],
            "location": host.wanted.location,
        }
        more = {key: value for key, value in more.items() if value}
        document["hosts"].append({"hostname": name, **more} if more else name)
    for kind in ("mon", "mgr"):
        wish, there = world.wish(kind), world.daemons(kind)
        fits = kind == "mgr" or (len(there) % 2 and len(there) <= MOST_MONS)
        if wish and not wish.spec.unmanaged and there and fits:
            document[kind] = {"placement": {**wish.spec.placement.to_json(), "count": len(there)}}
        else:
            document[kind] = {
                "placement": {"hosts": sorted({host.name for host, _ in there})},
                "unmanaged": True,
            }
            notes.append(f"{kind} is unmanaged: its daemons stay where they were found")
        if wish and wish.spec.config:
            document.setdefault("config", {})[kind] = wish.spec.config
    others = [
        w.service.spec
        for w in world.services
        if w.name not in ("mon", "mgr") and not w.service.leaving
    ]
    if others:
        document["services"] = others
    loose = {
        d.type
        for host in world.hosts.values()
        for d in host.daemons(world.fsid)
        if not service_of(d)
    }
    notes += [
        f"Daemons of type {kind} were made by somebody else: they run on, in no service"
        for kind in sorted(loose)
    ]
    return document, notes
