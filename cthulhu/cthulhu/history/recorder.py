"""Recorder: stores each change of one kind of state of one cluster."""

from __future__ import annotations

import logging
from datetime import datetime

import gevent
from django.db import Error as DatabaseError

from ..cluster.osd_map import OsdMap
from ..persistence import history as table
from ..persistence.store import Store
from . import states
from .states import State

log = logging.getLogger(__name__)

MOST_DELTAS = 500
"""After a whole state. To open a past state, all of them may have to be applied."""


class Recorder:
    """Its first record is whole, and so is the one after a write that has failed."""

    def __init__(self, store: Store, fsid: str, kind: str) -> None:
        self._store, self._fsid, self._kind = store, fsid, kind
        self._last: State | None = None
        self._deltas = self._delta_bytes = self._whole_bytes = 0

    def record(self, state: State, when: datetime) -> None:
        """Waits for the database. Only one greenlet may call it at a time."""
        change = state if self._last is None else states.delta(self._last, state)
        if not change:
            return
        # Deltas of a big CRUSH bucket are large, and would take long to apply
        is_due = self._deltas >= MOST_DELTAS or self._delta_bytes > 4 * self._whole_bytes + 100_000
        is_whole = self._last is None or is_due
        data = gevent.get_hub().threadpool.apply(states.packed, (state if is_whole else change,))
        self._last = None
        try:
            self._store.run(table.add, self._fsid, self._kind, when, is_whole, data)
        except DatabaseError as error:
            log.error("A change of the %s of %s is not stored: %s", self._kind, self._fsid, error)
            return
        self._last = state
        if is_whole:
            self._deltas, self._delta_bytes, self._whole_bytes = 0, 0, len(data)
        else:
            self._deltas, self._delta_bytes = self._deltas + 1, self._delta_bytes + len(data)


class MapRecorder(Recorder):
    def __init__(self, store: Store, fsid: str) -> None:
        super().__init__(store, fsid, states.OSD_MAP)
        self._former: tuple[OsdMap, State] | None = None

    def record_map(self, osd_map: OsdMap, when: datetime) -> None:
        self._former = osd_map, states.of_osd_map(osd_map, self._former)
        self.record(self._former[1], when)
