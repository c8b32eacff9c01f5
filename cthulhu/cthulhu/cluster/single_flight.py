"""One question to a cluster for all who want to know, so that nobody queues behind a silent one."""

from __future__ import annotations

import time
from collections.abc import Callable

import gevent

from ..errors import CalamariError

PATIENCE = 10.0
"""Seconds that a question may take until who has an older answer is given that."""
REST = 10.0
"""Seconds at most for which a cluster that did not answer is not asked again."""


class SingleFlight:
    """Asked by one greenlet at a time; the others wait for the same answer.

    It goes on when those who wait have gone, and what it finds out serves the next ones.
    """

    def __init__(self) -> None:
        self._asking: gevent.Greenlet[..., CalamariError | None] | None = None
        self._began = 0.0
        self._rests_until = 0.0
        self._mark: object = None

    def settle(
        self,
        is_current: Callable[[], bool],
        ask: Callable[[], object],
        *,
        has_older: bool,
        mark: object = None,
    ) -> bool:
        """Have `ask` called unless `is_current`, or until it is by somebody else's question.

        With `has_older` the answer is False when the cluster does not answer soon, and at once when
        it just did not, unless `mark` has changed since: a sign that it is there. Otherwise that
        raises what `ask` raised. An error that is about the question itself is always raised.
        """
        while not is_current():
            asking = self._asking
            is_ours = asking is None or asking.ready()
            if asking is None or is_ours:
                if has_older and mark == self._mark and time.monotonic() < self._rests_until:
                    return False
                self._began = time.monotonic()
                asking = self._asking = gevent.spawn(self._ask, ask, mark)
            asking.join(max(0.0, self._began + PATIENCE - time.monotonic()) if has_older else None)
            if not asking.ready():
                return False
            error = asking.get()
            if error is not None:
                if has_older and tells_nothing(error):
                    return False
                raise error
            if is_ours:
                return True
        return True

    def _ask(self, ask: Callable[[], object], mark: object) -> CalamariError | None:
        """The error is the greenlet's value: it is for those who wait, not for the log."""
        began = time.monotonic()
        try:
            ask()
        except CalamariError as error:
            if tells_nothing(error):
                ended = time.monotonic()
                self._rests_until = ended + min(REST, ended - began)
                self._mark = mark
            return error.with_traceback(None)
        return None


def tells_nothing(error: CalamariError) -> bool:
    """The cluster could not be asked, or did not answer: what we knew of it may still be so.

    Ceph's own time-outs are among them, which come as a CommandRefused.
    """
    return error.status == 503
