"""Results that take long to compute: made in a thread, once for all who ask, and kept a while."""

from __future__ import annotations

import time
from collections import OrderedDict
from collections.abc import Callable, Hashable
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

import gevent

from cthulhu.metrics.readings import StoreUnavailable

T = TypeVar("T")

MAX_ENTRIES = 512
GRACE = 3
"""A result is shown for so many times its life while a newer one is made."""


@dataclass(frozen=True)
class Cached(Generic[T]):
    value: T
    made: float
    """Seconds since 1970."""


class Computed:
    """Results by key. Whoever asks first pays for a missing one; an old one is replaced behind the
    back of who gets it, so that the answer comes at once."""

    def __init__(self) -> None:
        self._cache: OrderedDict[Hashable, Cached[Any]] = OrderedDict()
        self._pending: dict[Hashable, gevent.Greenlet[..., Cached[Any] | StoreUnavailable]] = {}

    def get(self, key: Hashable, ttl: float, compute: Callable[[], T]) -> Cached[T]:
        """`make` runs in a thread: gevent's hub goes on meanwhile. Raises StoreUnavailable, when it
        does, to those who wait for it."""
        cached = self._cache.get(key)
        now = time.time()
        if cached is not None:
            self._cache.move_to_end(key)
            if 0 <= now - cached.made < ttl:
                return cached
        pending = self._pending.get(key)
        if pending is None:
            pending = self._pending[key] = gevent.spawn(self._compute, key, compute)
        if cached is not None and 0 <= now - cached.made < GRACE * ttl:
            return cached
        made = pending.get()
        if isinstance(made, StoreUnavailable):
            raise made
        return made

    def clear(self) -> None:
        self._cache.clear()

    def _compute(self, key: Hashable, compute: Callable[[], Any]) -> Cached[Any] | StoreUnavailable:
        def run() -> Any:
            try:
                return compute()
            except StoreUnavailable as error:
                # Returned, not raised: what fails in a thread or greenlet is logged by gevent.
                return error

        try:
            made = gevent.get_hub().threadpool.apply(run)
        finally:
            self._pending.pop(key, None)
        if isinstance(made, StoreUnavailable):
            return made
        cached = self._cache[key] = Cached(made, time.time())
        while len(self._cache) > MAX_ENTRIES:
            self._cache.popitem(last=False)
        return cached


computed = Computed()
