"""The resource `host`."""

from __future__ import annotations

from calamari_api.resources.daemon import AdmissionRow, Interruption
from calamari_api.resources.host import HostRow

from ..base.clock import iso
from ..errors import Conflict, NotFound
from ..orchestrator.actions.hosts import cluster_for
from ..orchestrator.snapshot import NO_SCHEDULE
from ..orchestrator.versions import numbers
from ..requests.caller import Caller
from ..requests.plan import Plan
from ..requests.user_request import UserRequest
from .check import CEPH_TYPES
from .cluster import ForeignCluster
from .clusters import ForeignClusters
from .plans import orch, plan_of
from .resource import Call, ForeignResource, admission_row
from .state import Host, State, short
from .steps import Drain, EnterMaintenance, ExitMaintenance, StopDraining

COMMANDS = ("enter_maintenance", "exit_maintenance", "drain", "stop_draining")
DRAIN_LABELS = ("_no_conf_keyring", NO_SCHEDULE)


class ForeignHosts(ForeignResource):
    name = "host"
    instead = {
        "create": "host add HOST",
        "update": "host label add {} LABEL",
        "delete": "host rm {}",
        "give_up": "host rm {} --offline --force",
    }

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
        if len(found) > 1 or (found and call.verb == "apply" and None in answers):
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
            refusal = check.refusal([[daemon.name for daemon in check.state.on(host.name)]])
        return admission_row(refusal and f"{host.name} cannot stop. {refusal}")

    def apply(
        self, identifier: str, command: str, arguments: Interruption | None, caller: Caller
    ) -> HostRow:
        if command not in COMMANDS:
            raise self._refusal(command, identifier)
        force = arguments is not None and arguments.force
        with self.cluster.changing() as check:
            host = check.state.host(self._name(identifier))
            plan = _plan(check.state, host, command, force)
            if plan is None:
                return self._rows(check.state, [host])[0]
            request = self.cluster.submit(check, plan, caller)
        self.cluster.await_briefly(request)
        return self.get(identifier)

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
        status, commands = "draining" if host.draining else "ok", ["enter_maintenance", drain]
        if host.offline:
            status, commands = "offline", []
        elif host.maintenance:
            status, commands = "maintenance", ["exit_maintenance"]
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


def _plan(state: State, host: Host, command: str, force: bool) -> Plan | None:
    """None if the host is in that state already."""
    name, about, placed = host.name, ["host", host.name], {"hostname": host.name}
    osds = [daemon.name for daemon in state.on(name) if daemon.type == "osd"]
    others = [daemon.name for daemon in state.on(name) if daemon.type != "osd"]
    match command:
        case "enter_maintenance" if not host.maintenance:
            return plan_of(
                EnterMaintenance(host=name, interrupts=[*others, *osds], force=force),
                f"Putting {name} into maintenance",
                about,
                orch("host maintenance enter", placed, force=force, yes_i_really_mean_it=force),
            )
        # `offline` hides `maintenance`
        case "exit_maintenance" if host.why_unavailable:
            headline, leave = f"Ending the maintenance of {name}", "host maintenance exit"
            return plan_of(ExitMaintenance(host=name), headline, about, orch(leave, placed))
        case "drain":
            step = Drain(host=name, interrupts=others, osds=osds, force=force)
            return plan_of(step, f"Draining {name}", about, orch("host drain", placed, force=force))
        # Ceph 18 has no `host drain stop`
        case "stop_draining" if host.draining:
            going = [it.osd_id for it in state.removals if it.hostname == name and not it.replace]
            return plan_of(
                StopDraining(host=name),
                f"Stopping the drain of {name}",
                about,
                *(orch("osd rm stop", {"osd_id": [str(osd)]}) for osd in going),
                *(
                    orch("host label rm", {**placed, "label": label})
                    for label in DRAIN_LABELS
                    if label in host.labels
                ),
            )
    return None
