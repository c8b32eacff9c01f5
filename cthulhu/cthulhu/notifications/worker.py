"""DeliveryWorker: tells one target of its events."""

from __future__ import annotations

import logging
from collections.abc import Callable
from datetime import datetime, timedelta

import gevent
from django.db import Error as DatabaseError
from gevent.event import Event

from ..clock import now
from ..errors import NotDelivered
from ..persistence import notifications as table
from ..persistence.notifications import PROGRESS, Target
from ..persistence.store import Store
from . import incidents
from .delivery import deliver
from .message import message_of

log = logging.getLogger(__name__)

PAUSES = (10.0, 30.0, 60.0, 120.0, 300.0, 900.0)
"""Seconds before the second attempt, the third, and so on; the last one for all that follow."""
DATABASE_RETRY = 10.0


class DeliveryWorker:
    """The table of events is the queue, `told_until` is how far it has been told.

        settling    events wait for the end of their incident (`incidents`)
        sending     `sending_until` is on disk: what the message is about does not change any more
        told        `told_until` moves there, and it begins anew

    After a crash between the last two the same message is sent again, with the same id. While a
    target cannot be reached, what comes meanwhile waits for the message after that.
    """

    def __init__(self, store: Store, target: Target, clock: Callable[[], datetime] = now) -> None:
        self.target = target
        self._clock = clock
        self._store = store
        self._news = Event()
        self._greenlet: gevent.Greenlet[[], None] | None = None

    def start(self) -> None:
        self._greenlet = gevent.spawn(self._run)

    def stop(self) -> None:
        if self._greenlet is not None:
            self._greenlet.kill()

    def wake(self) -> None:
        """There may be something to tell."""
        self._news.set()

    def retry(self) -> None:
        """It works now: do not wait for the next attempt."""
        self.target.next_attempt = None
        self.wake()

    def step(self) -> float | None:
        """Do what is to be done now; returns in how many seconds to look again, None: when there
        are new events."""
        target, moment = self.target, self._clock()
        if target.next_attempt is not None:
            pause = (target.next_attempt - moment).total_seconds()
            if 0 < pause <= PAUSES[-1]:  # more than that: the clock was set back
                return pause
        marks, seen = self._store.run(table.waiting, target)
        standing = incidents.standing(marks, target)
        if not standing:
            if target.sending_until is None:
                # Not worth a write: after a restart they are looked through once more.
                target.told_until = seen
                return None
            # Its events are too old to be kept, or are none for this target any more.
            self._done(target.sending_until)
            return 0.0
        if target.sending_until is None:
            pause = incidents.pause(standing, target, moment)
            if pause > 0:
                return pause
            target.sending_until = marks[-1].id
            self._save()
        events = self._store.run(table.events, standing)
        try:
            complaint = deliver(target, message_of(target, events, len(standing)))
        except NotDelivered as error:
            return self._failed(error)
        target.last_sent = self._clock()
        target.error = complaint
        self._done(target.sending_until)
        return 0.0

    def _done(self, until: int) -> None:
        target = self.target
        target.told_until, target.sending_until = until, None
        target.attempts, target.next_attempt, target.failing_since = 0, None, None
        self._save()

    def _failed(self, error: NotDelivered) -> float:
        target, moment = self.target, self._clock()
        pause = PAUSES[min(target.attempts, len(PAUSES) - 1)]
        target.attempts += 1
        target.error = error.detail
        target.failing_since = target.failing_since or moment
        target.next_attempt = moment + timedelta(seconds=pause)
        self._save()
        log.warning("%s cannot be told: %s (attempt %d)", target.name, error, target.attempts)
        return pause

    def _save(self) -> None:
        self._store.run(table.save, self.target, PROGRESS)

    def _run(self) -> None:
        while True:
            self._news.clear()
            try:
                pause = self.step()
            except DatabaseError as error:
                log.error("Whom to tell what cannot be read or written: %s", error)
                pause = DATABASE_RETRY
            except Exception:  # edge of the greenlet: nobody else would tell this target
                log.exception("Telling %s failed", self.target.name)
                pause = PAUSES[-1]
            if pause != 0:
                self._news.wait(pause)
