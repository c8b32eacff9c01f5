"""Yielding to other greenlets during long computations, since all share one thread."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator
from typing import TypeVar

import gevent

T = TypeVar("T")

Pause = Callable[[], None]
"""Called between the steps of long work: a `Yielder`, or `no_yield`."""

SLEEP = 0.0005
BUDGET = 0.010
"""Seconds of work between two yields, each of which costs 1 to 2 ms."""


def yield_now() -> None:
    """Let all waiting greenlets run. `gevent.sleep(0)` would not poll sockets and timers."""
    gevent.sleep(SLEEP)


def no_yield() -> None:
    """The Pause for work that must not be interrupted."""


CHECK_EVERY = 100
"""Rows between two checks of the clock."""
BIG = 1000
"""The number of rows whose processing may exceed BUDGET."""


class Yielder:
    """Call it regularly in a long loop: it yields once BUDGET is used up."""

    def __init__(self, clock: Callable[[], float] = time.perf_counter) -> None:
        """A loop that mostly waits counts `time.thread_time`."""
        self._clock = clock
        self._since = clock()

    def __call__(self) -> None:
        if self._clock() - self._since > BUDGET:
            yield_now()
            self._since = self._clock()


def yielding(rows: Iterable[T], pause: Pause | None = None) -> Iterator[T]:
    """Iterate over a long list, calling `pause` (by default a Yielder) regularly."""
    pause = pause or Yielder()
    for number, row in enumerate(rows, 1):
        yield row
        if number % CHECK_EVERY == 0:
            pause()
