"""Activities: a short copy of each incident, loss of contact and work, which outlasts its source."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta

import msgspec
from msgspec.structs import replace

from calamari_api.resources import incident, recovery_plan
from calamari_api.resources.report import ReportActivity
from calamari_api.resources.work import SCOPE_OF_KIND, Kind
from calamari_api.scopes import Scope

from ..base.clock import from_epoch, iso, now, optional_iso
from ..cluster.monitor import ClusterMonitor
from ..incidents.incidents import Incidents
from ..persistence import reports as table
from ..persistence.store import Store
from ..recovery.keeper import RecoveryKeeper
from ..work.register import Register
from .contact_losses import CONTACT, recent_losses
from .failovers import loss_of
from .months import Month

INCIDENT, MAINTENANCE, DRILL = "incident", "maintenance", "drill"
MAX_TEXT = 500
KINDS_OF_MAINTENANCE = {
    *(Kind.MAINTENANCE, Kind.ROLLING_REBOOT, Kind.ROLLING_RESTART),
    *(Kind.UPGRADE, Kind.OSD_REMOVAL, Kind.MOVEMENT),
}
"""A reservation counts too, but only while it holds its host."""

Entry = tuple[str, ReportActivity]
"""An activity with its topic."""
Entries = dict[tuple[str, str], Entry]
"""By kind and object."""


@dataclass
class _State:
    ended_incidents: int | None = None
    """The value of `Incidents.ended_count` when the ended ones were last copied."""


class Activities:
    def __init__(
        self, store: Store, incidents: Incidents, work: Register, recovery: RecoveryKeeper
    ) -> None:
        self._store = store
        self._incidents = incidents
        self._work = work
        self._recovery = recovery
        self._saved = defaultdict[str, Entries](dict)
        """By fsid: what the sources had at the last pass."""

    def restore(self) -> None:
        for fsid, topic, data in self._store.run(table.open_activities):
            row = msgspec.convert(data, ReportActivity)
            self._saved[fsid][row.kind, row.object] = topic, row

    def record(self, cluster: ClusterMonitor) -> None:
        """Store what has begun, changed or ended since the last pass."""
        fsid, state = cluster.fsid, cluster.view.state(_State)
        ended_count = self._incidents.ended_count[fsid]
        entries = [*self._of_work(cluster), *self._of_recovery(fsid)]
        entries += [(CONTACT, loss) for loss in recent_losses(cluster)]
        entries += self._of_incidents(fsid, with_ended=state.ended_incidents != ended_count)
        self._save(fsid, {(row.kind, row.object): (topic, row) for topic, row in entries})
        state.ended_incidents = ended_count

    def end_all(self, fsid: str) -> None:
        self._save(fsid, {})
        self._saved.pop(fsid, None)

    def of(
        self, month: Month, fsid: str, hidden: Collection[str]
    ) -> dict[str, list[ReportActivity]]:
        """Return by topic what reaches into a month, as far as the caller may read it."""
        topics = INCIDENT, CONTACT, MAINTENANCE, DRILL
        found: dict[str, list[ReportActivity]] = {topic: [] for topic in topics}
        period = from_epoch(month.start), from_epoch(month.end)
        # A conclusion can name an object of any of these scopes
        hides_conclusions = any(scope in hidden for scope in incident.RESOURCE.combines)
        for topic, data in self._store.run(table.activities, fsid, *period):
            row = msgspec.convert(data, ReportActivity)
            if topic == INCIDENT:
                found[topic].append(replace(row, outcome=None) if hides_conclusions else row)
            elif topic == CONTACT or _may_read_work(row, hidden):
                found[topic].append(row)
        return {topic: sorted(rows, key=_weight, reverse=True) for topic, rows in found.items()}

    def _save(self, fsid: str, present: Entries) -> None:
        saved = self._saved[fsid]
        changed = [entry for key, entry in present.items() if saved.get(key) != entry]
        for key, (topic, row) in saved.items():
            if key not in present and row.ended_at is None:
                changed.append((topic, replace(row, ended_at=iso(now()))))
        if changed:
            self._store.run(table.save_activities, fsid, changed)
        self._saved[fsid] = present

    def _of_incidents(self, fsid: str, with_ended: bool) -> Iterator[Entry]:
        rows = self._incidents.rows(fsid) if with_ended else []
        for row in filter(None, [*rows, self._incidents.open_row(fsid, ())]):
            # The times are those of the incident, which outlasts each of its signs
            sign = f". For a part of that time: {row.signs[0]}" if row.signs else ""
            activity = ReportActivity(
                kind=INCIDENT,
                object=str(row.id),
                headline=f"Incident {row.id} was open{sign}"[:MAX_TEXT],
                started_at=row.opened_at,
                ended_at=row.ended_at,
                outcome=row.conclusion[:MAX_TEXT],
            )
            yield INCIDENT, activity

    def _of_work(self, cluster: ClusterMonitor) -> Iterator[Entry]:
        saved = self._saved[cluster.fsid]
        if cluster.stale:  # cephadm's work is then missing from the register, but has not ended
            yield from (entry for entry in saved.values() if entry[0] == MAINTENANCE)
        for work in self._work.of(cluster.fsid):
            if work.kind not in KINDS_OF_MAINTENANCE and not work.absence:
                continue
            known = saved.get((work.kind, work.object))
            # A reservation may have waited for hours before it got its host
            began = now() if work.absence else work.started_at or now()
            activity = ReportActivity(
                kind=str(work.kind),
                object=work.object,
                headline=work.headline[:MAX_TEXT],
                started_at=known[1].started_at if known else iso(began),
                user=work.user or None,
            )
            yield MAINTENANCE, activity

    def _of_recovery(self, fsid: str) -> Iterator[Entry]:
        for operation in self._recovery.operations.by_id.values():
            is_set_up = operation.kind is recovery_plan.Kind.SET_UP
            if is_set_up or fsid not in (operation.fsid, operation.other):
                continue
            known = self._saved[fsid].get((Kind.RECOVERY, operation.id))
            if known and known[1].ended_at:  # this spares a walk over its images
                yield known
                continue
            is_failover = operation.kind is recovery_plan.Kind.FAILOVER
            activity = ReportActivity(
                kind=str(Kind.RECOVERY),
                object=operation.id,
                headline=operation.headline[:MAX_TEXT],
                started_at=iso(from_epoch(operation.created_at)),
                ended_at=optional_iso(operation.ended_at),
                user=operation.user,
                outcome=(operation.outcome or operation.halted)[:MAX_TEXT] or None,
                failed=operation.has_failed,
                is_failover=is_failover,
                loss=loss_of(operation) if is_failover else None,
            )
            yield DRILL if operation.kind is recovery_plan.Kind.DRILL else MAINTENANCE, activity


def _may_read_work(row: ReportActivity, hidden: Collection[str]) -> bool:
    return Scope.TASK not in hidden and SCOPE_OF_KIND[Kind(row.kind)] not in hidden


def _weight(row: ReportActivity) -> tuple[bool, timedelta]:
    ended_at = datetime.fromisoformat(row.ended_at) if row.ended_at else now()
    return row.failed, ended_at - datetime.fromisoformat(row.started_at)
