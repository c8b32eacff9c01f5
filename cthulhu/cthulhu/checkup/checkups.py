"""Checkups: keeps each cluster's findings current, and knows which are accepted."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from math import inf

import gevent
import msgspec
from gevent.lock import Semaphore

from calamari_api.inputs import TEN_YEARS
from calamari_api.resources.checkup import CheckRow
from calamari_api.resources.finding import Acceptance, FindingAccept, FindingRow
from calamari_api.risks import Risk

from ..availability.change import Change
from ..base.clock import iso, now
from ..base.hooks import Hooks
from ..cluster.monitor import ClusterMonitor
from ..cluster.sync_objects import SyncType, Version
from ..config import Config
from ..errors import Invalid
from ..monitoring.alerts.measures import Sampled
from ..persistence import acceptances as table
from ..persistence.store import Store
from ..work.claims import Work
from . import new_findings
from .catalogue import all_checks
from .check import SEVERITIES, Check, by_severity
from .checkup import Checkup
from .facts import IntendedFlags, Versions
from .work_facts import WorkFacts

RESOURCES = ("finding", "checkup")
EVERY = 30.0
"""Seconds between two runs on a cluster whose maps keep changing, while nobody reads."""
EVERY_WATCHED = 5.0
"""The same while somebody reads, who expects a finding to go when it is fixed."""
WATCHED = 90.0
"""Seconds after a read. An open page reads again every minute."""
WAIT = 10.0
"""Seconds that a reader waits for queries."""


@dataclass
class _State:
    checkup: Checkup = field(default_factory=Checkup)
    running: Semaphore = field(default_factory=Semaphore)
    reading: gevent.Greenlet[..., None] | None = None
    ran_at: float = field(default_factory=time.monotonic)
    """The first run waits too: after a start, the cluster's maps matter more."""
    watched_at: float = -inf
    config: Version | None = None
    planned: gevent.Greenlet[..., None] | None = None

    @property
    def is_watched(self) -> bool:
        return time.monotonic() - self.watched_at < WATCHED


