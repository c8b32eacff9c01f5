"""ProblemWatch: derives all problems every few seconds, from memory alone."""

from __future__ import annotations

import logging
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from math import inf

import gevent
from msgspec.structs import replace

from ..base.hooks import Hooks
from ..base.timers import scaled
from ..base.yielding import yielding
from ..cluster.clusters import Clusters
from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType
from ..events.event import Severity
from ..events.eventer import Eventer
from ..incidents.incidents import Incidents
from ..monitoring.alerts.contact import without_contact
from ..monitoring.alerts.watch import AlertWatch
from ..monitoring.notifications.kinds import HEARTBEAT
from ..monitoring.notifications.notifier import Notifier
from ..monitoring.notifications.problem import Problem
from ..orchestrator.disruptions import interrupted_by
from ..persistence.alerts import Alert, Rule
from ..remote.gateway import Gateway
from ..requests.collection import RequestCollection
from ..work.register import Register
from . import signs
from .grouping import Facts, problems_of
from .of_server import FAILING_SECONDS, LOST_SECONDS, ServerWatch
from .outages import Outage, outages_of
from .planned import Planned
from .tracker import FLAPPING_HOLD_SECONDS, HOLD_SECONDS, Tracker

log = logging.getLogger(__name__)

LOOK_SECONDS = max(scaled(5.0), 1.0)
RETURN = "the return"
"""The subject that joins a lost cluster to the daemons that are still down when it is back."""
LOST = "The cluster is out of contact"
_NEEDED = SyncType.OSD_MAP, SyncType.HEALTH


@dataclass
class _State:
    """Of one cluster."""

    known_since: float | None = None
    """In monotonic seconds; None while it is out of contact."""
    was_lost: bool = False
    down_since: dict[str, float] = field(default_factory=dict)
    """By daemon, in epoch seconds."""


