"""Fleet: what needs attention in each cluster. It uses only what is known, and waits for none."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass

from msgspec.structs import replace

from calamari_agent.protocol.connections import OLD_CLIENT
from calamari_api.resources import capacity
from calamari_api.resources.finding import FindingRow
from calamari_api.resources.fleet import (
    ClientRates,
    FleetRow,
    OsdCounts,
    RunningWork,
)
from calamari_api.resources.work import State
from calamari_api.scopes import Scope
from calamari_api.verdict import STATES, Verdict

from ..base.yielding import yielding
from ..checkup.checkups import Checkups
from ..cluster.health_verdict import health_verdict
from ..cluster.monitor import ClusterMonitor
from ..cluster.releases import note_on
from ..cluster.space_watch import SpaceWatch
from ..cluster.sync_objects import SyncType
from ..connections.keeper import ConnectionKeeper
from ..incidents.incidents import Incidents
from ..monitoring.alerts.measures import FINDING, READINESS, WITHOUT_CONTACT
from ..monitoring.alerts.messages import measure_of
from ..monitoring.alerts.watch import AlertWatch
from ..monitoring.notifications.problem import Impact, Problem
from ..monitoring.notifications.silences import Silences
from ..movement.surveys import Surveys
from ..persistence.alerts import Alert, Rule
from ..problems.signs import alert_subject
from ..problems.watch import ProblemWatch
from ..recovery.keeper import RecoveryKeeper
from ..recovery.rows import verdict_of
from ..work.register import Register
from . import concerns, notes, repeats
from .labels import Labels

MOST_WORK = 10
SPACE_PAUSE = 10.0
"""Seconds between two readings of a cluster's space while it changes and somebody looks."""
OF_THE_VERSION = "release_", "mixed_versions", "unfinished_upgrade"
"""The beginnings of the names of such checks."""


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
        fsid = cluster.fsid
        stated = [
            *notes.ceph_notes(cluster, health),
            *self._connection_notes(cluster),
            *self._pause_notes(fsid, hidden),
            *(notes.work_note(fsid, entry) for entry in work),
            *self._recovery_notes(fsid, hidden),
        ]
        if Scope.HEALTH in hidden:
            text = "Your role may not read alerts, findings and incidents"
            stated.append(notes.note(fsid, "alert", "unknown", text))
            listed = [*stated]
        else:
            findings = self.checkups.last_findings(cluster, hidden)
            muted = {rule.id: rule for rule, alert in firing if self.alerts.mutes.of(alert.key)}
            alerts = [*self._own_alerts(firing, findings or [])]
            if incident := self.incidents.open_row(fsid, hidden):
                stated.append(notes.incident_note(fsid, incident))
            stated += [notes.alert_note(cluster, rule, alert) for rule, alert in alerts]
            stated += notes.finding_notes(cluster, findings)
            problems = [*self._listed_problems(cluster, firing, alerts, findings or [], hidden)]
            listed = repeats.with_findings(cluster, problems, findings or [])
            listed += [notes.muted_rule_note(fsid, rule) for rule in muted.values()]
            listed += notes.beside_problems(stated)
        judged = concerns.judge(listed)
        for concern in judged.concerns if cluster.stale else ():
            # A recovery plan is judged from the other site, and is needed most when this one is lost
            if concern.topic not in ("contact", "recovery"):
                concern.folded = concern.folded or "last_known"
        judged.concerns.sort(key=lambda concern: bool(concern.folded))
        work = sorted(work, key=lambda it: [*State].index(it.state))
        usage = (
            {} if cluster.stale or view.manager_contact.lacks_reports else cluster.statistics.pgmap
        )
        survey = (
            "Your role may not read this"
            if capacity.RESOURCE.scope in hidden
            else self.surveys.last_known(view)
        )
        analysis = None if isinstance(survey, str) else survey
        space = view.state(SpaceWatch)
        space.refresh_if_due(view, SPACE_PAUSE, for_reader=True)
        return FleetRow(
            id=cluster.fsid,
            name=cluster.name,
            rank=0,
            labels=self.labels.of(cluster.fsid),
            verdict=health if cluster.stale else judged.verdict,
            verdict_now=health if cluster.stale else judged.verdict_now,
            standing_risks=None if findings is None else judged.standing_risks,
            health=None if health.is_unknown else view.health.level,
            concerns=judged.concerns,
            work=[
                RunningWork(it.id, it.headline, it.status, it.state is State.NEEDS_PERSON)
                for it in work[:MOST_WORK]
            ],
            osds=None if Scope.OSD in hidden else osd_counts(cluster),
            io=_rates(usage) if usage else None,
            attention=concerns.as_attention(stated),
            stale=cluster.stale,
            versions=self.checkups.versions(cluster),
            version_risks=version_risks(cluster, findings or []),
            raw_used_bytes=usage.get("bytes_used"),
            raw_bytes=usage.get("bytes_total"),
            stored_bytes=analysis.stored_bytes if analysis else None,
            safe_bytes=analysis.safe_bytes if analysis else None,
            safe_reached_at=analysis.safe_reached_at if analysis else None,
            host_verdict=analysis.host_verdict if analysis else Verdict.unknown(str(survey)),
            analysed_at=analysis.when if analysis else None,
            space_left=space.last_known(view),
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

    def _listed_problems(
        self,
        cluster: ClusterMonitor,
        firing: list[tuple[Rule, Alert]],
        own_alerts: list[tuple[Rule, Alert]],
        findings: list[FindingRow],
        hidden: Collection[str],
    ) -> Iterator[Problem]:
        """Yield the problems that no other row states, and the checks and incident without one."""
        fsid = cluster.fsid
        problems = self.problems.current(cluster, firing)
        own = {
            alert_subject(alert)
            for rule, alert in own_alerts
            if not repeats.repeats_a_check(rule, alert, problems, cluster.view)
            if not repeats.repeats_a_finding(rule, findings)
        }
        stated = {alert_subject(alert) for _, alert in firing} - own
        other_checks = [*notes.other_check_notes(cluster, problems)]
        muted = {code for note in other_checks if note.folded for code in note.checks}
        for problem in problems:
            if not problem.is_present and problem.checks and problem.checks <= muted:
                continue  # it is not over, and the muted check has its own row
            # The alert of a pool's quota can be a part of the problem that Ceph reports
            is_of_ceph = bool(problem.checks) or problem.impact is Impact.BLOCKED
            is_own = is_of_ceph or not problem.subjects.isdisjoint(own)
            if is_own or problem.subjects.isdisjoint(stated):
                silence = self.silences.of_problem(problem, self.labels.of(fsid))
                yield replace(problem.readable(hidden), silence=silence.id if silence else None)
        yield from other_checks
        incident = self.incidents.open_row(fsid, hidden)
        present = [problem for problem in problems if problem.is_present]
        if incident and not any(problem.incident or problem.planned for problem in present):
            yield notes.quiet_incident_note(fsid, incident, present)

    def _connection_notes(self, cluster: ClusterMonitor) -> Iterator[Problem]:
        if cluster.view.connection and not cluster.stale:
            for problem in self.connections.condition(self.connections.get(cluster.fsid)).problems:
                urgency = "info" if problem.code == OLD_CLIENT else "warning"
                note = notes.note(cluster.fsid, "connection", urgency, problem.message)
                # This row stands for the loss of contact until the cluster's state is stale
                is_outage = problem.code in ("no_quorum", "monitors_unreachable")
                yield replace(note, step=f"{problem.fix}.") if is_outage else note

    def _recovery_notes(self, fsid: str, hidden: Collection[str]) -> Iterator[Problem]:
        for loop in () if Scope.RBD in hidden else self.recovery.of_cluster(fsid):
            verdict = verdict_of(loop)
            if not verdict.is_ok:
                text = f"The recovery plan {loop.plan.name} is not ready. {verdict.reason}"
                yield notes.note(fsid, "recovery", verdict.state, text, loop.plan.name)

    def _pause_notes(self, fsid: str, hidden: Collection[str]) -> Iterator[Problem]:
        pause = self.work.pauses.of(fsid)
        if pause and Scope.ORCHESTRATOR not in hidden:
            urgency = "warning" if pause.after_restore else "info"
            yield notes.note(fsid, "work", urgency, str(pause), notes.PAUSE)


def version_risks(cluster: ClusterMonitor, findings: Sequence[FindingRow]) -> list[str]:
    titles = [each.title for each in findings if each.check.startswith(OF_THE_VERSION)]
    return [*dict.fromkeys(filter(None, [*titles, note_on(cluster.view.release)]))]


def _rank(row: FleetRow) -> tuple[bool, bool, bool, list[int], str, str]:
    topics = {item.topic for item in row.attention}
    has_incident = "incident" in topics and not row.verdict_now.is_ok
    states = [-STATES.index(verdict.state) for verdict in (row.verdict_now, row.verdict)]
    return not row.stale, "blocked_io" not in topics, not has_incident, states, row.name, row.id


def osd_counts(cluster: ClusterMonitor) -> OsdCounts | None:
    is_unusable = cluster.view.unusable_replies.of(SyncType.OSD_MAP) is not None
    if is_unusable or cluster.sync_objects.peek(SyncType.OSD_MAP) is None:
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
