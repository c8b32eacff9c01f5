"""Runs `ok-to-stop` and `safe-to-destroy` in the background, so that a pass never waits."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterable

import gevent

from ..cluster.view import ClusterView
from ..errors import CalamariError
from ..osds.safety import SafeToDestroyRow, ok_to_stop, safe_to_destroy

log = logging.getLogger(__name__)

CHECK_INTERVAL = 3.0
"""Seconds between two rounds of checks, and for which "ok to stop" is valid."""
SETTLED_AFTER = 6.0
"""Seconds until the managers' PG statistics reflect an OSD's restart."""


class SafetyChecks:
    """For one cluster. Calls `wake` when results arrive, and when the next round is due."""

    def __init__(self, view: Callable[[], ClusterView], wake: Callable[[], None]) -> None:
        self.safe: dict[int, SafeToDestroyRow] = {}
        self._verdicts: dict[str, tuple[str, float]] = {}
        self._view = view
        self._wake = wake
        self._asking = False
        self._interrupted = time.monotonic()

    @property
    def not_ok_to_stop(self) -> dict[str, str]:
        recent = time.monotonic() - CHECK_INTERVAL
        return {name: why for name, (why, at) in self._verdicts.items() if why or at > recent}

    def on_interruption(self) -> None:
        """A daemon was stopped, which invalidates earlier results."""
        self._verdicts.clear()
        self._interrupted = time.monotonic()

    def ask(self, draining: Iterable[int], stopping: Iterable[str]) -> None:
        """Check whether these OSDs are safe to destroy, and these daemons ok to stop."""
        osds, names = list(draining), list(stopping)
        if (osds or names) and not self._asking:
            self._asking = True
            gevent.spawn(self._ask, osds, names)

    def _ask(self, osds: list[int], names: list[str]) -> None:
        try:
            for osd_id in osds:
                try:
                    self.safe[osd_id] = safe_to_destroy(self._view(), [osd_id])
                except CalamariError as error:
                    log.info("osd.%d: %s", osd_id, error)
            for name in names:
                since = self._interrupted
                if name.startswith("osd."):
                    gevent.sleep(max(0.0, since + SETTLED_AFTER - time.monotonic()))
                why = self._why_not(name)
                if since == self._interrupted:
                    self._verdicts[name] = why, time.monotonic()
            self._wake()
            gevent.sleep(CHECK_INTERVAL)
        finally:
            self._asking = False
            self._wake()

    def _why_not(self, name: str) -> str:
        kind, _, identifier = name.partition(".")
        try:
            if kind == "osd":
                verdict = ok_to_stop(self._view(), [int(identifier)])
                return "" if verdict.ok_to_stop else verdict.reason or "data would not be available"
            self._view().ask([(f"{kind} ok-to-stop", {"ids": [identifier]})])
        except CalamariError as error:
            return error.detail or "Ceph refuses"
        return ""
