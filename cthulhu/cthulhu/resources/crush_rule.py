"""CRUSH rules."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from calamari_api.inputs import UNSET
from calamari_api.resources import crush_rule as api
from cthulhu.cluster.crush import SHADOW, CrushRule
from cthulhu.cluster.crush_rules import MAX_SIZE, MIN_SIZE, TYPES, rule_row, type_number
from cthulhu.cluster.crush_steps import Triple, parse, stored
from cthulhu.cluster.osd_map import OsdMap
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import Conflict, Invalid, NotFound
from cthulhu.requests.crush_expectations import CrushRuleGone, CrushRuleIs
from cthulhu.requests.factory import RequestFactory
from cthulhu.requests.plan import Command, Plan
from cthulhu.resource import ClusterResource

EDIT = "calamari crush edit"


class CrushRuleRequestFactory(RequestFactory):
    """Rules given as steps are edited into the compiled map; Ceph creates the simple ones."""

    def create(self, body: api.CrushRuleCreate) -> Plan | None:
        osd_map, name = self.view.osd_map, body.name
        self._check_name(osd_map, name)
        expected = CrushRuleIs(name=name)
        if body.erasure_code_profile:
            command = _erasure(osd_map, name, body.erasure_code_profile)
        elif body.steps and body.type:
            steps = _steps(osd_map, body.steps)
            kind = type_number(body.type, steps)
            rule: dict[str, Any] = {"id": None, "name": name, "type": kind, "steps": steps}
            if body.ruleset is not UNSET:
                _check_ruleset(osd_map, body.ruleset)
                rule["place"] = body.ruleset
            command = (EDIT, {"rule": rule | _sizes(body, MIN_SIZE, MAX_SIZE)})
            expected = CrushRuleIs(name=name, steps=steps)
        else:
            command = _replicated(osd_map, body)
        return Plan(
            kind="osd_map",
            headline=f"Creating CRUSH rule in {self.view.name}",
            commands=[command],
            expect=[expected],
        )

    def update(self, rule_id: int, body: api.CrushRuleUpdate) -> Plan | None:
        osd_map = self.view.osd_map
        rule = osd_map.rule_by_id[rule_id]
        if body.ruleset not in (UNSET, _ruleset(rule)):
            raise Invalid(
                "Since Luminous a rule's ruleset is its id and cannot be changed", field="ruleset"
            )
        changes = _changes(osd_map, rule, body)
        if not changes:
            return None
        if "name" in changes:
            self._check_name(osd_map, changes["name"])
        command: Command = (EDIT, {"rule": {"id": rule_id, **changes}})
        if list(changes) == ["name"]:
            names = {"srcname": rule.rule_name, "dstname": changes["name"]}
            command = ("osd crush rule rename", names)
        return Plan(
            kind="osd_map",
            headline=f"Updating CRUSH rule in {self.view.name}",
            commands=[command],
            expect=[CrushRuleIs(id=rule_id, **changes)],
        )

    def delete(self, rule_id: int) -> Plan | None:
        osd_map = self.view.osd_map
        rule = osd_map.rule_by_id[rule_id]
        pools = sorted(pool.name for pool in osd_map.pools if pool.rule_id == rule_id)
        if pools:
            raise Conflict(f"The rule {rule.rule_name} is used by: {', '.join(pools)}")
        return Plan(
            kind="osd_map",
            headline=f"Removing CRUSH rule in {self.view.name}",
            commands=[("osd crush rule rm", {"name": rule.rule_name})],
            expect=[CrushRuleGone(rule.rule_name)],
        )

    def _check_name(self, osd_map: OsdMap, name: str) -> None:
        if name in osd_map.rule_by_name:
            raise Conflict(f"CRUSH rule with name {name} already exists", field="name")


def _changes(osd_map: OsdMap, rule: CrushRule, body: api.CrushRuleUpdate) -> dict[str, Any]:
    """What differs from the rule, as the agent takes it."""
    changes: dict[str, Any] = {}
    if body.name not in (UNSET, rule.rule_name):
        changes["name"] = body.name
    row = rule_row(osd_map, rule)
    for size, value in _sizes(body, row.min_size, row.max_size).items():
        # Releases that report no sizes have none to change.
        if getattr(rule, size) not in (None, value):
            changes[size] = value
    if body.steps:
        steps = _steps(osd_map, body.steps)
        if steps != [stored(step, osd_map.crush) for step in rule.steps]:
            changes["steps"] = steps
            if row.type in TYPES and type_number(row.type, steps) != rule.type:
                # The rule keeps its type, and would map nothing.
                raise Invalid("Only a new rule can change to or from choosemsr", field="steps")
    return changes


def _steps(osd_map: OsdMap, steps: Sequence[api.StepInput]) -> list[Triple]:
    for number, step in enumerate(steps):
        if "msr" in step.op and not osd_map.is_at_least("squid"):
            raise Invalid(f"{step.op} needs Ceph 19 (squid) or later", field=f"steps.{number}.op")
    return parse(steps, osd_map.crush)


def _sizes(body: api.CrushRuleUpdate, min_size: int, max_size: int) -> dict[str, int]:
    """The sizes that were given. The arguments stand in for the others. Raises Invalid."""
    given = {name: size for name, size in body.given().items() if name.endswith("_size")}
    if given.get("min_size", min_size) > given.get("max_size", max_size):
        raise Invalid("Must not be greater than max_size", field="min_size")
    return given


def _ruleset(rule: CrushRule) -> int:
    return rule.rule_id if rule.ruleset is None else rule.ruleset


def _check_ruleset(osd_map: OsdMap, ruleset: int) -> None:
    """Since Luminous a rule's ruleset is its id, which must be unused."""
    if any(_ruleset(rule) == ruleset for rule in osd_map.crush.rules):
        raise Conflict(f"Another rule already has the ruleset {ruleset}", field="ruleset")


def _replicated(osd_map: OsdMap, body: api.CrushRuleCreate) -> Command:
    crush = osd_map.crush
    root, domain = body.root or "", body.failure_domain or ""
    if SHADOW in root or root not in crush.id_by_name or crush.id_by_name[root] >= 0:
        raise NotFound.of("crush_node", root)
    if domain not in crush.type_by_name:
        raise Invalid(f"There is no bucket type {domain}", field="failure_domain")
    arguments = {"name": body.name, "root": root, "type": domain}
    if device_class := body.device_class:
        if f"{root}{SHADOW}{device_class}" not in crush.id_by_name:
            raise Invalid(f"No OSD below {root} has the class {device_class}", field="device_class")
        arguments["class"] = device_class
    return "osd crush rule create-replicated", arguments


def _erasure(osd_map: OsdMap, name: str, profile: str) -> Command:
    if profile not in osd_map.erasure_code_profiles:
        raise Invalid(f"There is no erasure code profile {profile}", field="erasure_code_profile")
    return "osd crush rule create-erasure", {"name": name, "profile": profile}


class CrushRuleResource(ClusterResource):
    maps = (SyncType.OSD_MAP,)
    factory = CrushRuleRequestFactory

    def rows(self, view: ClusterView) -> Sequence[api.CrushRuleRow]:
        osd_map = view.osd_map
        rules = sorted(osd_map.crush.rules, key=lambda rule: rule.rule_id)
        return [rule_row(osd_map, rule) for rule in rules]


RESOURCE = CrushRuleResource()
