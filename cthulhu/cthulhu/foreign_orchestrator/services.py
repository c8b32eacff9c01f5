"""The resources `service`, `service_plan` and `service_file`."""

from __future__ import annotations

from typing import Any

import yaml

from calamari_api.resources.service import DaemonServiceRow

from ..base.clock import iso
from ..base.redaction import redacted
from ..errors import Conflict, NotFound
from ..orchestrator.specs import PlacementSpec, SpecInvalid
from ..requests.caller import Caller
from ..requests.user_request import UserRequest
from . import plans
from .cluster import in_progress
from .clusters import ForeignClusters
from .resource import Call, ForeignResource
from .state import Service, State, named
from .steps import DaemonAction, running, why_no_actions

ROLLS = ("restart", "redeploy")


class ForeignServices(ForeignResource):
    name = "service"
    instead = {"create": "apply -i FILE", "replace": "apply -i FILE", "delete": "rm {}"}
    falls_back = True

    def rows(self) -> list[DaemonServiceRow]:
        state, rolls = self.cluster.recent().value, self._rolls()
        state.require("services")
        return [
            self._row(state, service, rolls.get(name))
            for name, service in sorted(state.service_by_name.items())
        ]

    def apply(
        self, identifier: str, command: str, arguments: None, caller: Caller
    ) -> DaemonServiceRow:
        """Each daemon gets a request of its own, when the one before it is back."""
        if command not in ROLLS:
            raise self._refusal(command, identifier)
        with self.cluster.changing() as check:
            if identifier not in check.state.service_by_name:
                raise NotFound.of(self.name, identifier)
            if other := self._rolls().get(identifier):
                raise in_progress(other)
            plan = plans.next_of_roll(check.state, identifier, command)
            if plan is None:
                raise Conflict(f"No daemon of {identifier} is running")
            self.cluster.submit(check, plan, caller)
            service = check.state.service_by_name[identifier]
            return self._row(check.state, service, self._rolls().get(identifier))

    def _rolls(self) -> dict[str, UserRequest]:
        steps = self.cluster.steps()
        return {it.service: request for request, it in steps if isinstance(it, DaemonAction)}

    def _row(self, state: State, service: Service, roll: UserRequest | None) -> DaemonServiceRow:
        daemons, spec = state.of(service.name), redacted(service.spec)
        active = running(state, daemons)
        idle = [f"{it.name} ({state.state_of(it)})" for it in daemons if it not in active]
        why = f"Not running: {named(idle)}" if idle else ""
        if len(daemons) < service.size:
            why = service.error or f"{len(daemons)} of {service.size} daemons are deployed"
        why_not = why_no_actions(state, active[0]) if active else "None of its daemons is running"
        why_not = self.cluster.why_no_commands or ("A request is changing it" if roll else why_not)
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
            why=f"{roll.plan.headline}: {roll.record.status}" if roll else why,
            waiting_since=None,
            spec=spec,
            text=yaml.safe_dump(spec, sort_keys=False, allow_unicode=True),
            created_at=iso(service.created),
            changed_at=None,
            changed_by="",
            commands=[] if why_not else list(ROLLS),
            why_no_commands=why_not,
            request=roll.id if roll else None,
            checked_at=iso(service.last_refresh),
        )


class ForeignSpecs(ForeignResource):
    """Specs are neither stored nor planned, because cephadm has its own."""

    name = "service"
    instead = {"create": "apply -i FILE [--dry-run]"}

    @classmethod
    def cluster_of(cls, clusters: ForeignClusters, call: Call) -> Any:
        return super().cluster_of(clusters, call) if call.verb == "create" else None


def _placement(given: Any) -> str:
    try:
        return PlacementSpec.from_json(given or {}).pretty_str()
    except SpecInvalid:  # a later Ceph may have more fields
        return yaml.safe_dump(given, default_flow_style=True).strip()
