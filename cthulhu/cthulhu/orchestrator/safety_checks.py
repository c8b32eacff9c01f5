"""Queries a cluster for the admission check and `safe-to-destroy`. A pass never waits for that."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace

import gevent
from gevent.event import Event

from calamari_api.resources.osd import SafeToDestroyRow
from calamari_api.verdict import Verdict

from ..availability import live_state
from ..availability.live_state import PENDING, LiveState
from ..cluster.view import ClusterView
from ..errors import CalamariError
from ..rados.osds.safety import safe_to_destroy
from .disruptions import READING_VALID_SECONDS
from .snapshot import ClusterSnapshot

CHECK_INTERVAL = 3.0
"""Seconds between two rounds of queries."""
QUICK_INTERVAL, QUICK_FOR = 0.3, 30.0
"""The interval for QUICK_FOR seconds after a disruption, when a rolling restart is waiting."""


@dataclass(frozen=True)
class Reading:
    """The outcome of one query for the live state."""

    live: LiveState | None = None
    error: str = ""
    at: float = field(default_factory=time.monotonic)

    def into(self, snapshot: ClusterSnapshot) -> ClusterSnapshot:
        is_old = time.monotonic() - self.at > READING_VALID_SECONDS
        error = self.error or (PENDING if is_old else "")
        return replace(snapshot, live=self.live, live_error=error)


class SafetyChecks:
    """For one cluster. Calls `wake` when results arrive, and when the next round is due."""

    def __init__(self, view: Callable[[], ClusterView], wake: Callable[[], None]) -> None:
        self.safe: dict[int, SafeToDestroyRow] = {}
        self.reading = Reading()
        self._view = view
        self._wake = wake
        self._asking = False
        self._stopping: set[str] = set()
        self._changed = Event()
        self._interrupted = time.monotonic()

    def on_interruption(self) -> None:
        """A daemon was stopped or started, which invalidates earlier results."""
        self.reading = Reading()
        self._interrupted = time.monotonic()
        self._changed.set()

    def read(self, names: Iterable[str]) -> Reading:
        """The live state for these daemons. Waits for the cluster."""
        try:
            return Reading(live_state.read(self._view(), names))
        except CalamariError as error:
            return Reading(error=error.detail)

    def ask(self, draining: Iterable[int], stopping: Iterable[str]) -> None:
        """In the background: whether these OSDs are safe to destroy, and `reading` for these."""
        osds, names = list(draining), set(stopping)
        if not names <= self._stopping:
            self._changed.set()
        if (osds or names) and not self._asking:
            self._asking, self._stopping = True, names
            self._changed.clear()
            gevent.spawn(self._ask, osds, names)

    def _ask(self, osds: list[int], names: set[str]) -> None:
        try:
            for osd_id in osds:
                try:
                    self.safe[osd_id] = safe_to_destroy(self._view(), [osd_id])
                except CalamariError as error:
                    why = f"It is not known if osd.{osd_id} is safe to destroy: {error.detail}"
                    self.safe[osd_id] = SafeToDestroyRow([osd_id], False, why, Verdict.unknown(why))
            began = time.monotonic()
            if names:
                reading = self.read(names)
                if self._interrupted <= began:
                    self.reading = reading
            self._wake()
            is_quick = names and began - self._interrupted < QUICK_FOR
            # On a big cluster a query takes seconds of the manager's time
            cost = time.monotonic() - began
            self._changed.wait(max(cost / 2, QUICK_INTERVAL if is_quick else CHECK_INTERVAL))
        finally:
            self._asking = False
            self._wake()
