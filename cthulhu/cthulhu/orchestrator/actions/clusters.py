"""A new cluster: its first monitor and manager on one host; all else follows from wishes."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any
from uuid import uuid4

import msgspec

from ...errors import Conflict, Invalid
from ...persistence.orchestrator import WantedCluster, WantedHost
from ...requests.host_runner import KIND, HostNote
from ...requests.plan import Plan
from ...resource import Caller
from ..engine import BIRTH
from ..specs import PlacementSpec, ServiceSpec
from ..steps import failure_domain
from ..steps.access import why_not_yet
from ..steps.monitors import mon_address, name_of
from ..world import World
from .hosts import add, is_managed
from .services import apply, checked

if TYPE_CHECKING:
    from ...manager import Manager

FIRST_WISHES = {"mon": 3, "mgr": 2}


def bootstrap(manager: Manager, attributes: dict[str, Any], caller: Caller) -> str:
    """Make a cluster; returns the request, whose fsid is the cluster's. Hosts that nobody has added
    yet are added with it. Raises Invalid, NotFound, Conflict."""
    specs = [checked(spec) for spec in attributes.get("services") or ()]
    names = dict.fromkeys([str(attributes["host"]), *map(str, attributes.get("join") or ())])
    members = [_member(manager, name, caller) for name in names]
    host = members[0]
    there = manager.orchestrator.host_now(host)
    if (why := why_not_yet(there)) or there.report is None:
        raise Conflict(why, field="host")
    address = str(attributes.get("address") or "")
    if address and all(each.address != address for each in there.report.addresses):
        raise Invalid(f"{host.name} has no address {address}", field="address")
    fsid = str(uuid4())
    world = World(fsid, "ceph", WantedCluster(fsid), {host.name: there})
    first = {
        "fsid": fsid,
        "mon": name_of(0),
        "address": mon_address(world, there, address=address),
        "mgr": host.name.partition(".")[0],
        "settings": attributes.get("settings") or {},
    }
    plan = Plan(
        kind=KIND,
        headline=f"Making a cluster on {host.name}",
        commands=[("ceph_daemon.bootstrap", first)],
        note=msgspec.to_builtins(HostNote(host=host.name, minion=host.minion_id, step=BIRTH)),
        about=["cluster", fsid],
    )
    noted = {failure_domain.KEY: failure_domain.initial_note(attributes.get("settings") or {})}
    manager.orchestrator.save_cluster(WantedCluster(fsid, mons_made=1, noted=noted))
    for member in members:
        member.clusters = [*member.clusters, fsid]
        manager.orchestrator.save_host(member)
    given = {spec.service_name() for spec in specs}
    for kind, count in FIRST_WISHES.items():
        if kind not in given:
            specs.append(ServiceSpec(service_type=kind, placement=PlacementSpec(count=count)))
    for spec in specs:
        apply(manager, fsid, spec, caller)
    return manager.requests.submit(fsid, plan, caller)


def _member(manager: Manager, name: str, caller: Caller) -> WantedHost:
    known = manager.hosts.peek(name)
    if known is None:
        return add(manager, {"name": name, "cluster": None}, caller)
    is_managed(manager, known.minion_id)
    return known
