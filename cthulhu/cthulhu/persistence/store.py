"""Store: cthulhu's database thread.

A database call in the main thread would block all greenlets. A single thread also means one
connection and no contention between our own writers.
"""

from __future__ import annotations

import logging
from collections.abc import Callable
from typing import Any, TypeAlias, TypeVar, cast

import gevent
from django.db import IntegrityError, close_old_connections, connection
from gevent.event import AsyncResult
from gevent.queue import Queue
from gevent.threadpool import ThreadPool

from ..errors import Conflict
from . import pruning

log = logging.getLogger(__name__)

T = TypeVar("T")
_Call: TypeAlias = "tuple[Callable[..., Any], tuple[object, ...], AsyncResult[Any] | None]"


class Store:
    """Runs functions that use the ORM in the database thread, in the order of the calls."""

    def __init__(self) -> None:
        self._pool = ThreadPool(1)
        # Our own queue, because ThreadPool.spawn blocks its caller while the thread is busy.
        self._calls: Queue[_Call] = Queue()
        self._runner = gevent.spawn(self._run_calls)

    @property
    def waiting(self) -> int:
        return self._calls.qsize()

    def run(self, function: Callable[..., T], *args: object) -> T:
        """Run `function` and wait for its result; its exception is raised here."""
        result: AsyncResult[T] = AsyncResult()
        self._calls.put((function, args, result))
        return cast(T, result.get())

    def run_unique(self, taken: str, function: Callable[..., T], *args: object) -> T:
        """The same, but a duplicate name raises Conflict with the message `taken`."""
        try:
            return self.run(function, *args)
        except IntegrityError:
            raise Conflict(taken, field="name") from None

    def run_batches(self, function: Callable[..., int], *args: object) -> None:
        """Run `function` until it returns 0, and let other calls pass in between."""
        pruning.repeat(lambda: self.run(function, *args))

    def later(self, function: Callable[..., object], *args: object) -> None:
        """Run `function` after everything queued before it; a failure is logged. Never blocks."""
        self._calls.put((function, args, None))

    def close(self) -> None:
        """Finish the queued calls, then close the connection."""
        self.run(_disconnect)
        self._runner.kill()
        gevent.wait([gevent.spawn(self._pool.join)], timeout=10)

    def _run_calls(self) -> None:
        while True:
            function, args, result = self._calls.get()
            value, error = self._pool.apply(_in_thread, (function, args))
            if result is None:
                if error is not None:  # no caller to raise it to
                    log.error("Writing to the database failed: %s", function, exc_info=error)
            elif error is not None:
                result.set_exception(error)
            else:
                result.set(value)


class DirectStore(Store):
    """Runs the functions in the caller's thread and connection, for programs other than cthulhu."""

    def __init__(self) -> None:
        pass

    def run(self, function: Callable[..., T], *args: object) -> T:
        return function(*args)

    def later(self, function: Callable[..., object], *args: object) -> None:
        function(*args)


def _in_thread(
    function: Callable[..., Any], args: tuple[object, ...]
) -> tuple[Any, Exception | None]:
    """Returns the exception: gevent prints the traceback of any that leaves a thread."""
    try:
        close_old_connections()
        return function(*args), None
    except Exception as error:
        return None, error


def _disconnect() -> None:
    # Passing `connection.close` directly would bind the calling thread's connection.
    connection.close()
