"""The resource `host`."""

from __future__ import annotations

from msgspec.structs import replace

from calamari_agent.protocol.orchestrator import CEPHADM
from calamari_api.inputs import UNSET
from calamari_api.resources.daemon import AdmissionRow
from calamari_api.resources.host import HostCreate, HostRow, HostUpdate
from calamari_api.risks import AcceptsRisks, Override, override_of

from ..base.clock import iso
from ..errors import Conflict, NotFound
from ..orchestrator.actions.hosts import cluster_for
from ..orchestrator.refusal import admission_row
from ..orchestrator.snapshot import NO_SCHEDULE
from ..orchestrator.versions import numbers
from ..requests.caller import Caller
from ..requests.plan import Plan
from ..requests.user_request import UserRequest
from . import effects, host_changes, predecessors
from .cephadm_checks import WARNINGS
from .check import CEPH_TYPES, Check
from .cluster import ForeignCluster
from .clusters import ForeignClusters
from .host_steps import Drain, EnterMaintenance, ExitMaintenance, StopDraining, unlisted_daemons
from .plans import orch, plan_of
from .resource import Call, ForeignResource
from .spec_steps import UNTIL_ACTIVATED, RemoveHost
from .state import Host, State, short
from .steps import Step
from .stored_steps import step_of

COMMANDS = ("enter_maintenance", "exit_maintenance", "drain", "stop_draining")
DRAIN_LABELS = ("_no_conf_keyring", NO_SCHEDULE)


