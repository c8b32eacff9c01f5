"""Managed hosts: their desired state and status."""

from __future__ import annotations

from calamari_api.resources.daemon import AdmissionRow
from calamari_api.resources.host import HostCreate, HostRow, HostUpdate
from calamari_api.risks import AcceptsRisks, override_of
from cthulhu.base.clock import iso
from cthulhu.errors import CommandNotValid, NotFound, listed
from cthulhu.foreign_orchestrator.hosts import ForeignHosts
from cthulhu.maintenance.access import ClusterAccess
from cthulhu.manager import Manager
from cthulhu.orchestrator.actions import hosts
from cthulhu.orchestrator.actions.lookup import added_host
from cthulhu.orchestrator.refusal import admission_row
from cthulhu.orchestrator.reports import ACTIVE
from cthulhu.orchestrator.snapshot import NO_SCHEDULE, HostState
from cthulhu.orchestrator.steps.access import why_unavailable
from cthulhu.orchestrator.waits import Waiting
from cthulhu.persistence.orchestrator import DesiredHost
from cthulhu.resource import Caller, Query, Result
from cthulhu.resources.shared.ctl_commands import CtlResource
from cthulhu.resources.shared.dispatch import or_foreign


@or_foreign(ForeignHosts)
class HostResource(CtlResource):
    def list(self, manager: Manager, fsid: str | None, query: Query) -> list[HostRow]:
        return [_row(manager, host) for host in manager.hosts.all(fsid)]

    def get(self, manager: Manager, fsid: str | None, identifier: str) -> HostRow:
        host = manager.hosts.get(identifier)
        if fsid is not None and fsid not in host.clusters:
            raise NotFound.of(self.name, identifier)
        return _row(manager, host)

    def detail(
        self, manager: Manager, fsid: str | None, identifier: str, name: str, query: Query
    ) -> AdmissionRow:
        if name != "ok_to_stop":
            raise NotFound.of(self.name, f"{identifier}/{name}")
        if manager.hosts.peek(identifier) is None and (row := _check(manager, fsid, identifier)):
            return row
        host = added_host(manager.orchestrator, identifier, name)
        return hosts.ok_to_stop(manager.orchestrator, host)

    def create(
        self, manager: Manager, fsid: str | None, attributes: HostCreate, caller: Caller
    ) -> Result:
        return Result(201, _row(manager, hosts.add(manager.orchestrator, attributes, caller)))

    def update(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        attributes: HostUpdate,
        caller: Caller,
    ) -> Result:
        host = manager.hosts.get(identifier)
        return Result(200, _row(manager, hosts.change(manager.orchestrator, host, attributes)))

    def delete(self, manager: Manager, fsid: str | None, identifier: str, caller: Caller) -> Result:
        """Take an empty host out of its clusters. Raises Conflict while it has daemons."""
        hosts.take_out(manager.orchestrator, manager.hosts.get(identifier), caller.override)
        return Result(204)

    def apply(
        self,
        manager: Manager,
        fsid: str | None,
        identifier: str,
        command: str,
        arguments: AcceptsRisks | None,
        caller: Caller,
    ) -> Result:
        host = added_host(manager.orchestrator, identifier, command)
        match command:
            case "drain":
                hosts.drain(manager.orchestrator, host, caller, override_of(arguments))
            case "stop_draining":
                hosts.stop_draining(manager.orchestrator, host, caller)
            case "enter_maintenance":
                manager.maintenance.mode.enter(host, override_of(arguments), caller)
            case "exit_maintenance":
                manager.maintenance.mode.exit(host)
            case "activate":  # only a host of cephadm waits for this
                pass
            case "give_up":
                hosts.take_out(manager.orchestrator, host, caller.override, is_dead=True)
            case _:
                raise CommandNotValid(f"{command} not valid on {identifier}")
        return Result(200, _row(manager, host))


def _check(manager: Manager, fsid: str | None, name: str) -> AdmissionRow | None:
    """Check a host that no orchestrator has, as its reservation would; None if it is not known."""
    homes = {
        key.fsid: server.hostname
        for server in manager.servers.servers()
        if name in (server.hostname, server.fqdn)
        for key in server.services
        if fsid in (None, key.fsid)
    }
    risks = []
    for cluster, host in sorted(homes.items()):
        with ClusterAccess(cluster, manager.foreign).checking(host) as found:
            risks += [objection.risk for objection in found]
    return admission_row(risks, f"{name} cannot stop. ") if homes else None


def _waiting(manager: Manager, host: DesiredHost) -> Waiting:
    """The waits of the first of its clusters that is waiting for the host."""
    found = (manager.orchestrator.reconciler(it).waiting.of(host.name) for it in host.clusters)
    return next((each for each in found if each.reasons), Waiting([], None))


def _still_running(there: HostState) -> list[str]:
    """By the last report. A host that no longer reports may be switched off already."""
    if not there.desired.maintenance or not there.online:
        return []
    daemons = (daemon for fsid in there.desired.clusters for daemon in there.daemons(fsid))
    return [daemon.name for daemon in daemons if daemon.state in ACTIVE]


def _row(manager: Manager, host: DesiredHost) -> HostRow:
    there = manager.orchestrator.hosts.state_of(host)
    report = there.report
    waiting = _waiting(manager, host)
    why = why_unavailable(there) or next(iter(waiting.reasons), "")
    still_running = _still_running(there)
    if still_running and not why:
        why = f"Do not switch it off yet: these still run: {listed(still_running, 10)}"
    status = "ok"
    if host.deleting:
        status = "leaving"
    elif report is None or not report.manage:
        status = "unmanaged"
    elif not there.online:
        status = "offline"
    elif host.maintenance:
        status = "maintenance"
    elif NO_SCHEDULE in host.labels:
        status = "draining"
    return HostRow(
        name=host.name,
        fqdn=host.fqdn,
        addr=host.addr or (report.address if report else ""),
        labels=host.labels,
        location=host.location,
        clusters=host.clusters,
        status=status,
        why=why,
        waiting_since=waiting.since,
        daemons=[daemon.name for daemon in report.daemons] if report else [],
        ceph_version=report.ceph_version if report else None,
        runs_units_by=(report.runs_units_by or None) if report else None,
        facts=report.facts if report else {},
        added_at=iso(host.added_at),
        added_by=host.added_by,
        id=host.name,
        still_running=still_running,
        kernel=report.facts.get("kernel") if report else None,
        needs_reboot=report.facts.get("needs_reboot") if report and status != "offline" else None,
        commands=[
            "exit_maintenance" if host.maintenance else "enter_maintenance",
            "stop_draining" if NO_SCHEDULE in host.labels else "drain",
            *("give_up", "update", "delete"),
        ],
    )


RESOURCE = HostResource()
