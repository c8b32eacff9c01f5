"""The ranked list of a cluster's problems and findings, from which its verdict follows."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from calamari_api.resources.finding import FindingRow
from calamari_api.resources.fleet import URGENCIES, Attention, Concern
from calamari_api.resources.incident import IncidentRow
from calamari_api.verdict import Verdict

from ..base.clock import from_epoch, iso
from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType
from ..events.event import Severity
from ..monitoring.notifications.problem import Problem
from ..persistence.alerts import Rule
from ..problems.signs import FLAG_CHECKS, shortened
from . import sentences

MOST_CONCERNS = 50
PLANNED_FLAG = "a flag that Calamari will unset"
FIRST_TOPICS = "contact", "blocked_io", "outage", "service", "health", "incident"
"""Among concerns of the same urgency, what is happening comes before what could happen."""
_PAGE_OF_TOPIC = {
    "alert": "cluster/{fsid}/health?tab=alerts",
    "finding": "cluster/{fsid}/health?tab=checkup",
    "recovery": "recovery/{object}",
    "connection": "connections/{fsid}",
    "work": "work",
}


def ranked(concerns: Iterable[Concern]) -> list[Concern]:
    """Return the worst first, and those that are folded last."""
    listed = sorted(concerns, key=order)
    active = [concern for concern in listed if not concern.folded]
    folded = [concern for concern in listed if concern.folded]
    return [*active[:MOST_CONCERNS], *folded[:MOST_CONCERNS]]


def order(concern: Concern) -> tuple[int, bool, int]:
    topic = concern.topic
    place = FIRST_TOPICS.index(topic) if topic in FIRST_TOPICS else len(FIRST_TOPICS)
    return URGENCIES.index(concern.urgency), bool(concern.planned or concern.silence), place


def verdict_of(concerns: Sequence[Concern]) -> Verdict:
    """Return the verdict on a ranked list."""
    if not concerns or concerns[0].folded or concerns[0].urgency == "info":
        return Verdict.ok()
    return Verdict(concerns[0].urgency, concerns[0].title)


def of_problem(problem: Problem, silence: str | None) -> Concern:
    blocks_io = problem.severity is Severity.CRITICAL and problem.topic in ("outage", "service")
    return Concern(
        id=problem.key,
        topic="blocked_io" if blocks_io else problem.topic,
        urgency=sentences.URGENCY[problem.severity.name],
        title=problem.title,
        details=problem.details,
        since=iso(from_epoch(round(problem.since))),
        page=problem.page,
        hosts=problem.hosts,
        check=_check_of(problem),
        planned=problem.planned,
        silence=silence,
        folded=None if problem.is_present else "over",
    )


def _check_of(problem: Problem) -> str | None:
    if len(problem.subjects) != 1:
        return None
    (subject,) = problem.subjects
    kind, _, code = subject.partition(" ")
    return code if kind == "check" else None


def of_attention(fsid: str, item: Attention) -> Concern:
    """Return a note that is no problem, with its first sentence as the title."""
    title, _, rest = item.text.partition(". ")
    page = _PAGE_OF_TOPIC.get(item.topic, "cluster/{fsid}/health")
    return Concern(
        id=f"{fsid}/{item.topic}/{item.object or title}",
        topic=item.topic,
        urgency=item.urgency,
        title=title,
        details=[rest] if rest else [],
        page=page.format(fsid=fsid, object=item.object),
        folded="note" if item.urgency == "info" else None,
    )


def of_other_checks(cluster: ClusterMonitor, problems: Sequence[Problem]) -> Iterator[Concern]:
    """Yield the health checks that are part of no problem: the muted ones, and planned flags."""
    if cluster.stale or cluster.sync_objects.peek(SyncType.HEALTH) is None:
        return
    present = [problem for problem in problems if problem.is_present]
    covered = {subject for problem in present for subject in problem.subjects | problem.effects}
    has_planned_work = any(problem.planned for problem in present)
    health = cluster.view.health
    for code, check in health.checks.items():
        is_muted = code not in health.unmuted
        if is_muted or not (f"check {code}" in covered or has_planned_work):
            yield Concern(
                id=f"{cluster.fsid}/other_check/{code}",
                topic="health",
                urgency="error" if check.severity == "HEALTH_ERR" else "warning",
                title=f"{check.summary.message} ({code})",
                page=f"cluster/{cluster.fsid}/health/{code}",
                check=code,
                planned=PLANNED_FLAG if code in FLAG_CHECKS and not is_muted else None,
                folded="muted" if is_muted else None,
            )


def of_muted_rule(fsid: str, rule: Rule) -> Concern:
    return Concern(
        id=f"{fsid}/muted_alert/{rule.id}",
        topic="alert",
        urgency=sentences.URGENCY[Severity(rule.severity).name],
        title=rule.name,
        page=_PAGE_OF_TOPIC["alert"].format(fsid=fsid),
        folded="muted",
    )


def of_incident(fsid: str, incident: IncidentRow) -> Concern:
    """Return an open incident that no problem refers to. It stays open after its signs are gone."""
    return Concern(
        id=f"{fsid}/incident/{incident.id}",
        topic="incident",
        urgency="info",
        title=f"Incident {incident.id} is still open, although no problem shows now",
        details=[incident.conclusion],
        since=incident.opened_at,
        page=f"cluster/{fsid}/health/incident/{incident.id}",
    )


def of_findings(cluster: ClusterMonitor, findings: Sequence[FindingRow]) -> Iterator[Concern]:
    """Yield one for each check or shared remedy. The most severe finding must come first."""
    groups: dict[tuple[str, bool], list[FindingRow]] = {}
    for finding in findings:
        if finding.severity != "INFO" and not _repeats_a_check(cluster, finding):
            key = finding.remedy or finding.check, finding.accepted is None
            groups.setdefault(key, []).append(finding)
    for worst, *others in groups.values():
        title = sentences.title_of(worst, cluster.view)
        yield Concern(
            id=f"{cluster.fsid}/finding/{worst.id}",
            topic="finding",
            urgency=sentences.URGENCY[worst.severity],
            title=f"{title} (and {len(others)} more)" if others else title,
            details=shortened([finding.evidence for finding in (worst, *others)]),
            page=_PAGE_OF_TOPIC["finding"].format(fsid=cluster.fsid),
            folded="accepted" if worst.accepted else None,
        )


def _repeats_a_check(cluster: ClusterMonitor, finding: FindingRow) -> bool:
    """Return whether it is about a flag of which Ceph's health already warns."""
    health = cluster.sync_objects.peek(SyncType.HEALTH)
    if finding.check != "flag_left_on" or health is None:
        return False
    flag = finding.id.partition(":")[2]
    check = health.data.unmuted.get("OSDMAP_FLAGS")
    return check is not None and flag in check.summary.message.split()[0].split(",")
