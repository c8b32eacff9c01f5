"""QueryCache: the results of live queries by key (docs/dev/adding-a-resource.md)."""

from __future__ import annotations

import logging
import time
from collections import OrderedDict
from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Generic, TypeVar

import gevent

from ..errors import CalamariError
from .single_flight import SingleFlight

log = logging.getLogger(__name__)

K = TypeVar("K", bound=Hashable)
V = TypeVar("V")

MAX_ENTRIES = 256
IN_USE = 90.0
"""Seconds after the last read for which an entry is refreshed in the background. An open page
reads again every minute."""


@dataclass(frozen=True)
class Cached(Generic[V]):
    value: V
    when: float
    """Epoch seconds at which its fetch began."""
    cost: float
    """Seconds that the fetch took."""
    version: object
    """Of the cache, when the fetch began."""
    stale: bool = False
    """It has expired, and the cluster did not answer."""

    def age(self) -> tuple[float, bool]:
        """For `Fetched`."""
        return self.when, self.stale


class QueryCache(Generic[K, V]):
    """One fetch runs at a time, and concurrent callers share it. If the cluster does not answer,
    they get the last value as stale, or the fetch's error if there is none.

    Entries expire when `version` changes. The least recently used are dropped once their
    `size_of` adds up to more than `max_size`.
    """

    def __init__(
        self,
        version: Callable[[], object],
        max_size: int = MAX_ENTRIES,
        size_of: Callable[[V], int] = lambda _: 1,
    ) -> None:
        self.version = version
        self._max_size = max_size
        self._size_of = size_of
        self._entries: OrderedDict[K, Cached[V]] = OrderedDict()
        self._flight = SingleFlight()
        self._read_at: dict[K, float] = {}
        """Of the entries that are being refreshed in the background, in monotonic seconds."""

    def peek(self, key: K) -> V | None:
        """The last value, however old."""
        entry = self._entries.get(key)
        return None if entry is None else entry.value

    def unchanged(self, key: K) -> Cached[V] | None:
        """The last answer, however old, unless its version has changed or a fetch has failed."""
        entry = self._entries.get(key)
        return entry if entry and not entry.stale and entry.version == self.version() else None

    def get(
        self, key: K, fetch: Callable[[], V], max_age: float, refresh_every: float | None = None
    ) -> Cached[V]:
        """A value that arrived at most `max_age` seconds ago. With `refresh_every`, it is fetched
        again in the background while it is in use, so that readers need not wait."""

        def is_current(_: K, entry: Cached[V]) -> bool:
            age = time.time() - entry.when
            return entry.version == self.version() and 0 <= age < max_age + entry.cost

        if refresh_every is not None:
            if key not in self._read_at:
                gevent.spawn(self._refresh, key, fetch, refresh_every)
            self._read_at[key] = time.monotonic()
        return self.get_many([key], lambda _: {key: fetch()}, is_current)[key]

    def read_now(self, key: K, fetch: Callable[[], V]) -> V:
        """Fetch a value for a change, and keep it for later readers. Raises as `fetch`.

        A change cannot use an older value, so it waits for as long as `fetch` does, and shares
        neither another caller's fetch nor the pause after a failed one.
        """
        began, version = time.time(), self.version()
        value = fetch()
        if key not in self._entries or self._entries[key].when <= began:
            self._entries[key] = entry = Cached(value, began, time.time() - began, version)
            self._keep({key: entry})
        return value

    def get_many(
        self,
        keys: Sequence[K],
        fetch: Callable[[list[K]], Mapping[K, V]],
        is_current: Callable[[K, Cached[V]], bool],
    ) -> dict[K, Cached[V]]:
        """With one fetch for all that are missing or not current."""
        held: dict[K, Cached[V]] = {}

        def expired() -> list[K]:
            held.update({key: self._entries[key] for key in keys if key in self._entries})
            return [
                key
                for key in keys
                if key not in held or held[key].stale or not is_current(key, held[key])
            ]

        def ask() -> None:
            began, version = time.time(), self.version()
            values = fetch(expired())
            cost = time.time() - began
            held.update({key: Cached(value, began, cost, version) for key, value in values.items()})
            self._entries.update({key: held[key] for key in values})

        old = expired()
        if old and not self._flight.settle(
            lambda: not expired(),
            ask,
            has_older=all(key in held for key in old),
            mark=self.version(),
        ):
            held.update({key: replace(held[key], stale=True) for key in expired()})
        self._keep(held)
        return held

    def last_known(self, keys: Sequence[K]) -> dict[K, Cached[V]]:
        """Those that are cached, as stale, without a fetch."""
        held = {
            key: replace(self._entries[key], stale=True) for key in keys if key in self._entries
        }
        self._keep(held)
        return held

    def close(self) -> None:
        """End the refreshing in the background."""
        self._read_at.clear()

    def _keep(self, used: Mapping[K, Cached[V]]) -> None:
        for key, entry in used.items():
            if key not in self._entries or self._entries[key].when == entry.when:
                self._entries[key] = entry
            self._entries.move_to_end(key)
        total = sum(self._size_of(entry.value) for entry in self._entries.values())
        while total > self._max_size and len(self._entries) > len(used):
            total -= self._size_of(self._entries.popitem(last=False)[1].value)

    def _refresh(self, key: K, fetch: Callable[[], V], every: float) -> None:
        try:
            while True:
                gevent.sleep(every)
                if time.monotonic() - self._read_at.get(key, -IN_USE) >= IN_USE:
                    return
                try:
                    self.get(key, fetch, max_age=every / 2)
                except CalamariError as error:
                    log.info("Refreshing %s: %s", key, error)
        finally:
            self._read_at.pop(key, None)
