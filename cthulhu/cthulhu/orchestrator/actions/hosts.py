"""Adding, labelling, draining and removing hosts."""

from __future__ import annotations

import dataclasses
from collections.abc import Container, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager

from msgspec.structs import replace

from calamari_api.inputs import UNSET
from calamari_api.resources.daemon import AdmissionRow
from calamari_api.resources.host import HostCreate, HostUpdate
from calamari_api.risks import CANNOT_CHECK, NOT_SAFE_TO_DESTROY, NOTHING_ACCEPTED, Override, Risk

from ...base.clock import now
from ...cluster.server_state import ServerState
from ...errors import CalamariError, Conflict, GatewayError, GatewayUnavailable, Invalid, NoReply
from ...persistence.orchestrator import DesiredHost
from ...rados.osds import safety
from ...remote.jobs import FunctionMissing, JobFailed, NoAnswer
from ...requests.caller import Caller
from ...risk_check import require_accepted
from .. import acceptances
from ..engine import Engine
from ..refusal import admission_row, needs_live_state
from ..snapshot import NO_SCHEDULE, ClusterSnapshot
from ..specs import HostSpec
from ..specs.hosts import check_labels, check_location
from ..steps import deletion, locations
from ..steps.host_removal import of_keyring, osds_on
from ..steps.removals import is_gone
from ..steps.step import on_host
from . import osds, outcome
from .lookup import MANAGE, NotManaged, managed_host, other_tool

REPORT_TIMEOUT = 15.0


class NotAdmitted(Conflict):
    """The host's minion key has not been accepted."""

    code, title = "not_admitted", "The host is not admitted"


class NotControllable(Conflict):
    """A daemon runs in a container, or was started by hand."""

    code, title = "not_controllable", "Calamari cannot stop a daemon of this host"


def add(engine: Engine, new: HostCreate, caller: Caller, joins: bool = True) -> DesiredHost:
    """Unless `joins`, the host is added to no cluster. Raises Invalid, Conflict, NotManaged,
    NotAdmitted, NotFound (the cluster)."""
    server = _server(engine, new.name)
    known = engine.hosts.peek(server.hostname)
    fsid = cluster_for(engine, new) if joins else None
    if known is not None and (fsid is None or fsid in known.clusters):
        raise Conflict(f"{known.name} has already been added", field="name")
    host = candidate(engine, new.name, caller)
    check(host, new)
    clusters = [*host.clusters, *filter(None, [fsid])]
    with _accepted(engine, dataclasses.replace(host, clusters=clusters, deleting=False), new):
        host.clusters, host.deleting = clusters, False
        return update(engine, host, new)


def candidate(engine: Engine, name: str, caller: Caller) -> DesiredHost:
    """A host that could be added; stores nothing. Raises as `add`."""
    server = _server(engine, name)
    assert server.minion_id is not None
    if not is_managed(engine, server.minion_id):
        instead = other_tool(engine, server.fqdn, "--help")
        raise NotManaged(instead or f"{server.fqdn}: {MANAGE}", field="name")
    known = engine.hosts.peek(server.hostname)
    if known is not None and known.minion_id != server.minion_id:
        raise Conflict(
            f"{known.fqdn} is already called {known.name}: rename one of them", field="name"
        )
    return known or DesiredHost(server.hostname, server.fqdn, server.minion_id, now(), caller.user)


def is_managed(engine: Engine, minion_id: str) -> bool:
    """Queries a host that was just admitted or reconfigured, and has not reported since."""
    report = engine.hosts.report(minion_id)
    if report is None or not report.manage:
        try:
            report = engine.hosts.ask(minion_id, REPORT_TIMEOUT)
        except FunctionMissing:
            return False
        except (NoAnswer, JobFailed, GatewayError, GatewayUnavailable) as error:
            raise NoReply(f"{minion_id} did not report whether it is managed: {error}") from error
    return report is not None and report.manage


def change(engine: Engine, host: DesiredHost, given: HostUpdate) -> DesiredHost:
    """Update the host for a caller. Raises SpecInvalid, and Conflict for risks not accepted."""
    check(host, given)
    with _accepted(engine, host, given):
        return update(engine, host, given)


def _accepted(engine: Engine, host: DesiredHost, given: HostUpdate) -> AbstractContextManager[None]:
    changed = dataclasses.replace(host)
    take(changed, given)
    return outcome.accepted(engine, outcome.with_host(engine, changed), given.override)


def update(engine: Engine, host: DesiredHost, change: HostUpdate) -> DesiredHost:
    """A changed location also moves the CRUSH bucket; resubmitting the old one does not."""
    check(host, change)
    former = host.location
    take(host, change)
    engine.desired.save_host(host)
    for fsid in host.clusters if host.location != former else ():
        cluster = engine.cluster(fsid)
        cluster.annotate(locations.KEY + host.name, locations.ASKED)
        engine.desired.save_cluster(cluster)
    return host


