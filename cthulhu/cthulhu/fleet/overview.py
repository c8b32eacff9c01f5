"""Fleet: what needs attention in each cluster. It uses only what is known, and waits for none."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from calamari_agent.protocol.connections import OLD_CLIENT
from calamari_api.resources import capacity
from calamari_api.resources.finding import FindingRow
from calamari_api.resources.fleet import TOPICS, Attention, FleetRow
from calamari_api.resources.work import Kind, State
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

from ..checkup.checkups import Checkups
from ..cluster.health_verdict import health_verdict
from ..cluster.monitor import ClusterMonitor
from ..cluster.releases import note_on
from ..connections.keeper import ConnectionKeeper
from ..events.event import Severity
from ..incidents.incidents import Incidents
from ..monitoring.alerts.measures import FINDING, READINESS, WITHOUT_CONTACT
from ..monitoring.alerts.messages import measure_of
from ..monitoring.alerts.mutes import id_of
from ..monitoring.alerts.watch import AlertWatch
from ..movement.surveys import Surveys
from ..persistence.alerts import Alert, Rule
from ..recovery.keeper import RecoveryKeeper
from ..recovery.rows import verdict_of
from ..work.register import Register
from . import sentences
from .labels import Labels

MOST_OF_A_TOPIC = 3
URGENCIES = "error", "warning", "unknown", "info"
ACUTE = "blocked_io", "contact", "incident"
"""These topics come before all other errors, in this order."""
OF_THE_VERSION = "release_", "mixed_versions", "unfinished_upgrade"
"""The beginnings of the names of such checks."""
_URGENCY = {"CRITICAL": "error", "ERROR": "error", "WARNING": "warning", "INFO": "info"}
_FURTHER = {
    "alert": "Further alerts",
    "finding": "Further findings",
    "connection": "Further problems of the connection",
    "recovery": "Further recovery plans",
    "work": "Further work",
    "request": "Further running requests",
}


@dataclass
class Fleet:
    """`hidden` are the scopes that the caller may not read."""

    labels: Labels
    connections: ConnectionKeeper
    alerts: AlertWatch
    checkups: Checkups
    incidents: Incidents
    surveys: Surveys
    work: Register
    recovery: RecoveryKeeper

    def rows(self, clusters: Sequence[ClusterMonitor], hidden: Collection[str]) -> list[FleetRow]:
        """The worst first."""
        rules, firing = {rule.id: rule for rule in self.alerts.rules()}, defaultdict(list)
        for alert in self.alerts.firing():
            if self.alerts.mutes.of(alert.key) is None:
                firing[alert.fsid].append((rules[alert.rule], alert))
        rows = [self._row(cluster, firing[cluster.fsid], hidden) for cluster in clusters]
        nothing = len(ACUTE), len(URGENCIES), 0
        rows.sort(
            key=lambda row: (min(map(_order, row.attention), default=nothing), row.name, row.id)
        )
        for rank, row in enumerate(rows, 1):
            row.rank = rank
        return rows

    def _row(
        self, cluster: ClusterMonitor, firing: list[tuple[Rule, Alert]], hidden: Collection[str]
    ) -> FleetRow:
        view, findings = cluster.view, None
        attention = [
            *_of_ceph(cluster),
            *self._of_connection(cluster),
            *self._of_work(cluster, hidden),
            *self._of_recovery(cluster, hidden),
        ]
        if Scope.HEALTH in hidden:
            attention.append(
                Attention(
                    "alert", "unknown", "Your role may not read alerts, findings and incidents"
                )
            )
        else:
            findings = self.checkups.last_findings(cluster, hidden)
            attention += self._of_incident(cluster, hidden)
            attention += _of_alerts(cluster, firing, findings or [])
            attention += _of_findings(cluster, findings)
        attention = _shortened(attention)
        risks = [each.title for each in findings or () if each.check.startswith(OF_THE_VERSION)]
        usage = (
            {} if cluster.stale or view.manager_contact.lacks_reports else cluster.statistics.pgmap
        )
        survey = (
            "Your role may not read this"
            if capacity.RESOURCE.scope in hidden
            else self.surveys.last_known(view)
        )
        analysis = None if isinstance(survey, str) else survey.capacity
        return FleetRow(
            id=cluster.fsid,
            name=cluster.name,
            rank=0,
            labels=self.labels.of(cluster.fsid),
            verdict=health_verdict(view) if cluster.stale else _verdict(attention),
            attention=attention,
            stale=cluster.stale,
            versions=self.checkups.versions(cluster),
            version_risks=[*dict.fromkeys(filter(None, [*risks, note_on(view.release)]))],
            raw_used_bytes=usage.get("bytes_used"),
            raw_bytes=usage.get("bytes_total"),
            stored_bytes=analysis.stored_bytes if analysis else None,
            safe_bytes=analysis.safe_bytes if analysis else None,
            safe_reached_at=analysis.safe_reached_at if analysis else None,
            host_verdict=analysis.host_verdict if analysis else Verdict.unknown(str(survey)),
            analysed_at=analysis.when if analysis else None,
        )

    def _of_incident(self, cluster: ClusterMonitor, hidden: Collection[str]) -> Iterator[Attention]:
        if row := self.incidents.open_row(cluster.fsid, hidden):
            sign = f" ({row.signs[0]})" if row.signs else ""
            text = f"Incident {row.id} is open{sign}. {row.conclusion.rstrip('.')}"
            yield Attention("incident", "warning", text, str(row.id))

    def _of_connection(self, cluster: ClusterMonitor) -> Iterator[Attention]:
        if cluster.view.connection and not cluster.stale:
            for problem in self.connections.condition(self.connections.get(cluster.fsid)).problems:
                urgency = "info" if problem.code == OLD_CLIENT else "warning"
                yield Attention("connection", urgency, problem.message)

    def _of_recovery(self, cluster: ClusterMonitor, hidden: Collection[str]) -> Iterator[Attention]:
        for loop in () if Scope.RBD in hidden else self.recovery.of_cluster(cluster.fsid):
            verdict = verdict_of(loop)
            if not verdict.is_ok:
                text = f"The recovery plan {loop.plan.name} is not ready. {verdict.reason}"
                yield Attention("recovery", verdict.state, text, loop.plan.name)

    def _of_work(self, cluster: ClusterMonitor, hidden: Collection[str]) -> Iterator[Attention]:
        pause = self.work.pauses.of(cluster.fsid)
        if pause and Scope.ORCHESTRATOR not in hidden:
            yield Attention("work", "warning" if pause.after_restore else "info", str(pause))
        for work in self.work.of(cluster.fsid, hidden):
            urgency = "warning" if work.state is State.NEEDS_PERSON else "info"
            text = f"{work.headline}: {work.status}" if work.status else work.headline
            if work.kind is Kind.REQUEST:
                yield Attention("request", urgency, work.headline, work.object)
            else:
                yield Attention("movement" if work.kind is Kind.MOVEMENT else "work", urgency, text)


def _of_ceph(cluster: ClusterMonitor) -> Iterator[Attention]:
    health = health_verdict(cluster.view)
    if cluster.stale:
        yield Attention("contact", "unknown", health.reason)
        return
    if cluster.client_io.state == "blocked":
        yield Attention("blocked_io", "error", "Some or all clients cannot read or write")
    if health.is_unknown:
        yield Attention("health", "unknown", health.reason)
    elif not health.is_ok:
        yield Attention("health", health.state, f"Ceph reports: {health.reason}")


def _of_alerts(
    cluster: ClusterMonitor, firing: list[tuple[Rule, Alert]], findings: list[FindingRow]
) -> Iterator[Attention]:
    """Without those that another sentence already states."""
    listed = {finding.id for finding in findings if finding.severity != "INFO" or finding.accepted}
    for rule, alert in firing:
        is_finding = rule.scope == FINDING.scope and alert.object in listed
        if not is_finding and measure_of(rule) not in (WITHOUT_CONTACT, READINESS):
            text = sentences.of_alert(rule, alert, cluster.view, {})
            yield Attention("alert", _URGENCY[Severity(rule.severity).name], text, id_of(alert.key))


def _of_findings(cluster: ClusterMonitor, findings: list[FindingRow] | None) -> Iterator[Attention]:
    if findings is None and not cluster.stale:
        yield Attention("finding", "unknown", "The checkup has not run yet")
    remedies: set[str] = set()
    for finding in findings or ():
        remedy = finding.remedy or finding.id
        if finding.severity != "INFO" and not finding.accepted and remedy not in remedies:
            remedies.add(remedy)
            text = sentences.of_finding(finding, cluster.view)
            yield Attention("finding", _URGENCY[finding.severity], text, finding.id)


def _order(item: Attention) -> tuple[int, int, int]:
    acute = ACUTE.index(item.topic) if item.topic in ACUTE else len(ACUTE)
    return acute, URGENCIES.index(item.urgency), TOPICS.index(item.topic)


def _shortened(attention: list[Attention]) -> list[Attention]:
    by_topic = defaultdict[str, list[Attention]](list)
    for item in sorted(attention, key=_order):
        by_topic[item.topic].append(item)
    for topic, items in by_topic.items():
        if rest := items[MOST_OF_A_TOPIC:]:
            items[MOST_OF_A_TOPIC:] = [
                Attention(topic, rest[0].urgency, f"{_FURTHER[topic]}: {len(rest)}")
            ]
    return sorted((item for items in by_topic.values() for item in items), key=_order)


def _verdict(attention: list[Attention]) -> Verdict:
    worst = min(attention, key=lambda item: URGENCIES.index(item.urgency), default=None)
    return Verdict(worst.urgency, worst.text) if worst and worst.urgency != "info" else Verdict.ok()
