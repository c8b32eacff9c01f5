"""CRUSH rules as the API shows them, for the rule and rule set resources."""

from __future__ import annotations

from collections.abc import Iterable

from calamari_api.resources.crush_rule import OPCODES, CrushRuleRow

from .crush import CrushRule
from .crush_steps import CHOOSE_MSR, Triple, shown
from .osd_map import OsdMap

TYPES = {"replicated": 1, "erasure": 3}
MSR_TYPES = {"replicated": 4, "erasure": 5}
"""Of rules with the step `choosemsr` (Squid and later)."""
TYPE_NAMES = {number: name for types in (TYPES, MSR_TYPES) for name, number in types.items()}
MIN_SIZE, MAX_SIZE = 1, 10
"""Defaults for Quincy and later, where rules have no sizes."""


def type_number(name: str, steps: Iterable[Triple]) -> int:
    """Ceph's rule type for this pool type and these steps."""
    is_msr = any(opcode == OPCODES[CHOOSE_MSR] for opcode, *_ in steps)
    return (MSR_TYPES if is_msr else TYPES)[name]


def rule_row(osd_map: OsdMap, rule: CrushRule) -> CrushRuleRow:
    return CrushRuleRow(
        id=rule.rule_id,
        name=rule.rule_name,
        ruleset=rule.rule_id if rule.ruleset is None else rule.ruleset,
        type=TYPE_NAMES.get(rule.type, str(rule.type)),
        min_size=MIN_SIZE if rule.min_size is None else rule.min_size,
        max_size=MAX_SIZE if rule.max_size is None else rule.max_size,
        osd_count=len(osd_map.osds_by_rule[rule.rule_id]),
        steps=[shown(step) for step in rule.steps],
    )
