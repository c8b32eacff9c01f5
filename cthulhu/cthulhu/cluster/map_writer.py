"""MapWriter: decides when the maps of a cluster are written to the database."""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager

import gevent
from gevent.event import Event

from ..config import Config
from ..persistence import clusters as table
from ..persistence.store import Store
from .sync_objects import SyncObject, SyncObjects, SyncType

MIN_INTERVAL_SECONDS = 10.0
"""Between two stored versions of a map. A busy cluster has several versions a second."""


class MapWriter:
    """Stores each map after its events, so that a crash between the two loses no event."""

    def __init__(self, fsid: str, maps: SyncObjects, store: Store, config: Config) -> None:
        self._fsid = fsid
        self._maps = maps
        self._store = store
        self._config = config
        self._stored_at: dict[SyncType, float] = {}
        self._deferred: set[SyncType] = set()
        self._in_progress: set[Event] = set()

    @contextmanager
    def processing(self) -> Iterator[None]:
        """Mark the time in which readers see a map that has not been passed to `add` yet."""
        processed = Event()
        self._in_progress.add(processed)
        try:
            yield
        finally:
            self._in_progress.remove(processed)
            processed.set()

    def add(self, new: SyncObject, has_events: bool) -> None:
        """Store a map, or defer it if it has no events and one of its type was just stored."""
        stored_at = self._stored_at.get(new.type)
        if has_events:
            # After a crash, the old map would repeat the events. Their greenlet runs before this one.
            self._deferred.add(new.type)
            gevent.spawn(self.store_deferred)
        elif stored_at is not None and time.monotonic() - stored_at < MIN_INTERVAL_SECONDS:
            self._deferred.add(new.type)
        else:
            self._write(new)

    def store_deferred(self) -> None:
        for sync_type in list(self._deferred):
            self._write(self._maps.get(sync_type))

    def store_visible(self) -> None:
        """Store every map that readers have seen. This may yield."""
        for processed in list(self._in_progress):
            processed.wait()
        self.store_deferred()

    def _write(self, new: SyncObject) -> None:
        self._stored_at[new.type] = time.monotonic()
        self._deferred.discard(new.type)
        self._store.later(
            table.keep,
            self._fsid,
            str(new.type),
            str(new.version),
            new.raw,
            self._config.cluster_map_retention,
        )
