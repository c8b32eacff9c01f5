"""Notifier: the targets, and the workers of each."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any
from uuid import uuid4

from gevent.lock import RLock

from calamari_api.clusters import is_fsid
from calamari_api.inputs import UNSET
from calamari_api.resources.notification_target import (
    NotificationTargetCreate,
    NotificationTargetUpdate,
)

from ...base.clock import now
from ...base.hooks import Hooks
from ...errors import Invalid, NotDelivered, NotFound
from ...events.event import Severity
from ...persistence import notifications as table
from ...persistence.notifications import PROGRESS, SETTINGS, Mark, Target
from ...persistence.store import Store
from .delivery import deliver
from .kinds import Settings, sends_events, sends_reports, validated
from .message import test_message
from .problem import ProblemSource
from .problem_worker import ProblemWorker
from .silences import Silences
from .worker import DeliveryWorker

NAME_IN_USE = "A target with that name already exists"
DEFAULTS = {"enabled": True, "severity": int(Severity.WARNING), "lasting": 0, "clusters": []}


class Notifier:
    """Each target has greenlets of its own, so a slow one blocks neither events nor other targets."""

    def __init__(self, store: Store, silences: Silences | None = None) -> None:
        self._store = store
        self._silences = silences
        self._source: ProblemSource | None = None
        self._targets: dict[int, Target] = {}
        self._of_events: dict[int, DeliveryWorker] = {}
        self._of_problems: dict[int, ProblemWorker] = {}
        self._lock = RLock()
        """Concurrent changes would leave an orphaned worker running."""

    def register(self, hooks: Hooks) -> None:
        if self._silences:
            hooks.on_restore.append(self._silences.restore)
        hooks.on_restore.append(self.restore)
        hooks.on_events_stored.append(self.wake)

    def restore(self) -> None:
        for target in self._store.run(table.load):
            self._start(target)

    def follow(self, source: ProblemSource) -> None:
        """Begin to send the problems of this source."""
        self._source = source
        for target in self.targets():
            self._start(target)

    def wake(self) -> None:
        """There are new events."""
        for worker in self._of_events.values():
            worker.wake()

    def targets(self) -> Sequence[Target]:
        return [target for _, target in sorted(self._targets.items())]

    def get(self, identifier: str) -> Target:
        try:
            return self._targets[int(identifier)]
        except (KeyError, ValueError):
            raise NotFound.of("notification_target", identifier) from None

    def create(self, new: NotificationTargetCreate) -> Target:
        """Raises Invalid, Conflict (name in use)."""
        values = DEFAULTS | _columns(new, validated(new.kind, Settings({}, {}), new))
        values |= {"kind": new.kind, "series": uuid4().hex, "next_report": f"{now():%Y-%m}"}
        target = self._store.run_unique(NAME_IN_USE, table.create, values)
        self._start(target)
        return target

    def update(self, identifier: str, change: NotificationTargetUpdate) -> Target:
        """Queued events are sent at once with the new settings. Raises Invalid, Conflict,
        NotFound."""
        with self._lock:
            target = known = self.get(identifier)
            settings = validated(known.kind, Settings(known.settings, known.secrets), change)
            self._stop(known)
            try:
                changed = self._changed(known, _columns(change, settings))
                names = *SETTINGS, *PROGRESS, "problems", "next_report"
                self._store.run_unique(NAME_IN_USE, table.save, changed, names)
                target = changed
            finally:
                self._start(target)
            return target

    def delete(self, identifier: str) -> None:
        with self._lock:
            target = self.get(identifier)
            self._stop(target)
            del self._targets[target.id]
            self._store.run(table.delete, target.id)

    def test(self, identifier: str) -> Target:
        """Send a test message. Raises NotDelivered."""
        target = self.get(identifier)
        error = deliver(target, test_message(target))
        if error:
            raise NotDelivered(error)
        for workers in (self._of_events, self._of_problems):
            if target.id in workers:
                workers[target.id].retry()
        if not sends_events(target):  # it may have nothing left to send
            target.error, target.failing_since, target.attempts = "", None, 0
        return target

    def set_next_report(self, identifier: int, month: str) -> None:
        """Store a target's progress. It may have been changed or deleted during the delivery."""
        with self._lock:
            if target := self._targets.get(identifier):
                target.next_report = month
                self._store.later(table.save, target, ("next_report",))

    def _changed(self, known: Target, values: dict[str, Any]) -> Target:
        changed = replace(known, **values)
        changed.next_attempt = None
        if (changed.enabled and not known.enabled) or sends_events(changed) != sends_events(known):
            # Skip the events from while it did not get them.
            changed.told_until, changed.sending_until = self._store.run(table.newest_event), None
            changed.error, changed.failing_since, changed.attempts = "", None, 0
        if not sends_reports(known):
            changed.next_report = f"{now():%Y-%m}"
        has_moved = changed.secrets.get("routing_key") != known.secrets.get("routing_key")
        if has_moved or sends_events(changed):
            changed.problems = []
        return changed

    def _start(self, target: Target) -> None:
        """Start those of its workers that do not run yet."""
        self._targets[target.id] = target
        if target.enabled and sends_events(target) and target.id not in self._of_events:
            events = DeliveryWorker(
                self._store, target, is_silenced=self._is_silenced, plan_advice=self._plan_advice
            )
            self._of_events[target.id] = events
            events.start()
        if target.enabled and self._source and self._silences:
            problems = ProblemWorker(self._store, target, self._source, self._silences)
            self._of_problems[target.id] = problems
            problems.start()

    def _stop(self, target: Target) -> None:
        for workers in (self._of_events, self._of_problems):
            if target.id in workers:
                workers.pop(target.id).stop()

    def _plan_advice(self, fsid: str) -> dict[str, str]:
        return self._source.plan_advice(fsid) if self._source else {}

    def _is_silenced(self, mark: Mark) -> bool:
        if self._silences is None:
            return False
        labels = self._source.labels_of(mark.fsid) if self._source else {}
        hosts = [mark.fqdn] if mark.fqdn else []
        return self._silences.covering(mark.when.timestamp(), mark.fsid, labels, hosts) is not None


def _columns(given: NotificationTargetUpdate, settings: Settings) -> dict[str, Any]:
    values = {name: value for name, value in given.given().items() if name in SETTINGS}
    if given.clusters is not UNSET:
        if unknown := next((each for each in given.clusters if not is_fsid(each)), None):
            raise Invalid(f"There is no cluster {unknown}", field="clusters")
        values["clusters"] = sorted(set(given.clusters))
    if given.severity:
        values["severity"] = int(Severity[given.severity])
    return values | {"settings": settings.public, "secrets": settings.secrets}
