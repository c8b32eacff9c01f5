"""The resources `service_file` and `service_plan`. Specs are passed on to cephadm as they are."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import msgspec

from calamari_agent.protocol.orchestrator import APPLY, TYPES_WITHOUT_ID, service_name
from calamari_api.inputs import UNSET
from calamari_api.resources.service_file import AppliedSpecRow, ServiceFileInput
from calamari_api.resources.service_plan import ServicePlanInput, ServicePlanRow
from calamari_api.risks import Override

from ..errors import Invalid
from ..orchestrator.actions.services import exists_already
from ..orchestrator.specs.files import read_document, read_entries
from ..requests.caller import Caller
from . import effects, inventory, predecessors
from .check import Check
from .cluster import ForeignCluster
from .clusters import ForeignClusters
from .effects import Effect
from .plans import APPLY_WORDS, plan_of
from .resource import Call, ForeignResource
from .spec_steps import ApplySpecs, stored_at
from .state import named
from .surplus import possible_removals

Spec = dict[str, Any]
MOST_SPECS = 100


class _PostOnly(ForeignResource):
    name = "service"

    @classmethod
    def cluster_of(cls, clusters: ForeignClusters, call: Call) -> ForeignCluster | None:
        return super().cluster_of(clusters, call) if call.verb == "create" else None


class ForeignSpecFiles(_PostOnly):
    def create(self, given: ServiceFileInput, caller: Caller) -> list[AppliedSpecRow]:
        return apply(self.cluster, read(read_entries(given.text), "text"), given.override, caller)


class ForeignPlans(_PostOnly):
    def create(self, given: ServicePlanInput, caller: Caller) -> list[ServicePlanRow]:
        is_file = given.text is not UNSET
        entries = given.specs if given.text is UNSET else read_entries(given.text)
        specs = read(entries, "text" if is_file else "specs")
        if specs and given.without:
            raise Invalid("cephadm cannot plan a spec and a drain together", field="without")
        with self.cluster.changing() as check:
            found = _effects(check, specs) or effects.of_drain(check.state, given.without)
            for effect in found:
                risks = effects.monitor_risks(
                    check.state, effect.monitor_change, effect.changes_monitors
                )
                effect.notes += [risk.detail for risk in risks]
                if (
                    effect.monitor_change < 0
                    and len(check.state.of("mon")) + effect.monitor_change < 2
                ):
                    effect.notes.append(f"cephadm will keep two, because {effects.LAST_MONITORS}")
                going = [daemon.name for daemon in effect.removes]
                groups = possible_removals(going, [effect.surplus])
                effect.warnings += check.objections(groups, removing=True)
        return [effect.row() for effect in found]


def read(entries: Sequence[Any], field: str) -> list[Spec]:
    """If a service is given twice, the later spec counts. Raises Invalid."""
    if len(entries) > MOST_SPECS:
        raise Invalid(f"At most {MOST_SPECS} specs can be applied together", field=field)
    found = {}
    for entry in entries:
        spec = read_document(entry) if isinstance(entry, str) else entry
        if why := _why_invalid(spec):
            raise Invalid(why, field=field)
        spec = {name: value for name, value in spec.items() if name not in ("status", "events")}
        if spec["service_type"] in TYPES_WITHOUT_ID:
            spec.pop("service_id", None)
        name = spec["service_name"] = service_name(spec)
        try:
            found[name] = msgspec.to_builtins(spec, str_keys=True)
        except TypeError:
            raise Invalid(f"{name} has a key that is not text: quote it", field=field) from None
    return list(found.values())


def _why_invalid(spec: Any) -> str:
    """Only what would make cephadm read it as another service or placement than we do."""
    if not isinstance(spec, dict) or not isinstance(spec.get("service_type"), str):
        return "A spec is a mapping with a service_type"
    if spec["service_type"] == "host":
        return "cephadm cannot preview a host spec: leave it out, and use `calamari host add`"
    if spec["service_type"] == "jaeger-tracing":
        return "jaeger-tracing stands for four services: give a spec for each"
    name, options = service_name(spec), spec.get("spec") or {}
    if spec.get("service_name", name) != name:
        return f"service_name is {spec['service_name']}, but service_type and service_id say {name}"
    if not isinstance(options, dict):
        return f"`spec` of {name} has to be a mapping"
    if outer := {"service_type", "service_id", "placement", "unmanaged"}.intersection(options):
        return f"In {name}, {named(sorted(outer))} belongs outside of `spec`"
    if not isinstance(spec.get("unmanaged", False), bool):
        return f"`unmanaged` of {name} has to be true or false"
    if (spec | options).get("preview_only"):
        return f"{name} has preview_only: leave that out, and ask for a plan"
    return ""


def apply(
    cluster: ForeignCluster,
    specs: list[Spec],
    override: Override,
    caller: Caller,
    replaces: bool = True,
) -> list[AppliedSpecRow]:
    """One request applies all that differ from the stored ones, which is refused unless it
    `replaces`. Raises Invalid, Conflict."""
    with cluster.changing() as check:
        found = {each.service: each for each in _effects(check, specs) if not each.is_unchanged}
        changed = [spec for spec in specs if service_name(spec) in found]
        for spec, before in zip(changed, stored_at(check.state, changed), strict=True):
            if before and not replaces:
                raise exists_already(service_name(spec))
        request = None
        if changed:
            step = ApplySpecs(
                specs=changed,
                stored_at=stored_at(check.state, changed),
                accepted=list(override.accepted),
            )
            step.expect(list(found.values()))
            commands = [(APPLY, {"spec": spec, "__words__": APPLY_WORDS}) for spec in changed]
            about = ["service", *found] if len(found) == 1 else ["service"]
            plan = plan_of(step, f"Applying the spec of {named(list(found))}", about, *commands)
            risks = predecessors.risks_of_specs(cluster, check.state, changed)
            request = cluster.submit(check, plan, caller, risks)
    return [
        AppliedSpecRow("service", name, "updated" if before else "added", request)
        if name in found
        else AppliedSpecRow("service", name, "unchanged")
        for name, before in zip(
            map(service_name, specs), stored_at(check.state, specs), strict=True
        )
    ]


def _effects(check: Check, specs: list[Spec]) -> list[Effect]:
    view = check.monitor.view
    has_osds = any(spec["service_type"] == "osd" for spec in specs)
    disks = inventory.read(view) if has_osds else inventory.EMPTY
    return effects.of_specs(view, check.state, disks, specs)
