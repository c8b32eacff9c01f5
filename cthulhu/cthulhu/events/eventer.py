"""Eventer: stores events and publishes them on the stream."""

from __future__ import annotations

import logging
from collections import deque
from collections.abc import Callable
from itertools import islice

import gevent
import msgspec
from django.db import Error as DatabaseError
from django.db import InterfaceError, OperationalError
from gevent.event import Event

from ..base.clock import now
from ..persistence import events as table
from ..persistence.events import NewEvent
from ..persistence.store import Store
from .event import Severity, row_of
from .salt_bus import SaltBus
from .stream import Stream

log = logging.getLogger(__name__)

BATCH = 500
ATTEMPTS = 3
RETRY = 1.0
MAX_QUEUED = 50_000
"""Events queued during a database outage; further ones go only to the log and the stream."""

__all__ = ["Eventer", "Severity"]


class Eventer:
    """Events keep their order. Each is committed, in batches, and then published with its id.

    During a database outage, events are queued and published at once with negative ids.
    """

    def __init__(
        self,
        store: Store,
        stream: Stream,
        salt_bus: SaltBus | None = None,
        on_stored: Callable[[], None] = lambda: None,
    ) -> None:
        self._salt_bus = salt_bus
        self._on_stored = on_stored
        self._store = store
        self._stream = stream
        self._waiting: deque[NewEvent] = deque()
        self._stored = Event()
        self._stored.set()
        self._published_early = False
        """All queued events have been published already."""
        self._provisional = 0
        self._dropped = 0
        self._writer: gevent.Greenlet[[], None] | None = None
        self._emitted = 0

    def emit(
        self,
        severity: Severity,
        message: str,
        *,
        fsid: str | None = None,
        fqdn: str | None = None,
        service_type: str | None = None,
        service_id: str | None = None,
        topic: str | None = None,
        ends: Severity | None = None,
        matter: str | None = None,
    ) -> None:
        """Never blocks or yields.

        `ends`: for a RECOVERY, the severity of the problem that it ends, unless that was a WARNING.
        `matter`: a subject shared by a problem and its recovery, such as `osd.3`.
        `topic`: the tag on Salt's event bus, without prefix; only the original's events have one.
        """
        log.info("%s: %s", severity.name, message)
        self._emitted += 1
        event = NewEvent(
            now(), int(severity), message, fsid, fqdn, service_type, service_id, ends, matter
        )
        if self._salt_bus is not None and topic is not None:
            self._salt_bus.send(topic, event)
        if self._published_early:
            self._publish_unstored(event)
        if len(self._waiting) >= MAX_QUEUED:
            self._dropped += 1
            return
        self._waiting.append(event)
        self._stored.clear()
        if self._writer is None or self._writer.dead:
            self._writer = gevent.spawn(self._write)

    def take_count(self) -> int:
        """The number of events since the last call."""
        taken, self._emitted = self._emitted, 0
        return taken

    def on_start(self) -> None:
        self.emit(Severity.INFO, "Calamari server started", topic="ceph/calamari/started")

    def flush(self, timeout: float | None = None) -> None:
        """Wait until everything emitted so far is stored and on the stream."""
        if not self._stored.wait(timeout):
            log.error("%d events are not stored: the database is unavailable", len(self._waiting))

    def _write(self) -> None:
        """Runs until nothing is left to write; `emit` starts it again."""
        size, failures = BATCH, 0
        while self._waiting:
            batch = list(islice(self._waiting, size))
            try:
                identifiers = self._store.run(table.insert, batch)
            except DatabaseError as error:
                failures += 1
                log.error("Storing %d events failed (attempt %d): %s", len(batch), failures, error)
                if failures < ATTEMPTS:
                    gevent.sleep(RETRY)
                elif isinstance(error, InterfaceError | OperationalError):
                    self._publish_queue()
                    gevent.sleep(RETRY)
                elif size > 1:
                    size = 1  # the database rejects one of them: find it
                else:
                    log.error("Dropped an event that cannot be stored: %s", batch[0].message)
                    self._waiting.popleft()
                    size, failures = BATCH, 0
                continue
            failures = 0
            for identifier, event in zip(identifiers, batch, strict=True):
                self._waiting.popleft()
                if not self._published_early:
                    self._publish(identifier, event)
            self._on_stored()
            if not self._waiting and self._dropped:
                self._report_dropped()
        self._published_early = False
        self._stored.set()

    def _publish_queue(self) -> None:
        if not self._published_early:
            self._published_early = True
            for event in self._waiting:
                self._publish_unstored(event)

    def _publish_unstored(self, event: NewEvent) -> None:
        self._provisional -= 1
        self._publish(self._provisional, event)

    def _publish(self, identifier: int, event: NewEvent) -> None:
        self._stream.publish("event", event.fsid, msgspec.to_builtins(row_of(identifier, event)))

    def _report_dropped(self) -> None:
        dropped, self._dropped = self._dropped, 0
        self.emit(
            Severity.WARNING,
            f"Events not stored while the database was unavailable: {dropped}. See cthulhu's log",
        )
