"""Bootstrapping, pausing and cancelling; forgetting a cluster, and giving one up."""

from __future__ import annotations

from contextlib import nullcontext, suppress
from uuid import uuid4

import msgspec

from calamari_api.resources.cluster import ClusterCreate
from calamari_api.resources.host import HostCreate
from calamari_api.resources.orchestrator import WorkRow
from calamari_api.risks import CLUSTER_ALIVE, Override, Risk

from ...base.clock import iso
from ...errors import Conflict, Invalid, NotFound
from ...persistence.orchestrator import DesiredCluster, DesiredHost
from ...requests.caller import Caller
from ...requests.plan import Plan
from ...risk_check import require_accepted
from .. import removal_risks
from ..engine import BOOTSTRAP, Engine
from ..host_runner import KIND, HostNote
from ..snapshot import ClusterSnapshot
from ..specs import PlacementSpec, ServiceSpec
from ..steps import failure_domain
from ..steps.access import why_unavailable
from ..steps.monitors import mon_address, name_of
from .hosts import add, is_managed
from .options import risks_without_maps
from .services import check_types, checked, refuse_previews, store

DEFAULT_COUNTS = {"mon": 3, "mgr": 2}


def bootstrap(engine: Engine, new: ClusterCreate, caller: Caller) -> str:
    """Deploy the first monitor and manager, adding the hosts if necessary. Returns the request,
    which has the new fsid. Raises Invalid, NotFound, Conflict."""
    check_types(new.services)
    specs = [checked(spec) for spec in new.services]
    refuse_previews(specs)
    names = dict.fromkeys([new.host, *new.join])
    of_cluster = (option for section in new.settings.values() for option in section.items())
    of_services = (option for spec in specs for option in spec.config.items())
    risks = risks_without_maps([*of_cluster, *of_services])
    risks += removal_risks.of_new_cluster(new.settings, len(names))
    require_accepted(new.override, risks)
    members = [_member(engine, name, caller) for name in names]
    host = members[0]
    there = engine.hosts.state_of(host)
    if (why := why_unavailable(there)) or there.report is None:
        raise Conflict(why, field="host")
    address = new.address or ""
    if address and all(each.address != address for each in there.report.addresses):
        raise Invalid(f"{host.name} has no address {address}", field="address")
    fsid = str(uuid4())
    snapshot = ClusterSnapshot(fsid, "ceph", DesiredCluster(fsid), {host.name: there})
    first = {
        "fsid": fsid,
        "mon": name_of(0),
        "address": mon_address(snapshot, there, address=address),
        "mgr": host.name.partition(".")[0],
        "settings": new.settings,
    }
    plan = Plan(
        kind=KIND,
        headline=f"Bootstrapping a cluster on {host.name}",
        commands=[("ceph_daemon.bootstrap", first)],
        note=msgspec.to_builtins(HostNote(host=host.name, minion=host.minion_id, step=BOOTSTRAP)),
        about=["cluster", fsid],
    )
    recorded = {failure_domain.KEY: failure_domain.initial_state(new.settings)}
    engine.desired.save_cluster(DesiredCluster(fsid, mons_made=1, annotations=recorded))
    for member in members:
        member.clusters = [*member.clusters, fsid]
        engine.desired.save_host(member)
    given = {spec.service_name() for spec in specs}
    for kind, count in DEFAULT_COUNTS.items():
        if kind not in given:
            specs.append(ServiceSpec(service_type=kind, placement=PlacementSpec(count=count)))
    for spec in specs:
        store(engine, fsid, spec, caller)
    return engine.requests.submit(fsid, plan, caller)


def _member(engine: Engine, name: str, caller: Caller) -> DesiredHost:
    known = engine.hosts.peek(name)
    if known is None:
        return add(engine, HostCreate(name=name), caller, joins=False)
    is_managed(engine, known.minion_id)
    return known


def forget(engine: Engine, fsid: str) -> None:
    """Discard what was observed, until it reports again; its desired state stays. Raises
    NotFound."""
    # A pass that has seen the maps must not submit its steps afterwards
    with engine.reconciler(fsid).passing if fsid in engine.desired else nullcontext():
        engine.monitors.forget(fsid)
    engine.wake([fsid])


def give_up(engine: Engine, fsid: str, override: Override) -> None:
    """Drop a cluster that is gone. Raises Conflict if it reports, unless that is accepted."""
    snapshot = engine.snapshot(fsid)
    # A cluster that was forgotten a moment ago is not current, but its hosts know better
    runs = any(host.online and it.state == "running" for host, it in snapshot.daemons("mon"))
    if snapshot.current or snapshot.why_unusable or runs:
        detail = (
            f"A monitor of {snapshot.name} is running, and its cluster spec, service specs and"
            " pending removals would be dropped"
        )
        require_accepted(override, [Risk.of(CLUSTER_ALIVE, detail, [fsid])])
    drop(engine, fsid)


def drop(engine: Engine, fsid: str) -> None:
    """Drop its desired and observed state. Nothing is changed on its hosts."""
    engine.forget_cluster(fsid)
    for request in engine.requests.under_way(fsid):
        engine.requests.cancel(request.id)
    with suppress(NotFound):
        engine.monitors.forget(fsid)


def set_paused(engine: Engine, fsid: str, paused: bool, caller: Caller) -> None:
    if not paused:
        engine.work.pauses.resume(fsid)
        engine.reconciler(fsid).retry_now()
    elif not engine.work.pauses.of(fsid):
        engine.work.pauses.pause(fsid, caller.user)


def cancel_all(engine: Engine, fsid: str) -> None:
    """Drop queued daemon actions and cancel the orchestrator's requests. Nothing is undone."""
    cluster = engine.cluster(fsid)
    cluster.daemon_actions = []
    engine.desired.save_cluster(cluster)
    for request in engine.requests.under_way(fsid):
        if request.plan.kind == KIND or request.plan.note.get("step"):
            engine.requests.cancel(request.id, fsid)


def work_rows(engine: Engine, fsid: str) -> list[WorkRow]:
    return [
        WorkRow(it.id, it.plan.headline, it.record.status, iso(it.record.requested_at))
        for it in engine.requests.under_way(fsid)
    ]
