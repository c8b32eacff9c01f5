"""Retention: deletes what has expired from cthulhu's tables."""

from __future__ import annotations

import logging
import time

import gevent

from ..base.hooks import Hooks
from ..config import Config
from . import events, health, requests
from .store import Store

log = logging.getLogger(__name__)

FIRST_PAUSE_SECONDS = 60.0
"""Short, so that a server which is restarted often prunes too."""
PAUSE_SECONDS = 3600.0


class Retention:
    """Prunes the tables of the core. Features add theirs to `Hooks.on_prune`."""

    def __init__(self, config: Config, store: Store, hooks: Hooks) -> None:
        self._config = config
        self._store = store
        self._hooks = hooks

    def prune_forever(self) -> None:
        gevent.sleep(FIRST_PAUSE_SECONDS)
        while True:
            self.prune()
            gevent.sleep(PAUSE_SECONDS)

    def prune(self) -> None:
        """Prune all tables. A failure is logged, and the next pass does what it has left."""
        began = time.monotonic()
        for step in (self._prune_core, *self._hooks.on_prune):
            try:
                step()
            except Exception:  # one table must not keep the others from being pruned
                log.exception("Pruning failed")
        log.info("Pruning took %.1f s", time.monotonic() - began)

    def _prune_core(self) -> None:
        self._store.run_batches(requests.forget_before, self._config.request_retention_days)
        for forget in (health.forget_before, health.forget_removed_before):
            self._store.run_batches(forget, self._config.health_retention_days)
        self._store.run_batches(events.forget_before, self._config.event_retention_days)
        self._store.run_batches(events.count_new)
