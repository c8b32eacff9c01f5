"""Checkup: the facts and findings of one cluster."""

from __future__ import annotations

import logging
import time
from collections.abc import Hashable, Sequence
from dataclasses import dataclass
from datetime import datetime
from math import inf
from typing import Any

from ..base.clock import now
from ..base.timers import scaled
from ..base.yielding import Yielder
from ..cluster.command_output import noting_unusable
from ..cluster.maps import MdsMap, MonMap
from ..cluster.osd_map import OsdMap
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..errors import CalamariError, MissingCap, NotReady
from ..monitoring.health.scrub_advice import KnownMismatches
from .check import Check, Outcome, Unknown
from .facts import NO_WORK, IntendedFlags, Managers, Options, Today, WorkUnderWay
from .scrub_intervals import mismatches
from .sources import SOURCES, Source

log = logging.getLogger(__name__)

SOONEST, SOONEST_WATCHED = 25.0, 4.0
"""Seconds between two readings of one source, however often its sign changes. It is less than the
time between two runs, so that a change never waits for a second one."""
FOR_READERS = scaled(50.0)
RETRY = 120.0
NO_MANAGER = "No manager answers"
UNREAD = Unknown("It has not been read yet")
CHANGED_WHILE_READ = object()
"""A reading gets this in place of its source's `sign`, so that `due` has the source read again."""
MAPS = {OsdMap: SyncType.OSD_MAP, MonMap: SyncType.MON_MAP, MdsMap: SyncType.MDS_MAP}


@dataclass
class _Reading:
    value: Any = UNREAD
    when: datetime | None = None
    tried: float = -inf
    sign: Hashable = None
    failed: bool = False
    error: str | None = None
    """Why the last attempt has given no value."""


class Checkup:
    """A fact that cannot be read again keeps its last value, with the time of that. A missing cap
    makes it unknown instead, because that value would stay for ever."""

    def __init__(self) -> None:
        self.outcomes: dict[Check, Outcome] = {}
        self._given: dict[Check, list[Any]] = {}
        self._readings = {it.kind: _Reading() for it in SOURCES}

    def last_value(self, kind: type) -> object:
        return self._readings[kind].value

    def read_at(self, check: Check) -> datetime | None:
        """The time of the oldest fact that it has queried."""
        readings = (self._readings.get(kind) for kind in check.needs)
        return min((it.when for it in readings if it and it.when), default=None)

    def why_outdated(self, view: ClusterView, check: Check) -> str | None:
        """Why a fact of this check cannot be read again, so that it has only its last value."""
        if why := view.unusable_replies.why(*(MAPS[it] for it in check.needs if it in MAPS)):
            return why
        for source in (each for each in SOURCES if each.kind in check.needs):
            if source.needs_manager and view.manager_contact.lost:
                return NO_MANAGER
            if (reading := self._readings[source.kind]).when and reading.error:
                return reading.error
        return None

    def due(self, view: ClusterView, is_watched: bool) -> list[Source]:
        def is_due(source: Source) -> bool:
            reading = self._readings[source.kind]
            age = time.monotonic() - reading.tried
            most = min(source.at_rest, RETRY if reading.failed else inf)
            most = min(most, FOR_READERS if is_watched and source.for_readers else inf)
            soonest = SOONEST_WATCHED if is_watched else SOONEST
            return age > most or (age > soonest and source.sign(view) != reading.sign)

        if not view.sync_objects.peek(SyncType.OSD_MAP):
            return []
        return [it for it in SOURCES if is_due(it)]

    def read(self, view: ClusterView, source: Source) -> None:
        reading = self._readings[source.kind]
        reading.tried, reading.sign, began = time.monotonic(), source.sign(view), now()
        try:
            if source.needs_manager and view.manager_contact.lost:
                raise NotReady(NO_MANAGER)
            with noting_unusable(view, source.kind):
                reading.value, reading.when, reading.failed = source.read(view), began, False
            reading.error = None
        except CalamariError as error:
            log.info("Checking %s: %s", view.name, error)
            # Asking again soon does not help against a missing cap
            reading.failed, reading.error = error.status == 503, error.detail
            if isinstance(error, MissingCap) or isinstance(reading.value, Unknown):
                reading.value = Unknown(error.detail)
        if isinstance(reading.value, Unknown):
            reading.when = None
        if source.sign(view) != reading.sign:
            # The sign could return to its earlier value before `due` compares it
            reading.sign = CHANGED_WHILE_READ

    def facts(self, view: ClusterView) -> dict[type, Any]:
        """Return the maps, and the last reading of each source. It never blocks."""
        facts = {kind: it.value for kind, it in self._readings.items()}
        for kind, name in MAPS.items():
            held = view.sync_objects.peek(name)
            why = view.unusable_replies.why(name) or f"The {name} has not been received yet"
            facts[kind] = held.data if held else Unknown(why)
        standbys = view.manager_contact.standbys
        facts[Managers] = (
            Unknown("The monitors have not reported the managers yet")
            if standbys is None
            else Managers(standbys)
        )
        return facts | {Today: Today(now().date())}

    def run(
        self,
        view: ClusterView,
        checks: Sequence[Check],
        intended: IntendedFlags,
        work: WorkUnderWay = NO_WORK,
    ) -> bool:
        """Runs the checks whose facts have changed. Returns whether any outcome has."""
        facts = self.facts(view) | {IntendedFlags: intended, WorkUnderWay: work}
        options = facts[Options]
        view.state(KnownMismatches).by_check = (
            mismatches(options) if isinstance(options, Options) else {}
        )
        has_changed, pause = False, Yielder()
        for check in checks:
            given, before = [facts.get(kind) for kind in check.needs], self._given.get(check)
            if before is None or not all(map(_is_same, given, before)):
                outcome = check.run(facts)
                has_changed |= outcome != self.outcomes.get(check)
                self.outcomes[check], self._given[check] = outcome, given
                pause()
        return has_changed


def _is_same(one: object, other: object) -> bool:
    """Comparing two big maps would cost more than the check."""
    return one is other or (not isinstance(one, OsdMap) and one == other)
