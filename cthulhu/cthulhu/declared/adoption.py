"""Builds the spec of an existing cluster, such that applying it changes nothing."""

from __future__ import annotations

from collections.abc import Set
from typing import Any

from calamari_api.resources.cluster_spec import Application, ClusterAdoption

from ..errors import Conflict
from ..orchestrator import versions
from ..orchestrator.actions import hosts
from ..orchestrator.pending_changes import pending_changes
from ..orchestrator.reconciler import decide
from ..orchestrator.snapshot import NO_SCHEDULE, ClusterSnapshot, service_of
from ..orchestrator.steps import locations
from ..persistence.orchestrator import Declaration
from ..requests.caller import Caller
from .document import MAX_MONS
from .registry import Registry
from .storage.adoption import storage_of


def adopt(
    registry: Registry, name: str, given: ClusterAdoption, caller: Caller
) -> tuple[Declaration, list[str]]:
    """Also returns what the spec cannot express. Raises NotFound, Conflict, NoReply, and as
    `Registry.declare`."""
    engine, fsid = registry.engine, given.fsid
    engine.cluster_of(fsid).require_contact()
    registry.require_writable(fsid)
    if registry.versions(name):
        raise Conflict(f"A cluster named {name} is already declared")
    managed = {
        server.hostname
        for server in engine.hosts.servers.servers(fsid)
        if server.manage
        and server.minion_id
        # Query a newly admitted host: the steps there depend on its report
        and (server.late or hosts.is_managed(engine, server.minion_id))
    }
    seen = engine.full_snapshot(fsid)
    document, notes = document_of(seen, managed)
    if given.storage:
        document["storage"], more = storage_of(engine.cluster_of(fsid).view)
        notes += more
    draft = registry.draft(name, document, caller)
    if draft.storage.steps:
        raise Conflict(
            f"The storage changed or became unreadable meanwhile ({draft.storage.steps[0].storage}):"
            " try again"
        )
    controller = draft.controller
    snapshot = engine.snapshot(fsid)
    if changes := changes_between(snapshot, controller.desired_snapshot(snapshot)):
        raise Conflict(
            f"Adopting would change the cluster ({changes[0]}), because Calamari runs services"
            " that would spread to more hosts. Add those hosts first, or make the services"
            " unmanaged"
        )
    registry.declare(draft, Application(may_delete=given.may_delete, lacking=given.lacking))
    return controller.row, notes


def changes_between(snapshot: ClusterSnapshot, target: ClusterSnapshot) -> list[str]:
    """The steps that `target` needs and `snapshot` does not."""
    planned = {step.headline for step in pending_changes(snapshot)}
    begun = {step.key for step in decide(snapshot)[0]}
    return [step.headline for step in pending_changes(target) if step.headline not in planned] + [
        step.plan.headline for step in decide(target)[0] if step.key not in begun
    ]


def document_of(
    snapshot: ClusterSnapshot, managed: Set[str] = frozenset()
) -> tuple[dict[str, Any], list[str]]:
    """Also returns what the spec cannot express. `snapshot` includes unmanaged hosts; `managed`
    are the hosts that allow management, added or not."""
    notes = [
        f"{host.name} is not managed by Calamari: nothing is changed there until it is"
        for host in snapshot.hosts.values()
        if not host.desired.clusters and host.name not in managed
    ]
    misplaced = locations.misplaced(snapshot)
    notes += [
        f"{host.name} is not in {locations.describe(snapshot, host)} in the CRUSH map: it is"
        " declared without a location, and stays where it is"
        for host in misplaced
    ]
    document: dict[str, Any] = {"fsid": snapshot.fsid, "drift": "report"}
    running = {versions.numbers(version) for version in versions.running(snapshot)}
    if snapshot.cluster.upgrade:
        notes.append("No version is declared: an upgrade is in progress")
    elif len(running) == 1 and min(running)[0] in versions.RELEASES:
        document["ceph_version"] = ".".join(map(str, min(running)))
    else:
        notes.append(
            f"No version is declared: the daemons run {', '.join(versions.running(snapshot))}"
        )
    document["hosts"] = []
    for name, host in snapshot.hosts.items():
        more = {
            "labels": [label for label in host.desired.labels if label != NO_SCHEDULE],
            "location": {} if host in misplaced else host.desired.location,
        }
        more = {key: value for key, value in more.items() if value}
        document["hosts"].append({"hostname": name, **more} if more else name)
    for kind in ("mon", "mgr"):
        applied, there = snapshot.service(kind), snapshot.daemons(kind)
        fits = kind == "mgr" or (len(there) % 2 and len(there) <= MAX_MONS)
        if applied and not applied.spec.unmanaged and there and fits:
            document[kind] = {
                "placement": {**applied.spec.placement.to_json(), "count": len(there)}
            }
        else:
            document[kind] = {
                "placement": {"hosts": sorted({host.name for host, _ in there})},
                "unmanaged": True,
            }
            notes.append(f"{kind} is unmanaged: its daemons stay where they were found")
        if kind == "mon" and not document[kind].get("unmanaged"):
            document[kind]["replace_after"] = 0  # only declared clusters replace monitors
        if applied and applied.spec.config:
            document.setdefault("config", {})[kind] = applied.spec.config
    others = [
        w.service.spec
        for w in snapshot.services
        if w.name not in ("mon", "mgr") and not w.service.deleting
    ]
    if others:
        document["services"] = others
    loose = {d.type for _, d in snapshot.all_daemons() if not service_of(d)}
    notes += [
        f"Daemons of type {kind} were not deployed by Calamari: they keep running without a service"
        for kind in sorted(loose)
    ]
    return document, notes
