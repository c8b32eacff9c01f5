"""The document of a cluster that is there: applying it changes nothing."""

from __future__ import annotations

from collections.abc import Set
from typing import TYPE_CHECKING, Any

from ..errors import Conflict
from ..orchestrator import versions
from ..orchestrator.actions import hosts
from ..orchestrator.outlook import outlook
from ..orchestrator.reconciler import decide
from ..orchestrator.steps import locations
from ..orchestrator.watched import with_watched
from ..orchestrator.world import NO_SCHEDULE, World, service_of
from ..persistence.orchestrator import Declaration
from ..resource import Caller
from .document import MOST_MONS

if TYPE_CHECKING:
    from ..manager import Manager


def adopt(manager: Manager, name: str, fsid: str, caller: Caller) -> tuple[Declaration, list[str]]:
    """Declare the cluster as it is; returns also what does not fit. Raises NotFound, Conflict,
    NoReply."""
    manager.cluster(fsid).require_contact()
    if manager.declared.versions(name):
        raise Conflict(f"A cluster is declared as {name} already")
    managed = {
        server.hostname
        for server in manager.servers.servers(fsid)
        if server.manage
        and server.minion_id
        # One that has just been admitted is asked: what would be done there follows from its report
        and (server.late or hosts.is_managed(manager, server.minion_id))
    }
    seen = with_watched(manager.orchestrator.look(fsid), manager.servers)
    document, notes = document_of(seen, managed)
    follower = manager.declared.draft(name, document, caller)
    world = manager.orchestrator.look(fsid)
    if changes := changes_between(world, follower.wished(world)):
        raise Conflict(
            f"Adopting would change the cluster ({changes[0]}), because Calamari runs services in it"
            " that would reach more hosts. Add those hosts first, or make the services unmanaged"
        )
    manager.declared.declare(follower)
    return follower.row, notes


def changes_between(world: World, then: World) -> list[str]:
    """What would be done `then`, and is not to be done anyway."""
    planned = {step.headline for step in outlook(world)}
    begun = {step.key for step in decide(world)[0]}
    return [step.headline for step in outlook(then) if step.headline not in planned] + [
        step.plan.headline for step in decide(then)[0] if step.key not in begun
    ]


def document_of(world: World, managed: Set[str] = frozenset()) -> tuple[dict[str, Any], list[str]]:
    """And what does not fit into it. `world` has the hosts that only report, too; `managed` are the
    hosts that let Calamari run daemons, whether or not they have been added."""
    notes = [
        f"{host.name} is not managed by Calamari: nothing is changed there until it allows that"
        for host in world.hosts.values()
        if not host.wanted.clusters and host.name not in managed
    ]
    misplaced = locations.misplaced(world)
    notes += [
        f"{host.name} is not in {locations.words(world, host)} in the CRUSH map: it is declared"
        " without a location, and stays where it is"
        for host in misplaced
    ]
    document: dict[str, Any] = {"fsid": world.fsid, "drift": "report"}
    running = {versions.numbers(version) for version in versions.running(world)}
    if world.cluster.upgrade:
        notes.append("No version is declared: an upgrade is under way")
    elif len(running) == 1 and min(running)[0] in versions.RELEASES:
        document["ceph_version"] = ".".join(map(str, min(running)))
    else:
        notes.append(
            f"No version is declared: the daemons run {', '.join(versions.running(world))}"
        )
    document["hosts"] = []
    for name, host in world.hosts.items():
        more = {
            "labels": [label for label in host.wanted.labels if label != NO_SCHEDULE],
            "location": {} if host in misplaced else host.wanted.location,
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
        if kind == "mon" and not document[kind].get("unmanaged"):
            document[kind]["replace_after"] = 0  # without a document no monitor was replaced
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