def check(host: DesiredHost, change: HostUpdate) -> None:
    """What the host has already stays valid, whichever release stored it. Raises SpecInvalid."""
    check_labels({*(change.labels or ())} - {*host.labels})
    if change.location and change.location != host.location:
        check_location(change.location)


def with_spec(change: HostUpdate, spec: HostSpec, explicit: Container[str]) -> HostUpdate:
    """Add what a host spec changes. An empty field changes nothing unless it is among `explicit`:
    Ceph's own parser fills in the missing ones before Calamari sees a spec."""
    addr = "" if spec.addr == spec.hostname else spec.addr
    fields = {"labels": spec.labels, "location": spec.location, "addr": addr}
    return replace(change, **{name: it for name, it in fields.items() if it or name in explicit})


def rescan(engine: Engine, fsid: str, name: str, caller: Caller) -> str:
    """Returns the request. Raises NotFound, NotAdded."""
    host, headline = managed_host(engine, fsid, name), f"Rescanning the disks of {name}"
    step = on_host(engine.snapshot(fsid), host, "rescan", {}, headline, key="")
    return engine.requests.submit(fsid, step.plan, caller)


def take(host: DesiredHost, change: HostUpdate) -> None:
    if change.addr is not UNSET:
        host.addr = change.addr
    if change.labels is not UNSET:
        host.labels = sorted(set(change.labels))
    if change.location is not UNSET:
        host.location = dict(change.location)


def _server(engine: Engine, name: str) -> ServerState:
    """By host name, FQDN or minion id. If there is none, the error says what to do."""
    servers = [server for server in engine.hosts.servers.servers() if server.minion_id is not None]
    found = [server for server in servers if name in (server.fqdn, server.minion_id)]
    found = found or [server for server in servers if server.hostname == name]
    if len(found) == 1:
        return found[0]
    if found:
        names = ", ".join(server.fqdn for server in found)
        raise Invalid(f"Several hosts are called {name}: specify one ({names})", field="name")
    try:
        known = engine.hosts.gateway.keys()
    except (GatewayError, GatewayUnavailable):
        known = []
    for key in known:
        minion_id, status = str(key["id"]), str(key["status"])
        if name in (minion_id, minion_id.partition(".")[0]):
            if status != "accepted":
                raise NotAdmitted(
                    f"The minion key of {minion_id} is not accepted ({status}): compare its"
                    f" fingerprint, then run `calamari-ctl key accept {minion_id}`",
                    field="name",
                )
            raise Conflict(f"{minion_id} is admitted, but has not reported yet", field="name")
    raise Invalid(
        f"No host called {name} reports: run the bootstrap script there first"
        " (curl -fsS <this server>/bootstrap | sudo python3 - --manage)",
        field="name",
    )


def cluster_for(engine: Engine, new: HostCreate) -> str | None:
    """The cluster to add the host to; by default the only one. None: no cluster yet."""
    if new.cluster:
        return engine.cluster_of(new.cluster).fsid
    clusters = [cluster.fsid for cluster in engine.desired.clusters()]
    known = clusters or [cluster.fsid for cluster in engine.monitors.all()]
    return known[0] if len(known) == 1 else None


def drain(
    engine: Engine, host: DesiredHost, caller: Caller, override: Override = NOTHING_ACCEPTED
) -> None:
    """Schedule nothing here, move daemons elsewhere, and drain and remove the OSDs. Raises
    Conflict if those are not known, and for the risks that are not accepted."""
    risks = []
    for snapshot in map(engine.snapshot, host.clusters):
        if snapshot.osd_map is None and snapshot.hosts[host.name].daemons(snapshot.fsid):
            raise Conflict(
                f"The OSDs of {host.name} are not known until a monitor of {snapshot.name} reports"
            )
        risks += osds.risks_of_drain(snapshot, osds_on(snapshot, host.name))
    labels = sorted({*host.labels, NO_SCHEDULE})
    targets = outcome.with_host(engine, dataclasses.replace(host, labels=labels))
    with outcome.accepted(engine, targets, override, risks):
        host.labels = labels
        engine.desired.save_host(host)
    drain_osds(engine, host, caller)


def drain_osds(engine: Engine, host: DesiredHost, caller: Caller) -> None:
    for fsid in host.clusters:
        snapshot = engine.snapshot(fsid)
        going = {removal.osd_id for removal in snapshot.removals}
        left = [osd_id for osd_id in osds_on(snapshot, host.name) if osd_id not in going]
        osds.remove(engine, fsid, left, caller)


