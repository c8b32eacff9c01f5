"""FullRead: reads every row of a list whose rows are otherwise refreshed within a budget."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from math import inf

import gevent

from ..errors import CalamariError

log = logging.getLogger(__name__)

WAIT = 50.0
"""Seconds that a call waits: less than the time-outs of the RPC, of proxies and of clients."""
JOB_TIMEOUT = 150.0
"""Seconds. One slow job must not end a read that has taken minutes, and one job may have to read
all buckets: they can have one owner, and the gateway cannot page them."""
CALL_AGAIN_WITHIN = 15.0
"""Seconds in which a caller that was told to call again gets the outcome of that same read. It may
first wait for the 5 s of `Retry-After`."""

Steps = Callable[[], Iterator[tuple[int, int]]]
"""Does the reading. It yields how many rows it has read, and how many there are."""


class StillReading(CalamariError):
    status, code, title = 503, "still_reading", "Still reading"


def is_asked_for(query: Mapping[str, Sequence[str]]) -> bool:
    """The links to a list's further pages repeat the parameter, but must not start another read."""
    is_first_page = "cursor" not in query and query.get("page", ["1"])[-1] == "1"
    return query.get("fresh", [""])[-1] == "True" and is_first_page


class FullRead:
    """One read runs at a time, in a greenlet that outlives its callers, who all share it."""

    def __init__(self) -> None:
        self._read: gevent.Greenlet[..., CalamariError | None] | None = None
        self._progress = 0, 0
        self._told_at = -inf

    @property
    def is_running(self) -> bool:
        return bool(self._read)

    def start(self, steps: Steps) -> None:
        if not self._read:
            self._progress, self._told_at = (0, 0), -inf
            self._read = gevent.spawn(self._run, steps)

    def wait(self, steps: Steps) -> None:
        """Raises StillReading, or the error that has ended the read."""
        if time.monotonic() - self._told_at > CALL_AGAIN_WITHIN:
            self.start(steps)
        read = self._read
        assert read is not None
        read.join(WAIT)
        if not read.ready():
            self._told_at = time.monotonic()
            done, total = self._progress
            raise StillReading(f"{done} of {total} rows have been read so far")
        if error := read.get():
            raise error

    def _run(self, steps: Steps) -> CalamariError | None:
        """Returns the error, which gevent would log as a crash if it were raised."""
        try:
            for progress in steps():
                self._progress = progress
        except CalamariError as error:
            log.info("Reading a whole list: %s", error)
            return error.with_traceback(None)
        except ReferenceError:
            log.info("Reading a whole list: its cluster was removed")
        return None
