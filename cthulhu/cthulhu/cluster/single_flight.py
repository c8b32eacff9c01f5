"""SingleFlight: concurrent callers share one query, so that none queues behind a hung one."""

from __future__ import annotations

import time
from collections.abc import Callable

import gevent

from ..errors import CalamariError

STALE_TIMEOUT = 10.0
"""Seconds after which callers with an older result get that instead of waiting."""
MAX_BACKOFF = 10.0
"""Maximum seconds before a cluster that did not respond is queried again."""


class SingleFlight:
    """The query runs in its own greenlet and outlives its callers, so its result serves the
    next."""

    def __init__(self) -> None:
        self._in_flight: gevent.Greenlet[..., CalamariError | None] | None = None
        self._began = 0.0
        self._retry_at = 0.0
        self._mark: object = None

    def settle(
        self,
        is_current: Callable[[], bool],
        ask: Callable[[], object],
        *,
        has_older: bool,
        mark: object = None,
    ) -> bool:
        """Unless `is_current`, call `ask` or wait for the call in flight.

        With `has_older`, returns False if the cluster does not respond soon, and at once if it just
        failed to and `mark` (a sign of life) is unchanged. Other errors of `ask` are raised.
        """
        while not is_current():
            in_flight = self._in_flight
            is_ours = in_flight is None or in_flight.ready()
            if in_flight is None or is_ours:
                if has_older and mark == self._mark and time.monotonic() < self._retry_at:
                    return False
                self._began = time.monotonic()
                in_flight = self._in_flight = gevent.spawn(self._run, ask, mark)
            in_flight.join(
                max(0.0, self._began + STALE_TIMEOUT - time.monotonic()) if has_older else None
            )
            if not in_flight.ready():
                return False
            error = in_flight.get()
            if error is not None:
                if has_older and is_unavailable(error):
                    return False
                raise error
            if is_ours:
                return True
        return True

    def _run(self, ask: Callable[[], object], mark: object) -> CalamariError | None:
        """Returns the error, which gevent would log if it were raised."""
        began = time.monotonic()
        try:
            ask()
        except CalamariError as error:
            if is_unavailable(error):
                ended = time.monotonic()
                self._retry_at = ended + min(MAX_BACKOFF, ended - began)
                self._mark = mark
            return error.with_traceback(None)
        return None


def is_unavailable(error: CalamariError) -> bool:
    """Whether the cluster could not be reached or timed out, so that cached data may still be
    valid. This includes Ceph's own timeouts, which are a CommandRefused."""
    return error.status == 503
