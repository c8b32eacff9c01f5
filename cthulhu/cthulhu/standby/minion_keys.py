"""KeyCopies: keeps the active server's minion keys in the database, for the standby."""

from __future__ import annotations

import logging
from typing import Any, Final

import gevent
from django.db import Error as DatabaseError
from gevent.lock import Semaphore

from ..base.hooks import Hooks
from ..errors import GatewayError, GatewayUnavailable
from ..persistence import management_servers as table
from ..persistence.store import Store
from ..remote.gateway import Gateway
from .lease import Lease

log = logging.getLogger(__name__)

COMPARE_EVERY: Final = 30
"""Ticks between two comparisons of all keys, for files that were changed by hand."""


class KeyCopies:
    """A change through Calamari is stored before its call returns; one by `salt-key` follows its
    event."""

    def __init__(self, store: Store, gateway: Gateway, lease: Lease) -> None:
        self._store = store
        self._gateway = gateway
        self._lease = lease
        self._lock = Semaphore()
        self._ticks_left = 0

    def register(self, hooks: Hooks) -> None:
        self._gateway.on_key_change.append(self._copy)
        hooks.subscribe("salt/key", self._on_event)
        hooks.on_reconnect.append(lambda: gevent.spawn(self._try, None))
        hooks.on_tick.append(self._tick)

    def _on_event(self, data: dict[str, Any]) -> None:
        if isinstance(data.get("id"), str):
            gevent.spawn(self._try, data["id"])

    def _tick(self) -> None:
        self._ticks_left -= 1
        if self._ticks_left < 0:
            gevent.spawn(self._try, None)

    def _try(self, minion_id: str | None) -> None:
        try:
            self._copy(minion_id)
        except (DatabaseError, GatewayError, GatewayUnavailable) as error:
            log.warning("The minion keys were not copied for the standby: %s", error)

    def _copy(self, minion_id: str | None) -> None:
        """One minion's key, or all. After a failure, the next tick compares all."""
        with self._lock:
            left, self._ticks_left = self._ticks_left, 0
            keys = self._gateway.call("key_export", id=minion_id)
            self._store.run(table.save_keys, keys, minion_id)
            if minion_id is None:
                self._lease.change(keys_of=self._lease.server)
            self._ticks_left = COMPARE_EVERY if minion_id is None else left
