"""CRUSH rulesets, from which pools chose a rule by size before Luminous."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.resources.crush_rule import CrushRuleRow
from calamari_api.scopes import Scope


class CrushRuleSetRow(msgspec.Struct):
    """A CRUSH ruleset."""

    id: int
    """Since Luminous the id of its only rule"""
    rules: list[CrushRuleRow]


RESOURCE = Resource(
    name="crush_rule_set",
    scope=Scope.CRUSH,
    help="CRUSH rules by their rule set.",
    row=CrushRuleSetRow,
    in_cluster=True,
)
