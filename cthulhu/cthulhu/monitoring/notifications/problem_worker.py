"""ProblemWorker: tells one target of problems. It works from memory, even without the database."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from math import inf

import gevent
import msgspec
from gevent.event import Event
from msgspec import structs

from ...base.clock import from_epoch
from ...base.timers import scaled
from ...errors import NotDelivered
from ...persistence import notifications as table
from ...persistence.notifications import PROGRESS, Target
from ...persistence.store import Store
from . import http, pagerduty
from .delivery import TIMEOUT, deliver
from .installation import installation_id
from .kinds import ALERTMANAGER, HEARTBEAT, PAGERDUTY, sends_events, sends_problems
from .message import message_of_news
from .news import News, Told, news_for
from .problem import Problem, ProblemSource
from .silences import Silences

log = logging.getLogger(__name__)

LOOK_SECONDS = scaled(2.0)
REPEAT_SECONDS = scaled(60.0)
"""Between two heartbeats, and two repeats for Alertmanager."""
BACKOFF_SECONDS = tuple(map(scaled, (10.0, 30.0, 60.0)))


def subject_of(target: Target) -> str:
    """Return the subject of the problem that this target fails."""
    return f"target {target.id}"


class ProblemWorker:
    """`target.problems` is what the target knows. It is stored after each delivery, so a crash in
    between repeats a message, with the same keys.

    A target for events has one too. It steps in while events cannot be stored.
    """

    def __init__(
        self,
        store: Store,
        target: Target,
        source: ProblemSource,
        silences: Silences,
        clock: Callable[[], float] = time.time,
    ) -> None:
        self.target = target
        self._store = store
        self._source = source
        self._silences = silences
        self._clock = clock
        self._installation = installation_id()
        self._told = msgspec.convert(target.problems, list[Told])
        self._repeated_at = self._failed_at = -inf
        self._wakeup = Event()
        self._greenlet: gevent.Greenlet[[], None] | None = None

    def start(self) -> None:
        self._greenlet = gevent.spawn(self._run)

    def stop(self) -> None:
        if self._greenlet is not None:
            self._greenlet.kill()

    def retry(self) -> None:
        self._failed_at = -inf
        self._wakeup.set()

    def step(self) -> None:
        target, now = self.target, self._clock()
        backoff = BACKOFF_SECONDS[min(target.attempts, len(BACKOFF_SECONDS)) - 1]
        if 0 <= now - self._failed_at < backoff:
            return
        if sends_events(target) and self._source.has_database():
            self._told = []
            return
        problems = [] if target.kind == HEARTBEAT else self._source.open()
        news = news_for(self._told, problems, self._is_wanted, self._source.is_over, now)
        news.told = self._with_installations(news.told)
        is_working = not self._source.why_not_working()
        is_repeat_due = not 0 <= now - self._repeated_at < REPEAT_SECONDS
        repeats = target.kind == ALERTMANAGER or (target.kind == HEARTBEAT and is_working)
        if news and target.kind == PAGERDUTY:
            self._send_singly(news, now)
        elif news or (repeats and is_repeat_due):
            self._send(news, is_working, now)
        else:
            self._keep(news)

    def _is_wanted(self, problem: Problem) -> bool:
        target, labels = self.target, self._source.labels_of(problem.fsid)
        if problem.severity > target.severity or subject_of(target) in problem.subjects:
            return False
        if problem.planned and target.settings.get("skip_expected"):
            return False
        if self._clock() - problem.since < target.lasting:
            return False
        if problem.fsid and not target.covers(problem.fsid, labels):
            return False
        return self._silences.of_problem(problem, labels) is None

    def _installations(self) -> dict[str, str]:
        return {told.problem.key: told.installation for told in self._told}

    def _with_installations(self, entries: list[Told]) -> list[Told]:
        """Name this installation in new entries. The others must end as they have begun."""
        known = self._installations()
        return [
            structs.replace(told, installation=known.get(told.problem.key, self._installation))
            for told in entries
        ]

    def _send(self, news: News, is_working: bool, now: float) -> None:
        try:
            partial_error = self._deliver(news, is_working)
        except NotDelivered as error:
            self._failed(error)
            return
        self._keep(news)
        self._succeeded(now, partial_error)

    def _send_singly(self, news: News, now: float) -> None:
        """Send one event at a time, and record each that is accepted, so that none is repeated."""
        former = self._told
        events = pagerduty.single_events(news)
        unsent = set(events)
        failure: NotDelivered | None = None
        for key, event in events.items():
            try:
                self._deliver(event)
            except http.BadRequest as error:
                failure = error  # it must not hold up the other events
            except NotDelivered as error:
                failure = error
                break
            else:
                unsent.remove(key)
                known = [told for told in news.told if told.problem.key not in unsent]
                known += [told for told in former if told.problem.key in unsent]
                self._keep(replace(news, told=known))
                self.target.last_sent = from_epoch(now)
            if self._clock() - now >= TIMEOUT:
                break  # the next step sends the rest, after any worse problem that has begun since
        if failure:
            self._failed(failure)
        else:
            self._succeeded(now)

    def _deliver(self, news: News, is_working: bool = False) -> str:
        """Send the news as one message. Returns and raises as `deliver`."""
        problems = [told.problem for told in news.told]
        message = replace(
            message_of_news(self.target, news),
            labels={problem.key: self._source.labels_of(problem.fsid) for problem in problems},
            is_working=is_working,
            installation=self._installation,
            installations=self._installations(),
        )
        return deliver(self.target, message)

    def _succeeded(self, now: float, partial_error: str = "") -> None:
        target = self.target
        target.last_sent, target.error = from_epoch(now), partial_error
        target.attempts, target.next_attempt, target.failing_since = 0, None, None
        self._repeated_at, self._failed_at = now, -inf
        self._store.later(table.save, target, PROGRESS)

    def _keep(self, news: News) -> None:
        """Store what the target knows, if anything that matching depends on has changed."""
        has_changed = [*map(_identity, news.told)] != [*map(_identity, self._told)]
        self._told = news.told
        if has_changed and sends_problems(self.target):
            self.target.problems = msgspec.to_builtins(news.told)
            self._store.later(table.save, self.target, ("problems",))

    def _failed(self, error: NotDelivered) -> None:
        target = self.target
        self._failed_at = self._clock()
        delay = BACKOFF_SECONDS[min(target.attempts, len(BACKOFF_SECONDS) - 1)]
        target.attempts += 1
        target.error = error.detail
        target.failing_since = target.failing_since or from_epoch(self._failed_at)
        target.next_attempt = from_epoch(self._failed_at) + timedelta(seconds=delay)
        self._store.later(table.save, target, PROGRESS)
        log.warning("Delivery to %s failed: %s (attempt %d)", target.name, error, target.attempts)

    def _run(self) -> None:
        while True:
            self._wakeup.clear()
            try:
                self.step()
            except Exception as error:  # the loop must survive, and the fault must show
                log.exception("Delivery to %s failed", self.target.name)
                self._failed(NotDelivered(f"Internal error ({type(error).__name__})"))
            self._wakeup.wait(LOOK_SECONDS)


def _identity(told: Told) -> object:
    problem = told.problem
    state = problem.severity, problem.is_present, problem.planned
    return problem.key, state, problem.subjects, told.subjects
