"""The resource `service`."""

from __future__ import annotations

from typing import Any

import yaml

from calamari_api.resources.service import DaemonServiceRow, ServiceSpecInput
from calamari_api.risks import Risk

from ..base.clock import iso
from ..base.redaction import redacted
from ..errors import Conflict, Invalid, NotFound
from ..orchestrator.specs import PlacementSpec, SpecInvalid
from ..requests.caller import Caller
from ..requests.user_request import State as Phase
from ..requests.user_request import UserRequest
from . import plans, specs
from .check import Check
from .cluster import in_progress
from .resource import UNCHANGED, ForeignResource
from .spec_steps import INDISPENSABLE, ApplySpecs, DesiredChange, RemoveService
from .state import Service, State, named
from .steps import DaemonAction, running, why_no_actions
from .stored_steps import step_of

ROLLS = ("restart", "redeploy")
SHARING_HOSTS = ("osd", "ingress", "mds", "rgw", "rbd-mirror")
"""One host can have several daemons of these services."""


class ForeignServices(ForeignResource):
    name = "service"
    falls_back = True

    def rows(self) -> list[DaemonServiceRow]:
        state, rolls = self.cluster.recent().value, self._requests()
        state.require("services")
        return [
            self._row(state, service, rolls.get(name))
            for name, service in sorted(state.service_by_name.items())
        ]

    def create(self, given: ServiceSpecInput, caller: Caller) -> object:
        return self.replace("", given, caller)

    def replace(self, identifier: str, given: ServiceSpecInput, caller: Caller) -> object:
        (spec,) = specs.read([given.spec], "spec")
        if identifier not in ("", spec["service_name"]):
            raise Invalid(f"This is the spec of {spec['service_name']}", field="spec")
        (row,) = specs.apply(self.cluster, [spec], given.override, caller, bool(identifier))
        return row.request or UNCHANGED

    def delete(self, identifier: str, caller: Caller) -> str:
        """`--force` only confirms that the OSDs of a service stay."""
        with self.cluster.changing() as check:
            going = [each.name for each in check.state.of(identifier) if each.type != "osd"]
            step = RemoveService(
                service=identifier,
                interrupts=going,
                serving=[] if _has_substitute(check.state, identifier) else going,
                accepted=list(caller.override.accepted),
            )
            has_osds = identifier.startswith("osd.")
            command = plans.orch("rm", {"service_name": identifier}, force=has_osds)
            headline = f"Removing the service {identifier}"
            if identifier.startswith("iscsi."):
                headline += " and the configuration of its targets"
            plan = plans.plan_of(step, headline, [self.name, identifier], command)
            return self.cluster.submit(check, plan, caller)

    def apply(
        self, identifier: str, command: str, arguments: None, caller: Caller
    ) -> DaemonServiceRow:
        """Each daemon gets a request of its own, when the one before it is back."""
        if command not in ROLLS:
            raise self._refusal(command, identifier)
        with self.cluster.changing() as check:
            if identifier not in check.state.service_by_name:
                raise NotFound.of(self.name, identifier)
            if other := self._requests().get(identifier):
                raise in_progress(other)
            plan = plans.next_of_roll(check.state, identifier, command, caller.override)
            if plan is None:
                raise Conflict(f"No daemon of {identifier} is running")
            self.cluster.submit(check, plan, caller, _risks_of_roll(check, identifier))
            service = check.state.service_by_name[identifier]
            return self._row(check.state, service, self._requests().get(identifier))

    def _requests(self) -> dict[str, UserRequest]:
        """The unfinished ones, by the service that they change."""
        found = {}
        for request, step in self.cluster.steps():
            if isinstance(step, DaemonAction | RemoveService):
                found[step.service] = request
            elif isinstance(step, DesiredChange):
                found |= dict.fromkeys(step.expected, request)
        return found

    def _row(self, state: State, service: Service, roll: UserRequest | None) -> DaemonServiceRow:
        daemons, spec = state.of(service.name), redacted(service.spec)
        active = running(state, daemons)
        idle = [f"{it.name} ({state.state_of(it)})" for it in daemons if it not in active]
        why = f"Not running: {named(idle)}" if idle else ""
        remark = ""
        if len(daemons) < service.size and _has_no_host_left(state, service):
            remark = "Each host that fits has a daemon. cephadm deploys more if hosts are added"
        elif len(daemons) < service.size:
            why = service.error or f"{len(daemons)} of {service.size} daemons are deployed"
        why_not = why_no_actions(state, active[0]) if active else "None of its daemons is running"
        why_not = self.cluster.why_no_commands or ("A request is changing it" if roll else why_not)
        commands = [] if why_not else list(ROLLS)
        if service.is_stored and not (self.cluster.why_no_commands or roll or state.paused):
            commands += ["replace"] if service.type in INDISPENSABLE else ["replace", "delete"]
        elif roll and not state.paused and _may_be_replaced(roll):
            commands.append("replace")
        return DaemonServiceRow(
            id=service.name,
            type=service.type,
            service_id=service.spec.get("service_id"),
            placement=_placement(service.spec.get("placement")),
            unmanaged=service.unmanaged,
            running=len(active) if daemons else service.running,
            size=None if service.type == "osd" else service.size,
            daemons=sorted(daemon.name for daemon in daemons),
            status="changing" if roll else "waiting" if why else "ok",
            why=f"{roll.plan.headline}: {roll.record.status}" if roll else why or remark,
            waiting_since=None,
            spec=spec,
            text=yaml.safe_dump(spec, sort_keys=False, allow_unicode=True),
            created_at=iso(service.created),
            changed_at=None,
            changed_by="",
            commands=commands,
            why_no_commands="" if commands else why_not,
            request=roll.id if roll else None,
            checked_at=iso(service.last_refresh),
        )


def _has_substitute(state: State, name: str) -> bool:
    """Return whether it is an RGW service, and another one serves the same zone."""
    service = state.service_by_name.get(name)
    if service is None or service.type != "rgw":
        return False
    return any(
        state.state_of(daemon) == "running"
        for other in state.services
        if other.type == "rgw" and other.name != name
        if all(other.options.get(it) == service.options.get(it) for it in ("rgw_realm", "rgw_zone"))
        for daemon in state.of(other.name)
    )


def _risks_of_roll(check: Check, service: str) -> list[Risk]:
    """Return the risks that no waiting ends, such as the restart of the only gateway."""
    daemons = running(check.state, check.state.of(service))
    found = check.objections([[daemon.name] for daemon in daemons if daemon.type != "osd"])
    found += check.of_restarted_osds([daemon.name for daemon in daemons if daemon.type == "osd"])
    return [objection.risk for objection in found if objection.is_lasting]


def _may_be_replaced(request: UserRequest) -> bool:
    step = step_of(request.plan)
    is_sent = request.record.state == Phase.VERIFYING
    return is_sent and isinstance(step, ApplySpecs) and len(step.specs) == 1


def _has_no_host_left(state: State, service: Service) -> bool:
    """Return whether `count` is only an upper limit here, like the default of five monitors."""
    placement = service.options.get("placement") or {}
    if service.error or service.type in SHARING_HOSTS or placement.get("count_per_host"):
        return False
    fitting = service.fitting([host for host in state.hosts if not host.draining])
    occupied = {daemon.host for daemon in state.of(service.name)}
    return bool(fitting) and occupied.issuperset([*(fitting or ()), *service.listed_hosts])


def _placement(given: Any) -> str:
    try:
        return PlacementSpec.from_json(given or {}).pretty_str()
    except SpecInvalid:  # a later Ceph may have more fields
        return yaml.safe_dump(given, default_flow_style=True).strip()