def stop_draining(engine: Engine, host: DesiredHost, caller: Caller, wait: bool = True) -> None:
    """Removed daemons do not come back. Raises Conflict, as `osds.halted`."""
    removals = []
    with ExitStack() as halts:
        for fsid in sorted(host.clusters):
            own = [
                it
                for it in engine.desired.removals(fsid)
                if it.host == host.name and not it.replace
            ]
            halts.enter_context(osds.halted(engine, fsid, own, wait))
            snapshot = engine.snapshot(fsid)
            removals += [removal for removal in own if not is_gone(snapshot, removal)]
        host.labels = [label for label in host.labels if label != NO_SCHEDULE]
        engine.desired.save_host(host)
        for removal in removals:
            osds.stop_removal(engine, removal, caller)


def check_to_stop(engine: Engine, host: DesiredHost) -> None:
    """Raises Conflict unless all its daemons may stop."""
    if not (row := ok_to_stop(engine, host)).ok_to_stop:
        raise Conflict(row.reason, risks=row.risks)


def ok_to_stop(engine: Engine, host: DesiredHost) -> AdmissionRow:
    with risks_of_stopping(engine, host) as risks:
        return admission_row(risks, cannot_stop(host))


def cannot_stop(host: DesiredHost) -> str:
    return f"{host.name} cannot stop. "


@contextmanager
def risks_of_stopping(
    engine: Engine, host: DesiredHost, override: Override = NOTHING_ACCEPTED
) -> Iterator[list[Risk]]:
    """No other step is admitted until the block ends."""

    def names(fsid: str) -> list[str]:
        return [daemon.name for daemon in engine.hosts.state_of(host).daemons(fsid)]

    daemons = {fsid: names(fsid) for fsid in host.clusters}
    with engine.admission(daemons, needs_live_state(override)) as checks:
        found = (each for fsid, check in checks.items() for each in check.objections(names(fsid)))
        yield [each.risk for each in found]


def take_out(engine: Engine, host: DesiredHost, override: Override, is_dead: bool = False) -> None:
    """Remove the host for a caller. Raises as `remove`, and Conflict for risks not accepted."""
    for target in outcome.with_host(engine, dataclasses.replace(host, deleting=True)):
        engine.before_change(target)
    _require_empty(engine, host, is_dead)
    snapshots = [engine.snapshot(fsid) for fsid in host.clusters]
    keyrings = {it.fsid: of_keyring(it, it.hosts[host.name]) for it in snapshots}
    risks = [risk for it in snapshots for risk in _of_lost_osds(engine, it, host.name, override)]
    require_accepted(override, [*risks, *(risk for found in keyrings.values() for risk in found)])
    for fsid, found in keyrings.items():
        outcome.keep(engine, fsid, {acceptances.of_host(host.name): found}, override)
    remove(engine, host, is_dead)


def _of_lost_osds(
    engine: Engine, snapshot: ClusterSnapshot, host: str, override: Override
) -> list[Risk]:
    """Return the risk that the OSDs of a dead host, which are purged with it, have needed data."""
    ids = [it for it in osds_on(snapshot, host) if (osd := snapshot.osd(it)) and not osd.destroyed]
    if deletion.is_due(snapshot) or override.accepts_kind(NOT_SAFE_TO_DESTROY):
        return []
    if snapshot.osd_map is None and snapshot.hosts[host].daemons(snapshot.fsid):
        detail = f"The OSDs of {host} are not known until a monitor of {snapshot.name} reports"
        return [Risk.of(CANNOT_CHECK, detail, [host])]
    if not ids:
        return []
    try:
        answer = safety.safe_to_destroy(engine.cluster_of(snapshot.fsid).view, ids)
    except CalamariError as error:
        detail = f"It is not known whether the OSDs of {host} have needed data: {error.detail}"
        return [Risk.of(CANNOT_CHECK, detail, [host])]
    detail = f"The OSDs of {host} would be purged, and are not safe to destroy: {answer.reason}"
    return (
        [] if answer.safe else [Risk.of(NOT_SAFE_TO_DESTROY, detail, [f"osd.{it}" for it in ids])]
    )


def remove(engine: Engine, host: DesiredHost, is_dead: bool = False) -> None:
    """Let the host leave its clusters. Raises Conflict while it has daemons, unless it `is_dead`."""
    _require_empty(engine, host, is_dead)
    if not host.clusters:
        engine.hosts.drop(host)
        return
    host.deleting = True
    engine.desired.save_host(host)


def _require_empty(engine: Engine, host: DesiredHost, is_dead: bool) -> None:
    in_contact = engine.hosts.is_in_contact(host.minion_id)
    for fsid in host.clusters:
        snapshot = engine.snapshot(fsid)
        names = [daemon.name for daemon in snapshot.hosts[host.name].daemons(fsid)]
        names += [f"osd.{osd_id}" for osd_id in osds_on(snapshot, host.name)]
        if names and (in_contact or not is_dead):
            listed = ", ".join(sorted(set(names))[:5])
            remedy = "drain it first" if in_contact else "if it will never come back, give it up"
            raise Conflict(f"{host.name} still has {listed}: {remedy}")
