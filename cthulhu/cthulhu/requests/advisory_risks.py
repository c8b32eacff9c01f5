"""Advisory risks refuse a change only for callers that ask for it, and in protected clusters.

Scripts made these changes before the checks existed, so they get a warning instead.
"""

from __future__ import annotations

from calamari_api.resources.preview import Warned
from calamari_api.risks import Override

from ..cluster.view import ClusterView
from ..risk_check import require_accepted
from .plan import Plan


def enforce(view: ClusterView, plan: Plan, override: Override, is_strict: bool) -> list[str]:
    """Turn the plan's risks that are not accepted into warnings, and return those. Raises Conflict."""
    if is_strict or view.protects_owned:
        require_accepted(override, plan.advisory_risks, field="accept_risks")
    warnings = [risk.detail for risk in override.remaining(plan.advisory_risks)]
    plan.warnings = [*plan.warnings, *(Warned("accept_risks", text) for text in warnings)]
    return warnings
