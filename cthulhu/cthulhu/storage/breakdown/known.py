"""Answers from what is known, and reads it again only while somebody looks."""

from __future__ import annotations

import time
from collections.abc import Callable, Hashable
from typing import Any, TypeVar

import gevent

from ...cluster.query_cache import Cached, QueryCache
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import CalamariError

V = TypeVar("V")

RESOURCES = ("breakdown", "pool")
REFRESH_EVERY = 15.0
MAX_AGE = 20.0
OLDEST = 3600.0
"""Seconds. A reader waits for Ceph if what is known is older."""


def is_old(cached: Cached[Any]) -> bool:
    return cached.stale or time.time() - cached.when >= MAX_AGE + cached.cost


def is_reading(view: ClusterView, cached: Cached[Any]) -> bool:
    """Return whether newer figures will follow. None do while the cluster does not report."""
    return is_old(cached) and not view.why_stale(SyncType.OSD_MAP)


def read(
    view: ClusterView, cache: QueryCache[Any, V], key: Hashable, fetch: Callable[[], V]
) -> Cached[V]:
    """Return an old value at once, and tell the pages when the new one has come. It waits for the
    first one, and after a change that Calamari has made. Raises what `fetch` raises."""

    def get() -> Cached[V]:
        return cache.get(key, fetch, MAX_AGE, REFRESH_EVERY)

    def get_and_announce() -> None:
        try:
            cached = get()
        except CalamariError:  # the next reader waits, and gets the error
            cache.last_known([key])
            return
        if not cached.stale:
            view.announce(RESOURCES)

    known = cache.unchanged(key)
    if known is None or not is_old(known) or time.time() - known.when > OLDEST:
        return get()
    gevent.spawn(get_and_announce)
    return known
