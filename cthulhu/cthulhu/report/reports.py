"""Reports: records the figures of all clusters, and puts a month's rows together."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Collection

import gevent
from gevent.lock import Semaphore

from calamari_api.resources.report import ReportRow
from calamari_api.scopes import Scope

from ..base.clock import from_epoch
from ..base.hooks import Hooks
from ..base.yielding import yielding
from ..cluster.clusters import Clusters
from ..errors import Invalid
from ..persistence import reports as table
from ..persistence.store import Store
from .activities import DRILL, INCIDENT, MAINTENANCE, Activities
from .assessment import Assessments
from .contact_losses import CONTACT, note_return
from .months import KEPT_MONTHS, Month
from .tally import Tallies, Tally

log = logging.getLogger(__name__)


class Reports:
    """A cluster that is removed stays in the months in which it was seen."""

    def __init__(
        self, store: Store, clusters: Clusters, activities: Activities, assessments: Assessments
    ) -> None:
        self._store = store
        self._clusters = clusters
        self._activities = activities
        self._assessments = assessments
        self._tallies = Tallies(store)
        self._recording = Semaphore()

    def register(self, hooks: Hooks) -> None:
        hooks.on_restore.append(lambda: self._tallies.restore(self._clusters.all()))
        hooks.on_restore.append(self._activities.restore)
        hooks.on_tick.append(lambda: gevent.spawn(self.record))
        hooks.on_forget_cluster.append(self._activities.end_all)
        hooks.subscribe("ceph/cluster/*", self._on_heartbeat)

    def record(self) -> None:
        """Store what is new, unless the last pass still waits for the database."""
        if not self._recording.acquire(blocking=False):
            return
        try:
            self._tallies.save()
            for cluster in yielding(self._clusters.all()):
                if self._clusters.find(cluster.fsid):
                    self._tallies.read_usage(cluster)
                    self._activities.record(cluster)
                    self._assessments.record_if_due(cluster)
            self._prune()
        except Exception:  # the next pass repeats what was not written
            log.exception("Recording the figures of the monthly report failed")
        finally:
            self._recording.release()

    def rows(
        self, month: Month, is_chosen: Callable[[str], bool], hidden: Collection[str] = ()
    ) -> list[ReportRow]:
        """Return the chosen clusters by name, without the `hidden` scopes. Raises Invalid."""
        current = Month.current()
        oldest = min([current.plus(-KEPT_MONTHS), *self._tallies.by_month])
        if not oldest <= month <= current:
            raise Invalid(f"There are reports from {oldest} to {current}", field="month")
        tallies = {cluster.fsid: Tally(cluster.name) for cluster in self._clusters.all()}
        tallies |= self._tallies.by_month.get(month, {})
        rows = [
            self._row(month, fsid, tallies[fsid], hidden) for fsid in filter(is_chosen, tallies)
        ]
        return sorted(rows, key=lambda row: (row.name, row.id))

    def _row(self, month: Month, fsid: str, tally: Tally, hidden: Collection[str]) -> ReportRow:
        activities = self._activities.of(month, fsid, hidden)
        assessment = self._assessments.of(month, fsid)
        cluster, now = self._clusters.find(fsid), time.time()
        if cluster and now < month.end:
            self._assessments.update_findings(assessment, cluster)
        findings = [finding for scope, finding in assessment.findings if scope not in hidden]
        total = round(min(max(now, tally.counted_until), month.end) - month.start)
        observed = round(tally.available + tally.blocked)
        blocked = round(tally.blocked)
        connected_at = self._tallies.connected_at(fsid) or month.start
        before_connection = max(0, round(connected_at - month.start))
        return ReportRow(
            id=fsid,
            name=cluster.name if cluster else tally.name,
            month=str(month),
            is_complete=now >= month.end,
            total_seconds=total,
            available_seconds=observed - blocked,
            blocked_seconds=blocked,
            unobserved_seconds=total - observed,
            before_connection_seconds=min(before_connection, total - observed),
            reduced_redundancy_seconds=round(tally.reduced),
            blocked_by={cause: round(seconds) for cause, seconds in tally.blocked_by.items()},
            growth=None if Scope.CLUSTER in hidden else tally.growth,
            forecast=None if Scope.METRICS in hidden else assessment.forecast,
            incidents=activities[INCIDENT],
            contact_losses=activities[CONTACT],
            maintenance=activities[MAINTENANCE],
            drills=activities[DRILL],
            findings=findings if assessment.findings_at else None,
            findings_at=assessment.findings_at,
            hidden=sorted(hidden),
        )

    def _on_heartbeat(self, fsid: str, *_: object) -> None:
        if cluster := self._clusters.find(fsid):
            self._tallies.on_heartbeat(cluster)
            note_return(cluster)

    def _prune(self) -> None:
        """Drop the oldest months. They are counted, so that a wrong clock cannot expire them all."""
        months = sorted(self._tallies.by_month)
        for month in months[: -(KEPT_MONTHS + 1)]:
            self._store.run(table.forget_until, str(month), from_epoch(month.end))
            del self._tallies.by_month[month]
