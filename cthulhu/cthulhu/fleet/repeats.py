"""Finds the findings and alerts that repeat another row, so that each cause has one."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from calamari_api.resources.finding import FindingRow

from ..cluster.monitor import ClusterMonitor
from ..cluster.view import ClusterView
from ..events.event import Severity
from ..monitoring.alerts import measures, messages
from ..monitoring.notifications.problem import Problem
from ..persistence.alerts import Alert, Rule
from ..problems.merging import shortened
from ..problems.unclean import repeating_findings
from . import notes

_CHECK_OF_FINDING = {
    "flag_left_on": "OSDMAP_FLAGS",
    "scrubs_overdue": "PG_NOT_DEEP_SCRUBBED",
    "scrubs_too_slow": "PG_NOT_DEEP_SCRUBBED",
    "unfinished_upgrade:msgr2": "MON_MSGR2_NOT_ENABLED",
    "unfinished_upgrade:require_osd_release": "OSD_UPGRADE_FINISHED",
    "mixed_versions": "DAEMON_OLD_VERSION",
    "filestore": "OSD_FILESTORE",
    "no_standby_mds": "MDS_INSUFFICIENT_STANDBY",
    "too_many_pgs": "TOO_MANY_PGS",
    "too_few_pgs": "POOL_TOO_FEW_PGS",
    "single_replica": "POOL_NO_REDUNDANCY",
}
"""By the id of a finding, or by the name of its check."""
_CHECKS_OF_MEASURE = {
    ("osd", "fill"): {"OSD_NEARFULL", "OSD_BACKFILLFULL", "OSD_FULL"},
    ("pool", "fill"): {"POOL_NEARFULL", "POOL_BACKFILLFULL", "POOL_FULL", "POOL_NEAR_FULL"},
    ("pool", "quota_fill"): {"POOL_FULL", "POOL_NEAR_FULL"},
    ("pool", "days_until_full"): {"POOL_FULL", "POOL_NEAR_FULL"},
    ("osd", "latency"): {"SLOW_OPS", "BLUESTORE_SLOW_OP_ALERT"},
}


def with_findings(
    cluster: ClusterMonitor, problems: Sequence[Problem], findings: Sequence[FindingRow]
) -> list[Problem]:
    """Return the problems and a row for each risk. A risk that Ceph warns of joins that row."""
    rows = list(problems)
    joining: dict[int, list[FindingRow]] = {}
    own = []
    repeating = repeating_findings(filter(_is_shown, rows), cluster.view)
    for finding in findings:
        if finding.id.startswith(repeating):
            continue
        places = (n for n, row in enumerate(rows) if _is_in_row(finding, row, cluster.view))
        place = None if finding.accepted or finding.severity == "INFO" else next(places, None)
        if place is None:
            own.append(finding)
        else:
            joining.setdefault(place, []).append(finding)
    for place, found in joining.items():
        row = rows[place]
        severity = min(row.severity, *(Severity[each.severity] for each in found))
        evidence = shortened([each.evidence for each in found])
        rows[place] = replace(row, severity=severity, details=[*row.details, *evidence])
    return [*rows, *notes.merged_finding_notes(cluster, own)]


def repeats_a_check(
    rule: Rule, alert: Alert, problems: Sequence[Problem], view: ClusterView
) -> bool:
    """Return whether a problem that is at least as severe says the same of the alert's object."""
    codes = _CHECKS_OF_MEASURE.get((rule.scope, rule.measure))
    if codes is None:
        return False
    name = messages.name_of(rule.scope, alert.object, view)
    return any(
        name in problem.objects.daemons | problem.objects.pools
        for problem in problems
        if _is_shown(problem) and problem.checks & codes and problem.severity <= rule.severity
    )


def repeats_a_finding(rule: Rule, findings: Sequence[FindingRow]) -> bool:
    """Return whether a rule forecasts what the checkup already finds: no room to heal."""
    if messages.measure_of(rule) != measures.UNSAFE or rule.severity < Severity.WARNING:
        return False
    return any(each.check == "no_room_to_heal" and not each.accepted for each in findings)


def _is_in_row(finding: FindingRow, row: Problem, view: ClusterView) -> bool:
    code = _CHECK_OF_FINDING.get(finding.id) or _CHECK_OF_FINDING.get(finding.check)
    if code not in row.checks or not _is_shown(row):
        return False
    about = finding.id.partition(":")[2]
    if finding.check == "flag_left_on":
        return about in row.objects.flags
    if about.startswith("pool-"):
        return messages.name_of("pool", about.removeprefix("pool-"), view) in row.objects.pools
    return True


def _is_shown(problem: Problem) -> bool:
    return problem.is_present and problem.is_known and not problem.folded
