"""CRUSH rules."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from calamari_api.resources.crush_rule import CrushRuleRow
from cthulhu.cluster.crush import SHADOW, CrushRule
from cthulhu.cluster.crush_rules import rule_row, type_number
from cthulhu.cluster.crush_steps import BadSteps, Triple, parse, stored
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

    def create(self, attributes: dict[str, Any]) -> Plan | None:
        """One of three forms: `steps`; `root` and `failure_domain`; `erasure_code_profile`."""
        osd_map = self.view.osd_map
        name = attributes["name"]
        self._check_name(osd_map, name)
        expected = CrushRuleIs(name=name)
        if "root" in attributes:
            command = _replicated(osd_map, name, attributes)
        elif "erasure_code_profile" in attributes:
            command = _erasure(osd_map, name, attributes["erasure_code_profile"])
        else:
            steps = _steps(osd_map, attributes["steps"])
            _check_ruleset(osd_map, attributes.get("ruleset"))
            rule: dict[str, Any] = {
                "id": None,
                "name": name,
                "type": type_number(attributes["type"], steps),
                "steps": steps,
            }
            rule |= {size: attributes[size] for size in _SIZES if size in attributes}
            if "ruleset" in attributes:
                rule["place"] = attributes["ruleset"]
            _check_sizes(rule.get("min_size", 1), rule.get("max_size", 10))
            command = (EDIT, {"rule": rule})
            expected = CrushRuleIs(name=name, steps=steps)
        return Plan(
            kind="osd_map",
            headline=f"Creating CRUSH rule in {self.view.name}",
            commands=[command],
            expect=[expected],
        )

    def update(self, rule_id: int, attributes: dict[str, Any]) -> Plan | None:
        osd_map = self.view.osd_map
        rule = osd_map.rule_by_id[rule_id]
        if attributes.get("ruleset", _ruleset(rule)) != _ruleset(rule):
            raise Invalid(
                "Since Luminous a rule's ruleset is its id and cannot be changed", field="ruleset"
            )
        changes = _changes(osd_map, rule, attributes)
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


_SIZES = ("min_size", "max_size")


def _changes(osd_map: OsdMap, rule: CrushRule, attributes: dict[str, Any]) -> dict[str, Any]:
    """What differs from the rule, as the agent takes it."""
    changes: dict[str, Any] = {}
    if attributes.get("name", rule.rule_name) != rule.rule_name:
        changes["name"] = attributes["name"]
    row = rule_row(osd_map, rule)
    sizes = {size: attributes.get(size, getattr(row, size)) for size in _SIZES}
    _check_sizes(**sizes)
    for size, value in sizes.items():
        # Releases that report no sizes have none to change.
        if getattr(rule, size) is not None and value != getattr(rule, size):
            changes[size] = value
    if "steps" in attributes:
        steps = _steps(osd_map, attributes["steps"])
        if steps != [stored(step, osd_map.crush) for step in rule.steps]:
            changes["steps"] = steps
    return changes


def _steps(osd_map: OsdMap, steps: Sequence[dict[str, Any]]) -> list[Triple]:
    try:
        return parse(steps, osd_map.crush)
    except BadSteps as bad:
        raise Invalid.fields(
            {f"steps.{path}": messages for path, messages in bad.errors.items()}
        ) from None


def _check_sizes(min_size: int, max_size: int) -> None:
    if min_size > max_size:
        raise Invalid("Must not be greater than max_size", field="min_size")


def _ruleset(rule: CrushRule) -> int:
    return rule.rule_id if rule.ruleset is None else rule.ruleset


def _check_ruleset(osd_map: OsdMap, ruleset: int | None) -> None:
    """Since Luminous a rule's ruleset is its id, which must be unused."""
    if ruleset is not None and any(_ruleset(rule) == ruleset for rule in osd_map.crush.rules):
        raise Conflict(f"There is a rule in the set {ruleset} already", field="ruleset")


def _replicated(osd_map: OsdMap, name: str, attributes: dict[str, Any]) -> Command:
    crush = osd_map.crush
    root, domain = attributes["root"], attributes["failure_domain"]
    if SHADOW in root or root not in crush.id_by_name or crush.id_by_name[root] >= 0:
        raise NotFound.of("crush_node", root)
    if domain not in crush.type_by_name:
        raise Invalid(f"There is no bucket type {domain}", field="failure_domain")
    arguments = {"name": name, "root": root, "type": domain}
    device_class = attributes.get("device_class")
    if device_class:
        if f"{root}{SHADOW}{device_class}" not in crush.id_by_name:
            raise Invalid(f"No OSD below {root} has the class {device_class}", field="device_class")
        arguments["class"] = device_class
    return "osd crush rule create-replicated", arguments


def _erasure(osd_map: OsdMap, name: str, profile: str) -> Command:
    if profile not in osd_map.erasure_code_profiles:
        raise Invalid(f"There is no erasure code profile {profile}", field="erasure_code_profile")
    return "osd crush rule create-erasure", {"name": name, "profile": profile}


class CrushRuleResource(ClusterResource):
    name = "crush_rule"
    maps = (SyncType.OSD_MAP,)
    factory = CrushRuleRequestFactory

    def rows(self, view: ClusterView) -> Sequence[CrushRuleRow]:
        osd_map = view.osd_map
        rules = sorted(osd_map.crush.rules, key=lambda rule: rule.rule_id)
        return [rule_row(osd_map, rule) for rule in rules]


RESOURCE = CrushRuleResource()
