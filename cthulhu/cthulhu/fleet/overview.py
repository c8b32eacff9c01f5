"""Fleet: what needs attention in each cluster. It uses only what is known, and waits for none."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass

from calamari_agent.protocol.connections import OLD_CLIENT
from calamari_api.resources import capacity
from calamari_api.resources.finding import FindingRow
from calamari_api.resources.fleet import (
    TOPICS,
    URGENCIES,
    Attention,
    ClientRates,
    Concern,
    FleetRow,
    OsdCounts,
    RunningWork,
)
from calamari_api.resources.work import Kind, State
from calamari_api.scopes import Scope
from calamari_api.verdict import STATES, Verdict

from ..base.yielding import yielding
from ..checkup.checkups import Checkups
from ..cluster.health_verdict import health_verdict
from ..cluster.monitor import ClusterMonitor
from ..cluster.releases import note_on
from ..cluster.sync_objects import SyncType
from ..connections.keeper import ConnectionKeeper
from ..events.event import Severity
from ..incidents.incidents import Incidents
from ..monitoring.alerts.measures import FINDING, READINESS, WITHOUT_CONTACT
from ..monitoring.alerts.messages import measure_of
from ..monitoring.alerts.mutes import id_of
from ..monitoring.alerts.watch import AlertWatch
from ..monitoring.notifications.silences import Silences
from ..movement.surveys import Surveys
from ..persistence.alerts import Alert, Rule
from ..problems.roles import readable
from ..problems.watch import ProblemWatch
from ..recovery.keeper import RecoveryKeeper
from ..recovery.rows import verdict_of
from ..work.claims import Work
from ..work.register import Register
from . import concerns, sentences
from .labels import Labels

MOST_OF_A_TOPIC = 3
MOST_WORK = 10
PAUSE = "pause"
ACUTE = "blocked_io", "contact", "incident"
"""These topics come before all other errors, in this order."""
OF_THE_VERSION = "release_", "mixed_versions", "unfinished_upgrade"
"""The beginnings of the names of such checks."""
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
    problems: ProblemWatch
    silences: Silences

    def rows(self, clusters: Sequence[ClusterMonitor], hidden: Collection[str]) -> list[FleetRow]:
        """Return the row of each cluster, the worst first."""
        rules, firing = {rule.id: rule for rule in self.alerts.rules()}, defaultdict(list)
        for alert in self.alerts.firing():
            firing[alert.fsid].append((rules[alert.rule], alert))
        rows = [self._row(cluster, firing[cluster.fsid], hidden) for cluster in yielding(clusters)]
        rows.sort(key=_rank)
        for rank, row in enumerate(rows, 1):
            row.rank = rank
        return rows

    def _row(
        self, cluster: ClusterMonitor, firing: list[tuple[Rule, Alert]], hidden: Collection[str]
    ) -> FleetRow:
        view, findings = cluster.view, None
        health, work = health_verdict(view), self.work.of(cluster.fsid, hidden)
        attention = [
            *_of_ceph(cluster, health),
            *self._of_connection(cluster),
            *self._of_pause(cluster, hidden),
            *map(_of_work, work),
            *self._of_recovery(cluster, hidden),
        ]
        if Scope.HEALTH in hidden:
            text = "Your role may not read alerts, findings and incidents"
            attention.append(Attention("alert", "unknown", text))
            listed = [concerns.of_attention(cluster.fsid, item) for item in attention]
        else:
            findings = self.checkups.last_findings(cluster, hidden)
            muted = {rule.id: rule for rule, alert in firing if self.alerts.mutes.of(alert.key)}
            alerts = [*self._own_alerts(firing, findings or [])]
            attention += self._of_incident(cluster, hidden)
            attention += _of_alerts(cluster, alerts)
            attention += _of_findings(cluster, findings)
            listed = [
                *self._of_problems(cluster, alerts, hidden),
                *concerns.of_findings(cluster, findings or []),
                *(concerns.of_muted_rule(cluster.fsid, rule) for rule in muted.values()),
                *(concerns.of_attention(cluster.fsid, it) for it in attention if _is_note(it)),
            ]
        for concern in listed if cluster.stale else ():
            # A recovery plan is judged from the other site, and is needed most when this one is lost
            if concern.topic not in ("contact", "recovery"):
                concern.folded = concern.folded or "last_known"
        listed = concerns.ranked(listed)
        work = sorted(work, key=lambda it: [*State].index(it.state))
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
            verdict=health if cluster.stale else concerns.verdict_of(listed),
            health=None if health.is_unknown else view.health.level,
            concerns=listed,
            work=[
                RunningWork(it.id, it.headline, it.status, it.state is State.NEEDS_PERSON)
                for it in work[:MOST_WORK]
            ],
            osds=None if Scope.OSD in hidden else _osd_counts(cluster),
            io=_rates(usage) if usage else None,
            attention=_shortened(attention),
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

    def _own_alerts(
        self, firing: list[tuple[Rule, Alert]], findings: list[FindingRow]
    ) -> Iterator[tuple[Rule, Alert]]:
        """Yield the alerts that are not muted, and that no other entry already states."""
        listed = {it.id for it in findings if it.severity != "INFO" or it.accepted}
        for rule, alert in firing:
            is_finding = rule.scope == FINDING.scope and alert.object in listed
            is_stated = is_finding or measure_of(rule) in (WITHOUT_CONTACT, READINESS)
            if not is_stated and self.alerts.mutes.of(alert.key) is None:
                yield rule, alert

    def _of_problems(
        self, cluster: ClusterMonitor, alerts: list[tuple[Rule, Alert]], hidden: Collection[str]
    ) -> Iterator[Concern]:
        problems = self.problems.present(cluster, alerts)
        for problem in problems:
            silence = self.silences.of_problem(problem, self.labels.of(cluster.fsid))
            yield concerns.of_problem(readable(problem, hidden), silence.id if silence else None)
        yield from concerns.of_other_checks(cluster, problems)
        incident = self.incidents.open_row(cluster.fsid, hidden)
        if incident and not any(it.is_present and (it.incident or it.planned) for it in problems):
            yield concerns.of_incident(cluster.fsid, incident)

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

    def _of_pause(self, cluster: ClusterMonitor, hidden: Collection[str]) -> Iterator[Attention]:
        pause = self.work.pauses.of(cluster.fsid)
        if pause and Scope.ORCHESTRATOR not in hidden:
            yield Attention("work", "warning" if pause.after_restore else "info", str(pause), PAUSE)


def _of_work(work: Work) -> Attention:
    urgency = "warning" if work.state is State.NEEDS_PERSON else "info"
    if work.kind is Kind.REQUEST:
        return Attention("request", urgency, work.headline, work.object)
    text = f"{work.headline}: {work.status}" if work.status else work.headline
    return Attention("movement" if work.kind is Kind.MOVEMENT else "work", urgency, text)


def _of_ceph(cluster: ClusterMonitor, health: Verdict) -> Iterator[Attention]:
    if cluster.stale:
        yield Attention("contact", "unknown", health.reason)
        return
    if cluster.client_io.state == "blocked":
        yield Attention("blocked_io", "error", "Some or all clients cannot read or write")
    if health.is_unknown:
        yield Attention("health", "unknown", health.reason)
    elif not health.is_ok:
        yield Attention("health", health.state, f"Ceph reports: {health.reason}")


def _of_alerts(cluster: ClusterMonitor, alerts: list[tuple[Rule, Alert]]) -> Iterator[Attention]:
    for rule, alert in alerts:
        text = sentences.of_alert(rule, alert, cluster.view, {})
        urgency = sentences.URGENCY[Severity(rule.severity).name]
        yield Attention("alert", urgency, text, id_of(alert.key))


def _of_findings(cluster: ClusterMonitor, findings: list[FindingRow] | None) -> Iterator[Attention]:
    if findings is None and not cluster.stale:
        yield Attention("finding", "unknown", "The checkup has not run yet. It starts by itself")
    remedies: set[str] = set()
    for finding in findings or ():
        remedy = finding.remedy or finding.id
        if finding.severity != "INFO" and not finding.accepted and remedy not in remedies:
            remedies.add(remedy)
            text = sentences.of_finding(finding, cluster.view)
            yield Attention("finding", sentences.URGENCY[finding.severity], text, finding.id)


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


def _is_note(item: Attention) -> bool:
    """Return whether no problem or finding says the same."""
    is_unchecked = item.urgency == "unknown" and item.topic != "contact"
    return is_unchecked or item.topic in ("connection", "recovery") or item.object == PAUSE


def _rank(row: FleetRow) -> tuple[bool, bool, bool, int, str, str]:
    topics = {item.topic for item in row.attention}
    has_incident = "incident" in topics and not row.verdict.is_ok
    state = -STATES.index(row.verdict.state)
    return not row.stale, "blocked_io" not in topics, not has_incident, state, row.name, row.id


def _osd_counts(cluster: ClusterMonitor) -> OsdCounts | None:
    if cluster.sync_objects.peek(SyncType.OSD_MAP) is None:
        return None
    osds = cluster.view.osd_map.osds
    return OsdCounts(len(osds), sum(osd.up for osd in osds), sum(osd.in_ for osd in osds))


def _rates(pgmap: Mapping[str, int]) -> ClientRates:
    """Return the clients' rates. Ceph leaves out those that are zero."""
    return ClientRates(
        read_bytes=pgmap.get("read_bytes_sec", 0),
        write_bytes=pgmap.get("write_bytes_sec", 0),
        operations=pgmap.get("read_op_per_sec", 0) + pgmap.get("write_op_per_sec", 0),
    )