class ForeignHosts(ForeignResource):
    name = "host"
    instead = {"give_up": "host rm {} --offline --force"}

    @classmethod
    def cluster_of(cls, clusters: ForeignClusters, call: Call) -> ForeignCluster | None:
        """A name means Calamari's own host if there is one, as it always has. Raises Conflict if it
        may fit several others."""
        if call.fsid is not None or call.verb == "list":
            return super().cluster_of(clusters, call)
        if call.verb == "create":
            fsid = cluster_for(clusters.engine, call.arguments[0])
            return clusters.of(fsid) if fsid else None
        name = call.arguments[0]
        if clusters.engine.hosts.peek(name):
            return None
        if named := clusters.of(name.rpartition(".")[2]):
            return named
        answers = clusters.ask_each(lambda it: [it] * (name in it.recent().value.host_by_name))
        found = [each[0] for each in answers if each]
        if len(found) > 1 or (found and call.verb not in ("get", "detail") and None in answers):
            raise Conflict(f"Several clusters may have a host called {name}: use {name}.FSID")
        return found[0] if found else None

    def rows(self) -> list[HostRow]:
        state = self._state()
        return self._rows(state, [host for _, host in sorted(state.host_by_name.items())])

    def get(self, identifier: str) -> HostRow:
        state = self._state()
        return self._rows(state, [state.host(self._name(identifier))])[0]

    def detail(self, identifier: str, name: str, query: object) -> AdmissionRow:
        if name != "ok_to_stop":
            raise NotFound.of(self.name, f"{identifier}/{name}")
        with self.cluster.checking() as check:
            host = check.state.host(self._name(identifier))
            names = [daemon.name for daemon in check.state.on(host.name)]
            if self.cluster.backend == CEPHADM:
                step = EnterMaintenance(host=host.name, interrupts=names)
                found = self.cluster.objections(check, step)
            else:
                found = check.objections([names])
                found += unlisted_daemons(check.monitor, check.state, host.name)
        return admission_row([objection.risk for objection in found], f"{host.name} cannot stop. ")

    def create(self, given: HostCreate, caller: Caller) -> str:
        with self.cluster.changing() as check:
            return self.cluster.submit(check, host_changes.adding(check, given), caller)

    def update(self, identifier: str, given: HostUpdate, caller: Caller) -> HostRow | str:
        with self.cluster.changing() as check:
            return self._change(check, check.state.host(self._name(identifier)), given, caller)

    def delete(self, identifier: str, caller: Caller) -> str:
        name = self._name(identifier)
        step = RemoveHost(host=name, accepted=list(caller.override.accepted))
        with self.cluster.changing() as check:
            is_last_admin = bool(self.cluster.accepted(check, step))
            command = orch("host rm", {"hostname": name}, force=is_last_admin)
            plan = plan_of(step, f"Removing the host {name}", ["host", name], command)
            return self.cluster.submit(check, plan, caller)

    def _activate(self, identifier: str, override: Override, caller: Caller) -> HostRow | str:
        with self.cluster.changing() as check:
            host = check.state.host(self._name(identifier))
            labels = [each for each in host.labels if not (host.is_new and each in UNTIL_ACTIVATED)]
            change = HostUpdate(labels=labels, accept_risks=list(override.accepted))
            return self._change(check, host, change, caller)

    def _change(self, check: Check, host: Host, given: HostUpdate, caller: Caller) -> HostRow | str:
        if plan := host_changes.changing(check, host, given):
            after = host if given.labels is UNSET else replace(host, labels=given.labels)
            risks = predecessors.risks_of_labels(self.cluster, check.state, host, after)
            return self.cluster.submit(check, plan, caller, risks)
        return self._rows(check.state, [host])[0]

    def apply(
        self,
        identifier: str,
        command: str,
        arguments: AcceptsRisks | None,
        caller: Caller,
    ) -> HostRow | str:
        if command == "activate":
            return self._activate(identifier, override_of(arguments), caller)
        if command not in COMMANDS:
            raise self._refusal(command, identifier)
        if request := self.submit(identifier, command, override_of(arguments), caller):
            self.cluster.await_briefly(request)
        return self.get(identifier)

    def submit(self, identifier: str, command: str, override: Override, caller: Caller) -> str:
        """Submit one of `COMMANDS`, and return its request; empty if there is nothing to change.
        If it raises, cephadm has got no command."""
        with self.cluster.changing() as check:
            host = check.state.host(self._name(identifier))
            if plan := self._plan(check, host, command, override):
                return self.cluster.submit(check, plan, caller)
            self.cluster.remember(check.state)
            return ""

    def _refusal(self, verb: str, identifier: str) -> Exception:
        return super()._refusal(verb, self._name(identifier))

    def _name(self, identifier: str) -> str:
        return identifier.removesuffix(f".{self.cluster.fsid}")

    def _state(self) -> State:
        state = self.cluster.recent().value
        state.require("hosts")
        return state

    def _rows(self, state: State, hosts: list[Host]) -> list[HostRow]:
        servers = self.cluster.monitor.view.servers.servers(self.cluster.fsid)
        fqdns = {short(server.hostname): server.fqdn for server in servers}
        requests = {
            step.host: request
            for request, step in self.cluster.steps()
            if request.plan.about[0] == self.name
        }
        return [
            self._row(state, host, fqdns.get(short(host.name), host.name), requests.get(host.name))
            for host in hosts
        ]

    def _row(self, state: State, host: Host, fqdn: str, request: UserRequest | None) -> HostRow:
        daemons, why_not = state.on(host.name), self.cluster.why_no_commands
        versions = [it.version for it in daemons if it.version and it.type in CEPH_TYPES]
        drain = "stop_draining" if host.draining else "drain"
        is_draining = host.draining or (request and isinstance(step_of(request.plan), Drain))
        status, commands = "draining" if is_draining else "ok", ["enter_maintenance", drain]
        if host.offline:
            status, commands = "offline", []
        elif host.maintenance:
            status, commands = "maintenance", ["exit_maintenance"]
        elif host.is_new:
            status, commands = "new", ["activate"]
        if not host.offline:
            commands += ["update"] if daemons else ["update", "delete"]
        if request:
            commands = [name for name in commands if name == "stop_draining"]
        why = host.why_unavailable if host.offline else ""
        why = f"{request.plan.headline}: {request.record.status}" if request else why
        return HostRow(
            name=host.name,
            fqdn=fqdn,
            addr=host.addr,
            labels=sorted(host.labels),
            location=host.location or {},
            clusters=[self.cluster.fsid],
            status=status,
            why=why,
            waiting_since=iso(request.record.requested_at) if request else None,
            daemons=[daemon.name for daemon in daemons],
            ceph_version=min(versions, key=numbers, default=None),
            runs_units_by=None,
            facts={},
            added_at=None,
            added_by="",
            id=f"{host.name}.{self.cluster.fsid}",
            backend=self.cluster.backend,
            commands=[] if why_not else commands,
            why_no_commands=why_not or ("" if commands else why),
            request=request.id if request else None,
            checked_at=iso(state.listed_at(host.name)),
        )

    def _plan(self, check: Check, host: Host, command: str, override: Override) -> Plan | None:
        """None if the host is in that state already."""
        name, accepted = host.name, list(override.accepted)
        osds = [daemon.name for daemon in check.state.on(name) if daemon.type == "osd"]
        others = [daemon.name for daemon in check.state.on(name) if daemon.type != "osd"]
        step: Step
        match command:
            case "enter_maintenance" if not host.maintenance:
                step = EnterMaintenance(host=name, interrupts=[*others, *osds], accepted=accepted)
                return _maintenance(step, self.cluster.accepted(check, step))
            # `offline` hides `maintenance`
            case "exit_maintenance" if host.why_unavailable:
                leave = orch("host maintenance exit", {"hostname": name})
                headline = f"Ending the maintenance of {name}"
                return plan_of(ExitMaintenance(host=name), headline, ["host", name], leave)
            case "drain":
                step = Drain(host=name, interrupts=others, osds=osds, accepted=accepted)
                found = effects.of_drain(check.state, [name])
                step.monitor_change = sum(effect.monitor_change for effect in found)
                warnings = self.cluster.accepted(check, step).intersection(WARNINGS)
                drain = orch("host drain", {"hostname": name}, force=bool(warnings))
                return plan_of(step, f"Draining {name}", ["host", name], drain)
            case "stop_draining" if host.is_new:
                raise Conflict(f"{name} is new, and its disks would be formatted: activate it")
            case "stop_draining" if host.draining:
                return _end_of_drain(check.state, host)
        return None


def _maintenance(step: Step, accepted: set[str]) -> Plan:
    """`--force` passes only cephadm's warnings. The second flag passes all its other checks, and also
    a failure to stop the daemons or to set `noout`, so it is sent only if it cannot be avoided."""
    command = orch(
        "host maintenance enter",
        {"hostname": step.host},
        force=bool(accepted),
        yes_i_really_mean_it=bool(accepted.difference(WARNINGS)),
    )
    return plan_of(step, f"Putting {step.host} into maintenance", ["host", step.host], command)


def _end_of_drain(state: State, host: Host) -> Plan:
    """Ceph 18 has no `host drain stop`."""
    name = host.name
    going = [each.osd_id for each in state.removals if each.hostname == name and not each.replace]
    return plan_of(
        StopDraining(host=name, osds=going),
        f"Stopping the drain of {name}",
        ["host", name],
        *(orch("osd rm stop", {"osd_id": [str(osd)]}) for osd in going),
        *(
            orch("host label rm", {"hostname": name, "label": label})
            for label in DRAIN_LABELS
            if label in host.labels
        ),
    )
