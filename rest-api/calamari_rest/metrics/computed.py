"""A cache of expensive results, each computed once, in a thread, for all concurrent callers."""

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
"""A stale result is served for this many TTLs while it is refreshed."""


@dataclass(frozen=True)
class Cached(Generic[T]):
    value: T
    computed_at: float
    """Seconds since 1970."""
    ttl: float

    def is_usable(self, now: float) -> bool:
        """Tell whether it may still be served, at least while it is refreshed."""
        return 0 <= now - self.computed_at < GRACE * self.ttl


class Computed:
    """A missing result is computed while the caller waits, a stale one in the background."""

    def __init__(self) -> None:
        self._cache: OrderedDict[Hashable, Cached[Any]] = OrderedDict()
        self._pending: dict[Hashable, gevent.Greenlet[..., Cached[Any] | StoreUnavailable]] = {}

    def get(self, key: Hashable, ttl: float, compute: Callable[[], T]) -> Cached[T]:
        """`compute` runs in a thread, so that gevent's hub is not blocked. Its StoreUnavailable is
        raised to the callers that wait for it."""
        cached = self._cache.get(key)
        now = time.time()
        if cached is not None:
            self._cache.move_to_end(key)
            if 0 <= now - cached.computed_at < ttl:
                return cached
        pending = self._pending.get(key)
        if pending is None:
            pending = self._pending[key] = gevent.spawn(self._compute, key, ttl, compute)
        if cached is not None and cached.is_usable(now):
            return cached
        result = pending.get()
        if isinstance(result, StoreUnavailable):
            raise result
        return result

    def clear(self) -> None:
        self._cache.clear()

    def _compute(
        self, key: Hashable, ttl: float, compute: Callable[[], Any]
    ) -> Cached[Any] | StoreUnavailable:
        def run() -> Any:
            try:
                return compute()
            except StoreUnavailable as error:
                # Returned, not raised: gevent logs exceptions in threads and greenlets.
                return error

        try:
            result = gevent.get_hub().threadpool.apply(run)
        finally:
            self._pending.pop(key, None)
        if isinstance(result, StoreUnavailable):
            return result
        now = time.time()
        # Many keys are never asked for again, such as those with the ids of all pools
        for expired in [old for old, it in self._cache.items() if not it.is_usable(now)]:
            del self._cache[expired]
        cached = self._cache[key] = Cached(result, now, ttl)
        while len(self._cache) > MAX_ENTRIES:
            self._cache.popitem(last=False)
        return cached


computed = Computed()
