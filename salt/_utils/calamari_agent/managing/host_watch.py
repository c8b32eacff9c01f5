"""Tells the server what a managed host is and runs: `ceph/host`, within 2 s of a change."""

from __future__ import annotations

import logging
import os
import threading
import time
from collections.abc import Callable
from typing import Any

from ..daemons import Found
from ..settings import Settings
from . import inventory, report
from .host import Host

log = logging.getLogger(__name__)

PERIOD = 60.0
FIRST_PAUSE, LAST_PAUSE = 1.0, 10.0
"""Seconds between two looks: short after a change, since a daemon that starts is soon ready."""
DISKS = 2.0


class HostWatch:
    """Looks after this host's daemons and disks. `look` is called every half second, and costs next to
    nothing as long as nothing changes; the disks are read in a thread of its own."""

    def __init__(self, settings: Settings, send: Callable[[str, dict[str, Any]], None]) -> None:
        self._host = Host.of(settings)
        self._send = send
        self._inventory: threading.Thread | None = None
        self._marks: Any = None
        self._looked = self._said = self._saw_disks = self._tired_until = -PERIOD
        self._told = ""
        self._pause = FIRST_PAUSE

    def look(self, found: Found, changed: bool) -> None:
        """Report if there is something to tell. `changed`: daemons have come or gone. Never raises."""
        now = time.monotonic()
        if now < self._tired_until:
            return
        try:
            if now - self._saw_disks >= DISKS:
                self._saw_disks = now
                self._renew_inventory()
            marks = self._see_marks()
            if changed or marks != self._marks or now - self._looked >= self._pause:
                self._marks, self._looked = marks, now
                self._host.units.look_after()
                self._tell(report.of(self._host, found), now)
        except Exception:  # the clusters of this host are watched by the same engine
            log.exception("This host cannot be reported; it is tried again in %g s", LAST_PAUSE)
            self._tired_until = now + LAST_PAUSE

    def _tell(self, current: dict[str, Any], now: float) -> None:
        is_news = current["digest"] != self._told
        self._pause = FIRST_PAUSE if is_news else min(self._pause * 2, LAST_PAUSE)
        if is_news or now - self._said >= PERIOD:
            self._told, self._said = current["digest"], now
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

    def _see_marks(self) -> list[int]:
        """When files were changed that tell of daemons, disks, clusters and reports."""
        places, settings = self._host.places, self._host.settings
        paths = [places.etc, places.home / "units", places.home / "states"]
        paths += [inventory.place(settings), *places.home.glob("daemons/*")]
        return [os.stat(path).st_mtime_ns for path in paths if path.exists()]
