"""What the fleet says of a cluster beside its tracked problems. Each note is a `Problem` too."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime

from msgspec.structs import replace

from calamari_api.resources.finding import FindingRow
from calamari_api.resources.incident import IncidentRow
from calamari_api.resources.work import Kind, State
from calamari_api.verdict import Verdict

from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType
from ..events.event import Severity
from ..monitoring.alerts.mutes import id_of
from ..monitoring.notifications.problem import Impact, Problem
from ..persistence.alerts import Alert, Rule
from ..problems.checks import FLAG_CHECKS
from ..problems.merging import shortened
from ..problems.signs import is_risk_rule
from ..work.claims import Work
from . import sentences

PLANNED_FLAG = "a flag that Calamari will unset"
PAUSE, UNUSABLE_REPLY = "pause", "reply"
"""The source ids of such notes."""
_SEVERITIES = {"error": Severity.ERROR, "warning": Severity.WARNING}
_STUCK_NOW = "overlapping_roots", "rule_finds_too_few_osds"
"""These findings tell why something does not go on, so their rows have the step."""
_PAGE_OF_TOPIC = {
    "alert": "cluster/{fsid}/health?tab=alerts",
    "finding": "cluster/{fsid}/health?tab=checkup",
    "recovery": "recovery/{source_id}",
    "connection": "connections/{fsid}",
    "work": "work",
}


def note(fsid: str, topic: str, urgency: str, text: str, source_id: str | None = None) -> Problem:
    """Return a note whose title is the first sentence of the text."""
    title, _, rest = text.partition(". ")
    page = _PAGE_OF_TOPIC.get(topic, "cluster/{fsid}/health")
    return Problem(
        name=f"{topic}/{source_id or title}",
        fsid=fsid,
        topic=topic,
        severity=_SEVERITIES.get(urgency, Severity.INFO),
        impact=Impact.BLOCKED if topic == "blocked_io" else Impact.NONE,
        is_unchecked=urgency == "unknown",
        is_risk=topic == "finding",
        title=title,
        details=[rest] if rest else [],
        page=page.format(fsid=fsid, source_id=source_id),
        source_id=source_id,
        folded="note" if urgency == "info" else None,
    )


def ceph_notes(cluster: ClusterMonitor, health: Verdict) -> Iterator[Problem]:
    fsid = cluster.fsid
    if cluster.stale:
        yield note(fsid, "contact", "unknown", health.reason)
        return
    if cluster.client_io.state == "blocked":
        yield note(fsid, "blocked_io", "error", "Some or all clients cannot read or write")
    for doubt in cluster.client_io.doubts:
        text = f"I/O may be blocked: {doubt}. It is not known yet whether that lasts"
        yield note(fsid, "health", "unknown", text)
    unusable = cluster.view.unusable_replies
    for reply in unusable.all():
        yield note(fsid, "health", "unknown", reply.sentence, UNUSABLE_REPLY)
    if not health.is_unknown and not health.is_ok:
        yield note(fsid, "health", health.state, f"Ceph reports: {health.reason}")
    if any(reply.sync_type for reply in unusable.all()):
        return
    if health.is_unknown:
        yield note(fsid, "health", "unknown", health.reason)
    elif why := _why_osds_are_unknown(cluster):
        yield note(fsid, "health", "unknown", why)


def _why_osds_are_unknown(cluster: ClusterMonitor) -> str | None:
    if cluster.sync_objects.peek(SyncType.OSD_MAP) is None:
        return "The cluster has not reported its OSD map yet"
    return cluster.why_stale(SyncType.OSD_MAP)


def beside_problems(notes: Iterable[Problem]) -> Iterator[Problem]:
    """Yield the notes of which no problem or finding says the same."""
    for each in notes:
        is_unchecked = each.is_unchecked and each.topic != "contact"
        is_own = each.topic in ("connection", "recovery") or each.source_id == PAUSE
        if is_own or (is_unchecked and each.source_id != UNUSABLE_REPLY):
            yield each


def work_note(fsid: str, work: Work) -> Problem:
    urgency = "warning" if work.state is State.NEEDS_PERSON else "info"
    if work.kind is Kind.REQUEST:
        return note(fsid, "request", urgency, work.headline, work.object)
    text = f"{work.headline}: {work.status}" if work.status else work.headline
    return note(fsid, "movement" if work.kind is Kind.MOVEMENT else "work", urgency, text)


def alert_note(cluster: ClusterMonitor, rule: Rule, alert: Alert) -> Problem:
    text = sentences.of_alert(rule, alert, cluster.view, {})
    urgency = sentences.URGENCY[Severity(rule.severity).name]
    stated = note(cluster.fsid, "alert", urgency, text, id_of(alert.key))
    return replace(stated, is_risk=is_risk_rule(rule))


def muted_rule_note(fsid: str, rule: Rule) -> Problem:
    urgency = sentences.URGENCY[Severity(rule.severity).name]
    muted = note(fsid, "alert", urgency, "")
    return replace(muted, name=f"muted_alert/{rule.id}", title=rule.name, folded="muted")


def incident_note(fsid: str, incident: IncidentRow) -> Problem:
    sign = f" ({incident.signs[0]})" if incident.signs else ""
    text = f"Incident {incident.id} is open{sign}. {incident.conclusion.rstrip('.')}"
    return note(fsid, "incident", "warning", text, str(incident.id))


def quiet_incident_note(fsid: str, incident: IncidentRow, present: Sequence[Problem]) -> Problem:
    """Return an open incident that no problem refers to. It stays open after its signs are gone.

    Beside the reasons of PGs it is folded, because its suspect would be taken for theirs.
    """
    title = f"Incident {incident.id} is still open"
    return Problem(
        name=f"incident/{incident.id}",
        fsid=fsid,
        topic="incident",
        severity=Severity.INFO,
        title=title if present else f"{title}, although no problem shows now",
        folded="note" if any(problem.unclean for problem in present) else None,
        details=[incident.conclusion],
        since=datetime.fromisoformat(incident.opened_at).timestamp(),
        page=f"cluster/{fsid}/health/incident/{incident.id}",
    )


def other_check_notes(cluster: ClusterMonitor, problems: Sequence[Problem]) -> Iterator[Problem]:
    """Yield the health checks that are part of no problem: the muted ones, and planned flags."""
    if cluster.why_stale(SyncType.HEALTH) or cluster.sync_objects.peek(SyncType.HEALTH) is None:
        return
    covered = {code for problem in problems if problem.is_present for code in problem.checks}
    health = cluster.view.health
    for code, check in health.checks.items():
        is_muted = code not in health.unmuted
        if is_muted or code not in covered:
            yield Problem(
                name=f"other_check/{code}",
                fsid=cluster.fsid,
                topic="health",
                severity=Severity.ERROR if check.severity == "HEALTH_ERR" else Severity.WARNING,
                title=f"{check.summary.message} ({code})",
                checks=frozenset([code]),
                page=f"cluster/{cluster.fsid}/health/{code}",
                planned=PLANNED_FLAG if code in FLAG_CHECKS and not is_muted else None,
                folded="muted" if is_muted else None,
            )


def finding_notes(cluster: ClusterMonitor, findings: list[FindingRow] | None) -> Iterator[Problem]:
    """Yield one note for each remedy that is still to be applied."""
    if findings is None and not cluster.stale:
        text = "The checkup has not run yet. It starts by itself"
        yield note(cluster.fsid, "finding", "unknown", text)
    remedies: set[str] = set()
    for finding in findings or ():
        remedy = finding.remedy or finding.id
        if finding.severity != "INFO" and not finding.accepted and remedy not in remedies:
            remedies.add(remedy)
            text = sentences.of_finding(finding, cluster.view)
            urgency = sentences.URGENCY[finding.severity]
            yield note(cluster.fsid, "finding", urgency, text, finding.id)


def merged_finding_notes(
    cluster: ClusterMonitor, findings: Sequence[FindingRow]
) -> Iterator[Problem]:
    """Yield one note for each check or shared remedy. The most severe finding must come first."""
    groups: dict[tuple[str, bool], list[FindingRow]] = {}
    for finding in findings:
        if finding.severity != "INFO":
            key = finding.remedy or finding.check, finding.accepted is None
            groups.setdefault(key, []).append(finding)
    for worst, *others in groups.values():
        title = sentences.title_of(worst, cluster.view)
        yield replace(
            note(cluster.fsid, "finding", sentences.URGENCY[worst.severity], "", worst.id),
            title=f"{title} (the first of {len(others) + 1} findings)" if others else title,
            details=shortened([finding.evidence for finding in (worst, *others)]),
            step=worst.advice if worst.check in _STUCK_NOW else "",
            folded="accepted" if worst.accepted else None,
        )
