"""SharedReads: equal calls that wait at the same time are answered by one read."""

from __future__ import annotations

import sys
import time
from collections.abc import Callable, Hashable
from dataclasses import dataclass, field
from typing import Generic, TypeVar, cast

import gevent
from gevent.event import AsyncResult

T = TypeVar("T")

GATHER_SECONDS = 0.1
"""A read waits this long for more callers, if the last one has just had several."""


@dataclass
class _Read(Generic[T]):
    result: AsyncResult[T] = field(default_factory=AsyncResult)
    is_shared: bool = False


class SharedReads(Generic[T]):
    """After a change, all open pages ask for the same lists at once.

    A caller only joins a read that has not begun, so it sees every change from before its call.
    """

    def __init__(self) -> None:
        self._waiting: dict[Hashable, _Read[T]] = {}
        self._shared_at: dict[Hashable, float] = {}
        """The ends of recent reads that had several callers, in monotonic seconds."""

    def get(self, key: Hashable, read: Callable[[], T]) -> T:
        """Return the result of `read`, or raise its error. Callers must not modify either."""
        if waiting := self._waiting.get(key):
            waiting.is_shared = True
        else:
            waiting = self._waiting[key] = _Read()
            gevent.spawn_later(self._delay(key), self._run, key, read)
        return cast(T, waiting.result.get())

    def _delay(self, key: Hashable) -> float:
        now = time.monotonic()
        ended = self._shared_at.items()
        self._shared_at = {other: when for other, when in ended if now - when < GATHER_SECONDS}
        return GATHER_SECONDS if key in self._shared_at else 0.0

    def _run(self, key: Hashable, read: Callable[[], T]) -> None:
        begun = self._waiting.pop(key)
        try:
            begun.result.set(read())
        except BaseException as error:  # each caller raises it, and none may wait forever
            begun.result.set_exception(error, sys.exc_info())
        if begun.is_shared:
            self._shared_at[key] = time.monotonic()