class ProblemWatch:
    """It is the notifier's `ProblemSource`. `others` yield the problems of further features."""

    def __init__(
        self,
        clusters: Clusters,
        gateway: Gateway,
        eventer: Eventer,
        requests: RequestCollection,
        work: Register,
        server: ServerWatch,
        notifier: Notifier,
        alerts: AlertWatch,
        incidents: Incidents,
        labels_of: Callable[[str], dict[str, str]],
        is_orchestrated: Callable[[str], bool],
        others: Sequence[Callable[[str], Iterable[Problem]]] = (),
    ) -> None:
        self._clusters = clusters
        self._gateway = gateway
        self._eventer = eventer
        self._requests = requests
        self._work = work
        self._notifier = notifier
        self._alerts = alerts
        self._incidents = incidents
        self._labels_of = labels_of
        self._is_orchestrated = is_orchestrated
        self._others = others
        self._server = server
        self._tracker = Tracker()
        self._open: list[Problem] = []
        self._started_at = time.monotonic()
        self._looked_at = -inf

    def register(self, hooks: Hooks) -> None:
        hooks.on_restore.append(self._server.restore)
        hooks.on_start.append(self._server.start)
        hooks.on_start.append(lambda: gevent.spawn(self._look_forever))
        hooks.on_start.append(lambda: self._notifier.follow(self))

    def open(self) -> Sequence[Problem]:
        return self._open

    def present(self, cluster: ClusterMonitor, alerts: list[tuple[Rule, Alert]]) -> list[Problem]:
        """Return a cluster's problems at this moment, however new, and those that have just gone."""
        now = time.time()
        if _is_observed(cluster):
            found = [*self._of_cluster(cluster, alerts, now)]
        else:
            found = [_of_contact(cluster, now, LOST, Severity.ERROR)] if cluster.stale else []
        return self._tracker.with_history(cluster.fsid, [_located(it, cluster) for it in found])

    def unobserved(self) -> Iterator[Problem]:
        """Yield a note for each cluster whose problems are not known, until it counts as lost."""
        lost = {problem.fsid for problem in self._open if problem.topic == "contact"}
        for cluster in self._clusters.all():
            since = cluster.view.state(_State).known_since
            is_known = since is not None and time.monotonic() - since > 2 * LOOK_SECONDS
            if not is_known and cluster.fsid not in lost:
                yield Problem(
                    name="unobserved",
                    fsid=cluster.fsid,
                    cluster=cluster.name,
                    topic="contact",
                    severity=Severity.INFO,
                    title="Its problems are not known at the moment",
                    subjects=frozenset(),
                    since=time.time(),
                    page=f"cluster/{cluster.fsid}/health",
                )

    def labels_of(self, fsid: str | None) -> dict[str, str]:
        return self._labels_of(fsid) if fsid else {}

    def has_database(self) -> bool:
        return self._server.has_database

    def is_over(self, told: Problem) -> bool:
        """After a restart, a problem may be absent only for a moment, or not be derived yet."""
        if time.monotonic() - self._started_at < FLAPPING_HOLD_SECONDS or not self._is_current:
            return False
        return self._is_known(told) and not self._tracker.may_continue(told)

    def why_not_working(self) -> str:
        if not self._is_current:
            return "The problems are not being derived"
        if not self._server.has_database:
            return "The database cannot be written"
        clusters = self._clusters.all()
        if self._gateway.error or (clusters and all(it.stale for it in clusters)):
            return "No cluster is in contact"
        targets = [it for it in self._notifier.targets() if it.enabled and it.kind != HEARTBEAT]
        failing = [it.failing_since for it in targets if it.failing_since]
        do_all_fail = bool(failing) and len(failing) == len(targets)
        if do_all_fail and time.time() - max(failing).timestamp() >= FAILING_SECONDS:
            return "No notification target can be reached"
        return ""

    @property
    def _is_current(self) -> bool:
        return time.monotonic() - self._looked_at < 6 * LOOK_SECONDS + 10

    def look(self) -> None:
        now, firing = time.time(), self._firing()
        found = [*self._server.problems(now)]
        for cluster in yielding(self._clusters.all()):
            problems = self._of_cluster(cluster, firing[cluster.fsid], now)
            found += [_located(problem, cluster) for problem in problems]
        self._tracker.update(found, self._is_known, time.monotonic(), now)
        before, self._open = self._open, self._tracker.open()
        self._looked_at = time.monotonic()
        self._record(before)
        self._announce(before)

    def _announce(self, before: Sequence[Problem]) -> None:
        """Tell open pages of the changes that come with time alone."""
        was, are = (
            {(it.fsid, it.key, it.is_present, it.planned) for it in problems}
            for problems in (before, self._open)
        )
        for fsid in {fsid for fsid, *_ in was ^ are if fsid}:
            if cluster := self._clusters.find(fsid):
                cluster.view.announce(["fleet"])

    def _look_forever(self) -> None:
        while True:
            try:
                self.look()
            except Exception:  # the heartbeat stops if this goes on
                log.exception("Deriving the problems failed")
            gevent.sleep(LOOK_SECONDS)

    def _firing(self) -> dict[str, list[tuple[Rule, Alert]]]:
        rules = {rule.id: rule for rule in self._alerts.rules()}
        firing = defaultdict(list)
        for alert in yielding(self._alerts.firing()):
            if alert.rule in rules and self._alerts.mutes.of(alert.key) is None:
                firing[alert.fsid].append((rules[alert.rule], alert))
        return firing

    def _is_known(self, problem: Problem) -> bool:
        """Return whether the problem's absence means anything. A removed cluster has none."""
        cluster = self._clusters.find(problem.fsid) if problem.fsid else None
        return cluster is None or cluster.view.state(_State).known_since is not None

    def _of_cluster(
        self, cluster: ClusterMonitor, firing: list[tuple[Rule, Alert]], now: float
    ) -> Iterator[Problem]:
        state = cluster.view.state(_State)
        if not _is_observed(cluster):
            state.known_since = None
            # Without Salt, all clusters are lost for the same reason
            if cluster.age is not None and not self._gateway.error:
                yield _of_contact(cluster, now, LOST, Severity.ERROR)
            return
        state.known_since = state.known_since or time.monotonic()
        state.was_lost &= time.monotonic() - state.known_since < HOLD_SECONDS
        connection = cluster.view.connection
        if connection and connection.lost_at is not None:
            yield _of_contact(cluster, now, "The connection is lost", Severity.WARNING)
        problems = problems_of(self._facts(cluster, firing, now))
        for problem in problems:
            if state.was_lost and problem.topic in ("outage", "service"):
                problem.effects |= {RETURN}
        yield from problems
        for source in self._others:
            yield from source(cluster.fsid)

    def _facts(
        self, cluster: ClusterMonitor, firing: list[tuple[Rule, Alert]], now: float
    ) -> Facts:
        fsid, checks = cluster.fsid, cluster.view.health.unmuted
        work, outages = self._work.of(fsid), outages_of(cluster)
        requests = [it for it in self._requests.under_way(fsid) if not it.finished]
        stopped = {name: it.id for it in requests if (name := interrupted_by(it.plan))}
        planned = Planned(work, stopped, not self._is_orchestrated(fsid))
        flags = checks.keys() & signs.FLAG_CHECKS
        own_flags = {f"check {code}" for code in flags if planned.of_flags(checks[code])}
        return Facts(
            outages=outages,
            began_at=_beginnings(cluster, outages, now),
            signs=[
                *signs.of_clients(cluster, self._incidents.trouble(fsid), now),
                *(sign for sign in signs.of_health(cluster, now) if sign.subject not in own_flags),
                *signs.of_alerts(cluster, firing),
            ],
            work=work,
            planned=planned,
            incident=self._incidents.open_row(fsid, ()),
            now=now,
        )

    def _record(self, before: Sequence[Problem]) -> None:
        """Emit events for Calamari's own problems, and keep lost contact in the health history."""
        was = {it.key: it for it in before if it.topic == "server" and it.is_present}
        are = {it.key: it for it in self._open if it.topic == "server" and it.is_present}
        for key, problem in are.items():
            if key not in was or problem.severity < was[key].severity:
                message = ". ".join([problem.title, *problem.details])
                self._eventer.emit(problem.severity, message, matter=f"server.{problem.name}")
        for key in was.keys() - are.keys():
            former = was[key]
            if former.name != "downtime":
                message, matter = f"Resolved: {former.title}", f"server.{former.name}"
                self._eventer.emit(Severity.RECOVERY, message, ends=former.severity, matter=matter)
        lost = {it.fsid: it for it in self._open if RETURN in it.subjects and it.is_present}
        for cluster in self._clusters.all():
            state = cluster.view.state(_State)
            if cluster.stale and cluster.fsid in lost:
                state.was_lost = True
                cluster.health_log.on_lost_contact(cluster.update_time)
            elif not cluster.stale:
                cluster.health_log.on_contact()


