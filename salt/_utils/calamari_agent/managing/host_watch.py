"""Send a managed host's report to the server as `ceph/host`, within 2 s of a change."""

from __future__ import annotations

import logging
import os
import threading
import time
from collections.abc import Callable
from typing import Any

from ..backoff import next_delay
from ..daemons import Found
from ..settings import Settings
from . import inventory, report
from .host import Host

log = logging.getLogger(__name__)

PERIOD = 60.0
FIRST_PAUSE, LAST_PAUSE = 1.0, 10.0
"""Seconds between two polls: short after a change, since a starting daemon is soon ready."""
DISKS = 2.0


class HostWatch:
    """Watches this host's daemons and disks. `poll` is called every half second and is cheap while
    nothing changes; disks are scanned in a separate thread."""

    def __init__(self, settings: Settings, send: Callable[[str, dict[str, Any]], None]) -> None:
        self._host = Host.of(settings)
        self._send = send
        self._inventory: threading.Thread | None = None
        self._marks: Any = None
        self._polled_at = self._sent_at = self._disks_checked_at = self._backoff_until = -PERIOD
        self._sent_digest = ""
        self._pause = FIRST_PAUSE

    def poll(self, found: Found, changed: bool) -> None:
        """Send a report if one is due. `changed`: daemons were added or removed. Never raises."""
        now = time.monotonic()
        if now < self._backoff_until:
            return
        try:
            if now - self._disks_checked_at >= DISKS:
                self._disks_checked_at = now
                self._renew_inventory()
            marks = self._mtimes()
            if changed or marks != self._marks or now - self._polled_at >= self._pause:
                self._marks, self._polled_at = marks, now
                self._host.units.ensure_started()
                self._report(report.of(self._host, found), now)
        except Exception:  # the same engine also watches this host's clusters
            log.exception("The host report failed; retrying in %g s", LAST_PAUSE)
            self._backoff_until = now + LAST_PAUSE

    def _report(self, current: dict[str, Any], now: float) -> None:
        is_new = current["digest"] != self._sent_digest
        self._pause = FIRST_PAUSE if is_new else next_delay(self._pause, LAST_PAUSE)
        if is_new or now - self._sent_at >= PERIOD:
            self._sent_digest, self._sent_at = current["digest"], now
            self._send("ceph/host", current)

    def _renew_inventory(self) -> None:
        if self._inventory is not None and self._inventory.is_alive():
            return
        settings = self._host.settings
        if inventory.is_outdated(settings) and not inventory.is_changing(settings):
            self._inventory = threading.Thread(
                target=inventory.refresh, args=[settings], name="inventory", daemon=True
            )
            self._inventory.start()

    def _mtimes(self) -> list[int]:
        """Modification times of the files that describe daemons, disks and clusters."""
        places, settings = self._host.places, self._host.settings
        paths = [places.etc, places.home / "units", places.home / "states"]
        paths += [inventory.place(settings), *places.home.glob("daemons/*")]
        return [os.stat(path).st_mtime_ns for path in paths if path.exists()]
