"""CRUSH rulesets, from which pools chose a rule by size before Luminous."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources.crush_rule import CrushRuleRow
from calamari_api.resources.crush_rule_set import CrushRuleSetRow
from cthulhu.cluster.crush_rules import rule_row
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import ClusterResource


class CrushRuleSetResource(ClusterResource):
    maps = (SyncType.OSD_MAP,)

    def rows(self, view: ClusterView) -> Sequence[CrushRuleSetRow]:
        osd_map = view.osd_map
        sets: dict[int, list[CrushRuleRow]] = {}
        for rule in sorted(osd_map.crush.rules, key=lambda rule: rule.rule_id):
            row = rule_row(osd_map, rule)
            sets.setdefault(row.ruleset, []).append(row)
        return [CrushRuleSetRow(number, sets[number]) for number in sorted(sets)]


RESOURCE = CrushRuleSetResource()
