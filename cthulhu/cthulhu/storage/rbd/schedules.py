"""Schedules: keeps the snapshot schedules, and starts their runs."""

from __future__ import annotations

import logging
from collections import defaultdict
from collections.abc import Callable
from contextlib import suppress
from datetime import datetime, timedelta
from operator import attrgetter

import gevent
from gevent.lock import Semaphore

from calamari_api.resources.rbd_schedule import RbdScheduleCreate, RbdScheduleUpdate

from ...availability.guard import ChangeGuard
from ...base.clock import now
from ...base.hooks import Hooks
from ...cluster.monitor import ClusterMonitor
from ...cluster.single_flight import is_unavailable
from ...errors import CalamariError, Conflict, NotFound
from ...events.eventer import Eventer, Severity
from ...persistence import rbd_schedules as table
from ...persistence.rbd_schedules import Run, Schedule
from ...persistence.store import Store
from ...requests.collection import RequestCollection
from . import schedule_input
from .kinds import ImageRunner
from .schedule_plans import RESOURCE, ScheduledChanges
from .schedule_runs import ScheduleRun
from .specs import Spec

log = logging.getLogger(__name__)

MAX_SCHEDULES = 200
MAX_REQUESTS = 2
"""Unfinished ones of all schedules. Both limits are for each cluster."""
RETRY = 30.0
GRACE = timedelta(minutes=5)
"""For so long a cluster may be out of reach, as after a restart, before a run has failed."""


class Schedules:
    """Those of a forgotten cluster stay, and go on when it reports again."""

    def __init__(
        self,
        store: Store,
        eventer: Eventer,
        requests: RequestCollection,
        guard: ChangeGuard,
        cluster_of: Callable[[str], ClusterMonitor],
    ) -> None:
        self._store = store
        self._eventer = eventer
        self._requests = requests
        self._guard = guard
        self._cluster_of = cluster_of
        self._schedules: dict[str, Schedule] = {}
        self._busy: set[str] = set()
        """Running, or waiting to try again."""
        self._unreachable_since: dict[str, datetime] = {}
        self._turns = defaultdict[str, Semaphore](lambda: Semaphore(MAX_REQUESTS))

    def register(self, hooks: Hooks) -> None:
        self._requests.register(ScheduledChanges(), ImageRunner)
        hooks.on_restore.append(self._restore)
        hooks.on_tick.append(self._tick)

    def all(self, fsid: str) -> list[Schedule]:
        found = [each for each in self._schedules.values() if each.fsid == fsid]
        return sorted(found, key=attrgetter("id"))

    def get(self, fsid: str, identifier: str) -> Schedule:
        """Raises NotFound."""
        schedule = self._schedules.get(identifier)
        if schedule is None or schedule.fsid != fsid:
            raise NotFound.of(RESOURCE, identifier)
        return schedule

    def is_running(self, schedule: Schedule) -> bool:
        return schedule.id in self._busy and schedule.id not in self._unreachable_since

    def create(self, fsid: str, new: RbdScheduleCreate, user: str) -> Schedule:
        """Raises as `new_schedule`, and MissingCap."""
        self._cluster_of(fsid).require_writable()
        schedule = schedule_input.new_schedule(self._cluster_of(fsid).view, new, user)
        if len(self.all(fsid)) >= MAX_SCHEDULES:
            raise Conflict(
                f"A cluster can have at most {MAX_SCHEDULES} schedules. One schedule can cover a whole pool"
            )
        self._store.run(table.insert, schedule)
        self._schedules[schedule.id] = schedule
        self._announce(schedule)
        return schedule

    def update(self, schedule: Schedule, change: RbdScheduleUpdate) -> None:
        """Raises Invalid, Conflict, MissingCap. A read-only cluster's can only be disabled."""
        if change.given() != {"enabled": False}:
            self._cluster_of(schedule.fsid).require_writable()
        if changes := schedule_input.changes_to(schedule, change):
            self._store.run(table.update, schedule.id, changes)
            for name, value in changes.items():
                setattr(schedule, name, value)
            self._announce(schedule)

    def delete(self, schedule: Schedule) -> None:
        """Its snapshots stay."""
        self._store.run(table.delete, schedule.id)
        schedule.enabled = False  # ends its run
        self._schedules.pop(schedule.id, None)
        self._announce(schedule)

    def _restore(self) -> None:
        self._schedules = {each.id: each for each in self._store.run(table.load)}

    def _tick(self) -> None:
        when = now()
        for schedule in self._schedules.values():
            due = schedule.next_run(when)
            if due is None or due > when:
                self._unreachable_since.pop(schedule.id, None)
            elif schedule.id not in self._busy:
                with suppress(NotFound):
                    self._cluster_of(schedule.fsid)
                    self._busy.add(schedule.id)
                    gevent.spawn(self._run, schedule)

    def _run(self, schedule: Schedule) -> None:
        turns = self._turns[schedule.fsid]
        run = ScheduleRun(schedule, self._cluster_of, self._requests, self._guard, turns)
        error, stays_due = None, False
        try:
            self._announce(schedule)
            run.carry_out()
        except CalamariError as refusal:
            error, stays_due = refusal.detail, is_unavailable(refusal)
        except Exception:  # a bug must end this run, or the schedule would stay busy for ever
            log.exception("Snapshot schedule %s", schedule.id)
            error = "Internal error; see cthulhu's log"
        if stays_due:
            if now() - self._unreachable_since.setdefault(schedule.id, now()) >= GRACE:
                self._record(schedule, run.outcome(error), run.has_warned)
            gevent.sleep(RETRY)
        else:
            self._unreachable_since.pop(schedule.id, None)
            schedule.done_until = now()  # also the slots that passed while it ran
            self._record(schedule, run.outcome(error), run.has_warned)
        self._busy.remove(schedule.id)

    def _record(self, schedule: Schedule, run: Run, has_warned: bool) -> None:
        had_failed = bool(schedule.last_run and schedule.last_run.error)
        schedule.last_run = run
        names = "last_run", "done_until", "pool", "image_name"
        self._store.later(table.update, schedule.id, {it: getattr(schedule, it) for it in names})
        self._announce(schedule)
        place = Spec(schedule.pool, schedule.namespace or "", schedule.image_name)
        subject, matter = f"Snapshot schedule {schedule.id} of {place}", f"schedule {schedule.id}"
        if run.error and not had_failed and not has_warned:
            message = f"{subject} failed: {run.error}"
            self._eventer.emit(Severity.WARNING, message, fsid=schedule.fsid, matter=matter)
        elif had_failed and not run.error and run.created:
            message = f"{subject} works again"
            self._eventer.emit(Severity.RECOVERY, message, fsid=schedule.fsid, matter=matter)

    def _announce(self, schedule: Schedule) -> None:
        with suppress(NotFound):
            self._cluster_of(schedule.fsid).view.announce([RESOURCE])