class Checkups:
    def __init__(
        self,
        config: Config,
        store: Store,
        clusters: Callable[[], list[ClusterMonitor]],
        intended_flags: Callable[[str], Collection[str]],
        work: Callable[[str], Sequence[Work]],
    ) -> None:
        self._work = work
        self._store, self._clusters, self._intended_flags = store, clusters, intended_flags
        self._checks = all_checks(config.plugin_path)
        self._accepted: dict[tuple[str, str], Acceptance] = {}

    def register(self, hooks: Hooks) -> None:
        hooks.on_restore.append(self._restore)
        hooks.on_tick.append(self._tick)
        hooks.on_cluster_change.append(self._on_change)
        hooks.on_forget_cluster.append(self._forget)

    def _restore(self) -> None:
        stored = self._store.run(table.load)
        self._accepted = {key: msgspec.convert(it, Acceptance) for key, it in stored.items()}

    def _forget(self, fsid: str) -> None:
        self._store.run(table.forget, fsid)
        self._accepted = {key: it for key, it in self._accepted.items() if key[0] != fsid}

    def findings(self, cluster: ClusterMonitor, hidden: Collection[str] = ()) -> list[FindingRow]:
        """The most severe first. `hidden` are scopes that the caller may not read."""
        self._for_reader(cluster)
        return by_severity(
            it for check, it in self.findings_with_checks(cluster) if check.scope not in hidden
        )

    def last_findings(
        self, cluster: ClusterMonitor, hidden: Collection[str] = ()
    ) -> list[FindingRow] | None:
        """Never blocks. None if the checkup has not run yet."""
        if not cluster.view.state(_State).checkup.outcomes:
            return None
        return by_severity(
            row for check, row in self.findings_with_checks(cluster) if check.scope not in hidden
        )

    def risks_of(self, change: Change) -> Iterator[Risk]:
        """Yield the findings that a change would add, as a rule of the guard."""
        if change.edits_map or change.arguments_of("config set", "config rm"):
            known = change.view.state(_State).checkup.facts(change.view)
            yield from new_findings.risks_of(change, self._checks, known)

    def versions(self, cluster: ClusterMonitor) -> list[str]:
        """Those that the daemons ran when they were last read."""
        found = cluster.view.state(_State).checkup.last_value(Versions)
        return found.running if isinstance(found, Versions) else []

    def checks(self, cluster: ClusterMonitor, hidden: Collection[str] = ()) -> list[CheckRow]:
        checkup = self._for_reader(cluster)
        return [
            _current_row(cluster, checkup, check)
            for check in checkup.outcomes
            if check.scope not in hidden
        ]

    def accept(
        self, cluster: ClusterMonitor, row: FindingRow, given: FindingAccept, user: str
    ) -> None:
        """Raises Invalid."""
        until = datetime.fromisoformat(given.until)
        if not now() < until <= now() + timedelta(seconds=TEN_YEARS):
            raise Invalid("Must be in the future, and at most ten years from now", field="until")
        accepted = Acceptance(given.reason, iso(until), user, iso(now()), row.severity)
        self._store.run(table.save, cluster.fsid, row.id, until, msgspec.to_builtins(accepted))
        self._accepted[cluster.fsid, row.id] = accepted
        cluster.view.announce(RESOURCES)

    def reopen(self, cluster: ClusterMonitor, identifier: str) -> None:
        self._store.run(table.drop, cluster.fsid, identifier)
        self._accepted.pop((cluster.fsid, identifier), None)
        cluster.view.announce(RESOURCES)

    def sampled(self, cluster: ClusterMonitor) -> Sampled | None:
        """For alerts. One does not end merely because its check cannot run."""
        checkup = cluster.view.state(_State).checkup
        if not checkup.outcomes:
            return None
        outcomes = {check.name: outcome for check, outcome in checkup.outcomes.items()}
        checks = [_current_row(cluster, checkup, check) for check in checkup.outcomes]
        unknown = {check.id for check in checks if check.verdict.is_unknown}
        found = {row.id: row for _, row in self.findings_with_checks(cluster)}
        rows = [row for row in found.values() if not row.accepted]

        def may_exist(identifier: str) -> bool:
            name, _, about = identifier.partition(":")
            is_open = name in outcomes and outcomes[name].leaves_open(about)
            return is_open and identifier not in found

        return Sampled(
            [row.id for row in rows],
            {row.id: _level(row) for row in rows if row.check not in unknown},
            {},
            reasons={row.id: f"{row.title}. {row.evidence}" for row in rows},
            may_exist=may_exist,
            gap=f"{len(unknown)} of {len(checks)} checks have no result" if unknown else None,
        )

    def findings_with_checks(self, cluster: ClusterMonitor) -> Iterator[tuple[Check, FindingRow]]:
        checkup = cluster.view.state(_State).checkup
        for check, outcome in checkup.outcomes.items():
            read_at = iso(checkup.read_at(check))
            for row in outcome.findings:
                accepted = self._acceptance(cluster.fsid, row)
                yield check, msgspec.structs.replace(row, accepted=accepted, read_at=read_at)

    def _acceptance(self, fsid: str, row: FindingRow) -> Acceptance | None:
        """It does not cover a finding that has become more severe."""
        it = self._accepted.get((fsid, row.id))
        if it is None or datetime.fromisoformat(it.until) <= now():
            return None
        return it if SEVERITIES.index(row.severity) >= SEVERITIES.index(it.severity) else None

    def _for_reader(self, cluster: ClusterMonitor) -> Checkup:
        state = cluster.view.state(_State)
        state.watched_at = time.monotonic()
        if started := self._start_reading(cluster):
            started.join(WAIT)
        self._run(cluster)
        return state.checkup

    def _tick(self) -> None:
        for cluster in self._clusters():
            state = cluster.view.state(_State)
            if time.monotonic() - state.ran_at >= EVERY - 1:
                self._refresh(cluster.fsid)

    def _on_change(self, fsid: str) -> None:
        """A new option does not wait for the next run: the agent may have needed a minute for it."""
        for view in (it.view for it in self._clusters() if it.fsid == fsid):
            state = view.state(_State)
            former, state.config = state.config, view.version(SyncType.CONFIG)
            if (state.is_watched or former not in (None, state.config)) and state.planned is None:
                delay = max(0.0, state.ran_at + EVERY_WATCHED - time.monotonic())
                state.planned = gevent.spawn_later(delay, self._refresh, fsid)

    def _refresh(self, fsid: str) -> None:
        """Does not block. The cluster may have been forgotten since this was planned."""
        for cluster in (it for it in self._clusters() if it.fsid == fsid):
            cluster.view.state(_State).planned = None
            if not self._start_reading(cluster):
                gevent.spawn(self._run, cluster)

    def _start_reading(self, cluster: ClusterMonitor) -> gevent.Greenlet[..., None] | None:
        state = cluster.view.state(_State)
        if state.reading or cluster.stale:
            return None
        due = state.checkup.due(cluster.view, state.is_watched)

        def read() -> None:
            for source in due:
                state.checkup.read(cluster.view, source)
            self._run(cluster)

        state.reading = gevent.spawn(read) if due else None
        return state.reading

    def _run(self, cluster: ClusterMonitor) -> None:
        state = cluster.view.state(_State)
        with state.running:
            if cluster not in self._clusters():
                return  # it was forgotten while its sources were read
            state.ran_at, was_run = time.monotonic(), bool(state.checkup.outcomes)
            intended = IntendedFlags(frozenset(self._intended_flags(cluster.fsid)))
            work = cluster.view.state(WorkFacts).read(cluster.view, self._work(cluster.fsid))
            if state.checkup.run(cluster.view, self._checks, intended, work) and was_run:
                cluster.view.announce(RESOURCES)
            elif not was_run:
                cluster.view.announce(["fleet"])


def _current_row(cluster: ClusterMonitor, checkup: Checkup, check: Check) -> CheckRow:
    """A check does not pass on facts that cannot be read again."""
    row = msgspec.structs.replace(checkup.outcomes[check].row, read_at=iso(checkup.read_at(check)))
    why = cluster.why_stale() or checkup.why_outdated(cluster.view, check)
    if why is None or row.verdict.is_unknown:
        return row
    row.verdict = row.verdict.outdated(why)
    if row.state == "passed":
        row.state, row.note = "not_checked", row.verdict.reason
    return row


def _level(row: FindingRow) -> int:
    return len(SEVERITIES) - SEVERITIES.index(row.severity)