def _is_observed(cluster: ClusterMonitor) -> bool:
    return not cluster.stale and all(map(cluster.sync_objects.peek, _NEEDED))


def _located(problem: Problem, cluster: ClusterMonitor) -> Problem:
    """Return the problem with its cluster. The page of work is one for all clusters."""
    page = problem.page if problem.topic == "work" else f"cluster/{cluster.fsid}/{problem.page}"
    return replace(problem, fsid=cluster.fsid, cluster=cluster.name, page=page)


def _of_contact(cluster: ClusterMonitor, now: float, title: str, severity: Severity) -> Problem:
    reasons = without_contact(cluster).reasons
    return Problem(
        name="contact",
        topic="contact",
        severity=severity,
        title=title,
        details=[*reasons.values()],
        subjects=frozenset([RETURN]),
        since=now - (cluster.age or 0.0),
        page="health",
        settle_seconds=LOST_SECONDS,
    )


def _beginnings(cluster: ClusterMonitor, outages: Sequence[Outage], now: float) -> dict[str, float]:
    """Return when each outage began. Right after a start, only Ceph's checks tell that."""
    state = cluster.view.state(_State)
    checks = filter(None, map(cluster.health_log.since, ("OSD_DOWN", "MON_DOWN")))
    first = now if state.down_since else min((it.timestamp() for it in checks), default=now)
    daemons = (daemon for outage in outages for daemon in outage.daemons)
    state.down_since = {daemon: state.down_since.get(daemon, first) for daemon in daemons}
    return {it.name: min(map(state.down_since.__getitem__, it.daemons)) for it in outages}
