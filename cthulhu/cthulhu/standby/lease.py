"""Lease: makes this cthulhu the only one that uses a PostgreSQL database.

    waiting ──take──► held ──release──► (the process ends)
                        └──taken by another, or not renewed in time──► (it ends at once)

A process holds the lease at most once, so no state of an earlier term survives in memory. It counts
its time from before each renewal, so it gives up before the database lets another take over.
"""

from __future__ import annotations

import logging
import os
import socket
from collections.abc import Callable
from contextlib import suppress
from typing import Final

import gevent
from django.db import Error as DatabaseError

from ..base.active_file import ActiveFile, uptime
from ..config import Config
from ..persistence import lease as table
from ..persistence.store import Store
from .process_lock import DatabaseInUse

log = logging.getLogger(__name__)

POLL: Final = 0.5
RENEW_EVERY: Final = 1.0
VALID: Final = table.DURATION.total_seconds() - 1
"""The second that is left is for keepalived to remove the address."""
LOST: Final = 3
"""The exit status."""


class Lease:
    def __init__(self, config: Config, holder: str, on_switchover: Callable[[], object]) -> None:
        self.store = Store()
        """Its own thread, so that no renewal waits behind other writes."""
        self.server = config.standby.name if config.standby else socket.gethostname()
        self.term = 0
        self.previous: table.LeaseState | None = None
        """The lease as it was before this process took it."""
        self._has_standby = config.standby is not None
        self._holder = holder
        self._on_switchover = on_switchover
        self._file = ActiveFile(config.run_dir)
        self._is_announced = False
        self._until = 0.0
        self._greenlets: list[gevent.Greenlet[..., None]] = []

    def take(self, seen: table.LeaseState) -> bool:
        """Take it if it is free. Raises DatabaseError."""
        began = uptime()
        if not seen.is_free_for(self._holder, self.server):
            return False
        if not self.store.run(table.take, seen, self._holder, self.server):
            return False
        self.term, self.previous, self._until = seen.record.term + 1, seen, began + VALID
        table.fence(self.term)
        self._greenlets.append(gevent.spawn(self._renew_forever))
        # A single server outlasts an outage of its database: the fence is enough there
        if self._has_standby:
            self._greenlets.append(gevent.spawn(self._exit_when_expired))
        return True

    def take_alone(self) -> None:
        """Without a standby: wait only for a dead holder. Raises DatabaseInUse, DatabaseError."""
        first = seen = self.store.run(table.read)
        while not self.take(seen):
            if seen.record.expires_at != first.record.expires_at and seen.active:
                raise DatabaseInUse(f"another cthulhu uses this database, on {seen.active}")
            gevent.sleep(POLL)
            seen = self.store.run(table.read)
        self.change(keys_of="")  # changes of minion keys are not copied from now on

    def is_held(self) -> bool:
        return not self._has_standby or uptime() < self._until

    def change(self, **values: str) -> None:
        """Raises DatabaseError."""
        self.store.run(lambda: table.change(self.term, **values))

    def announce(self) -> None:
        """Let keepalived bring the address here, and the web process answer."""
        self._is_announced = True
        self._file.write(self._until)

    def release(self) -> None:
        """Lets another take over without waiting. If the database is down, it expires."""
        gevent.killall(self._greenlets)
        self._until = 0.0
        self._file.remove()
        with suppress(DatabaseError, gevent.Timeout), gevent.Timeout(VALID):
            self.store.run(table.release, self.term)

    def _renew_forever(self) -> None:
        failing = False
        while True:
            gevent.sleep(RENEW_EVERY)
            began = uptime()
            try:
                seen = self.store.run(table.renew, self.term)
                self._until, failing = began + VALID, False
                if self._is_announced:
                    self.announce()
                if seen.record.successor:
                    self._on_switchover()
            except table.LeaseLost as error:
                self._exit(str(error))
            except (DatabaseError, OSError) as error:
                if not failing:
                    log.warning("The lease cannot be renewed: %s", error)
                failing = True

    def _exit_when_expired(self) -> None:
        while self.is_held():
            gevent.sleep(POLL)
        self._exit("the lease was not renewed in time")

    def _exit(self, why: str) -> None:
        log.error("cthulhu exits: %s", why)
        with suppress(OSError):
            self._file.remove()
        os._exit(LOST)
