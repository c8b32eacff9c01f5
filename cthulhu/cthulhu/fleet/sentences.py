"""A finding or an alert as one sentence, with the names that operators know."""

from __future__ import annotations

import re
from collections.abc import Mapping

from calamari_api.resources.finding import FindingRow

from ..cluster.view import ClusterView
from ..monitoring.alerts import messages
from ..monitoring.alerts.measures import FINDING
from ..persistence.alerts import Alert, Rule

URGENCY = {"CRITICAL": "error", "ERROR": "error", "WARNING": "warning", "INFO": "info"}
"""By the name of a severity."""
_A_POOL = "A pool "


def title_of(finding: FindingRow, view: ClusterView) -> str:
    pool = re.fullmatch(r"\w+:pool-(\d+)", finding.id)
    if pool and finding.title.startswith(_A_POOL):
        name = messages.name_of("pool", pool[1], view)
        return f"The pool {name} {finding.title.removeprefix(_A_POOL)}"
    return finding.title


def of_finding(finding: FindingRow, view: ClusterView) -> str:
    title = title_of(finding, view)
    return f"{title}: {finding.evidence}" if title == finding.title else title


def of_alert(
    rule: Rule, alert: Alert, view: ClusterView, findings: Mapping[str, FindingRow]
) -> str:
    """`findings` are those that the caller may read, by id."""
    if rule.scope == FINDING.scope and alert.object in findings:
        return of_finding(findings[alert.object], view)
    why = view.state(messages.Reasons).get(rule.measure, {}).get(alert.object)
    if why and rule.scope != FINDING.scope:  # the caller may not read that finding
        return f"{rule.name}: {why}"
    return messages.began(rule, alert, messages.phrase(rule.scope, alert.object, view))
