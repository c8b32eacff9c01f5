"""Giving others their turn in the middle of long work: one thread carries all greenlets."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator
from typing import TypeVar

import gevent

T = TypeVar("T")

Pause = Callable[[], None]
"""What long work calls between its steps: a `Yielder`, or `go_on` where it must not be interrupted."""

TURN = 0.0005
BUDGET = 0.010
"""Seconds of work between two turns of others: each costs a millisecond or two."""


def yield_now() -> None:
    """Let every greenlet that waits, also those for a socket or a time, have its turn.

    `gevent.sleep(0)` is not enough: it only lets those run that are ready already, and the loop
    does not look at sockets and timers until nobody is.
    """
    gevent.sleep(TURN)


def no_yield() -> None:
    """The pause of work that must not be interrupted: none."""


LOOK = 100
"""Rows between two looks at the clock."""
BIG = 1000
"""Rows of which the whole work may take longer than BUDGET."""


class Yielder:
    """Called now and then in a long loop: lets others have their turn when BUDGET is used up."""

    def __init__(self) -> None:
        self._since = time.perf_counter()

    def __call__(self) -> None:
        if time.perf_counter() - self._since > BUDGET:
            yield_now()
            self._since = time.perf_counter()


def yielding(rows: Iterable[T], pause: Pause | None = None) -> Iterator[T]:
    """The rows of a long list, with a turn for others (or `pause`) now and then."""
    pause = pause or Yielder()
    for number, row in enumerate(rows, 1):
        yield row
        if number % LOOK == 0:
            pause()
