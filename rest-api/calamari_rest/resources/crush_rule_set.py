from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.crush_rule_set import CrushRuleSetRow

FACE = ResourceFace(
    name="crush_rule_set",
    scope=Scope.CRUSH,
    help="CRUSH rules by their rule set.",
    row=CrushRuleSetRow,
    in_cluster=True,
)
