"""DeliveryWorker: delivers events to one target."""

from __future__ import annotations

import logging
from collections.abc import Callable
from datetime import datetime, timedelta

import gevent
from django.db import Error as DatabaseError
from gevent.event import Event

from ...base.clock import now
from ...errors import NotDelivered
from ...persistence import notifications as table
from ...persistence.notifications import PROGRESS, Mark, Target
from ...persistence.store import Store
from . import incidents
from .delivery import deliver
from .message import message_of

log = logging.getLogger(__name__)

BACKOFF = (10.0, 30.0, 60.0, 120.0, 300.0, 900.0)
"""Seconds before each retry; the last value repeats."""
DATABASE_RETRY = 10.0


class DeliveryWorker:
    """The event table is the queue, and `told_until` the position in it.

        settling    events wait for the end of their incident (`incidents`)
        sending     `sending_until` is on disk: the message's content is fixed
        sent        `told_until` advances to it

    After a crash between the last two the same message is sent again, with the same id. While a
    target cannot be reached, new events wait for the following message.
    """

    def __init__(
        self,
        store: Store,
        target: Target,
        clock: Callable[[], datetime] = now,
        is_silenced: Callable[[Mark], bool] = lambda _: False,
        plan_advice: Callable[[str], dict[str, str]] = lambda _: {},
    ) -> None:
        self._plan_advice = plan_advice
        self._is_silenced = is_silenced
        self.target = target
        self._clock = clock
        self._store = store
        self._wakeup = Event()
        self._greenlet: gevent.Greenlet[[], None] | None = None

    def start(self) -> None:
        self._greenlet = gevent.spawn(self._run)

    def stop(self) -> None:
        if self._greenlet is not None:
            self._greenlet.kill()

    def wake(self) -> None:
        self._wakeup.set()

    def retry(self) -> None:
        """Skip the backoff: the target works again."""
        self.target.next_attempt = None
        self.wake()

    def step(self) -> float | None:
        """Do what is due; returns the seconds until the next step, or None to wait for events."""
        target, moment = self.target, self._clock()
        if target.next_attempt is not None:
            delay = (target.next_attempt - moment).total_seconds()
            if 0 < delay <= BACKOFF[-1]:  # more than that: the clock was set back
                return delay
        marks, seen = self._store.run(table.waiting, target)
        remaining = incidents.remaining([it for it in marks if self._is_wanted(it)], target)
        if not remaining:
            if target.sending_until is None:
                # Not worth a write: after a restart they are just filtered again.
                target.told_until = seen
                return None
            # The message's events have expired, or no longer match this target.
            self._done(target.sending_until)
            return 0.0
        if target.sending_until is None:
            delay = incidents.delay(remaining, target, moment)
            if delay > 0:
                return delay
            target.sending_until = marks[-1].id
            self._save()
        events = self._store.run(table.events, remaining)
        message = message_of(target, events, len(remaining), self._plan_advice)
        try:
            partial_error = deliver(target, message)
        except NotDelivered as error:
            return self._failed(error)
        target.last_sent = self._clock()
        target.error = partial_error
        self._done(target.sending_until)
        return 0.0

    def _is_wanted(self, mark: Mark) -> bool:
        is_about_itself = mark.matter == f"server.target/{self.target.id}"
        return not is_about_itself and not self._is_silenced(mark)

    def _done(self, until: int) -> None:
        target = self.target
        target.told_until, target.sending_until = until, None
        target.attempts, target.next_attempt, target.failing_since = 0, None, None
        self._save()

    def _failed(self, error: NotDelivered) -> float:
        target, moment = self.target, self._clock()
        delay = BACKOFF[min(target.attempts, len(BACKOFF) - 1)]
        target.attempts += 1
        target.error = error.detail
        target.failing_since = target.failing_since or moment
        target.next_attempt = moment + timedelta(seconds=delay)
        self._save()
        log.warning("Delivery to %s failed: %s (attempt %d)", target.name, error, target.attempts)
        return delay

    def _save(self) -> None:
        self._store.run(table.save, self.target, PROGRESS)

    def _run(self) -> None:
        while True:
            self._wakeup.clear()
            try:
                delay = self.step()
            except DatabaseError as error:
                log.error("Database error while delivering notifications: %s", error)
                delay = DATABASE_RETRY
            except Exception:  # the loop must survive
                log.exception("Delivery to %s failed", self.target.name)
                delay = BACKOFF[-1]
            if delay != 0:
                self._wakeup.wait(delay)
