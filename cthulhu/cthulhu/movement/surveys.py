"""Surveys: each cluster's capacity and failure domains, kept current for pages and alerts."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import NamedTuple

import gevent
import msgspec
from gevent.lock import Semaphore

from calamari_api.resources.capacity import CapacityRow

from ..base.clock import from_epoch, iso, now
from ..base.hooks import Hooks
from ..cluster.command_output import noting_unusable
from ..cluster.monitor import ClusterMonitor
from ..cluster.single_flight import SingleFlight
from ..cluster.space_left import Share
from ..cluster.space_watch import SpaceWatch
from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..config import Config
from ..errors import CalamariError
from ..metrics import growth
from ..metrics.readings import StoreUnavailable
from . import calculator
from .messages import Survey, Surveyed

log = logging.getLogger(__name__)

RESOURCES = ("capacity", "failure_domain")
FOR_READERS, FOR_ALERTS, AFTER_CHANGE = 60.0, 3600.0, 300.0
"""Seconds after which a survey is made again: if somebody reads it, if nobody does, and if nobody
does but the OSD map has changed."""
WHILE_OUTDATED = 15.0
"""Seconds until the next survey, if the last one has failed or a reader has found it outdated."""
DUTY = 10
"""Readers of a big cluster get a survey until it is this many times as old as it took."""
NEW_DATA = 0.1
"""The share by which the stored data must change for a reader to get a new survey."""
MAP_HAS_CHANGED = "The OSD map has changed since the analysis"


class Forecast(NamedTuple):
    """When a cluster will be too full to lose a failure domain."""

    days: float | None
    """None: there is room, and no end of it is in sight."""
    when: datetime | None
    """The time of the survey. None: nothing is known."""
    reason: str
    """What would then happen, or why nothing is known."""
    gap: str = ""
    """Why only the present is known."""


@dataclass
class Latest:
    found: Surveyed | None = None
    days_until_unsafe: float | None = None
    """None: never, or not known."""
    no_forecast: str = ""
    """Why it is not known."""
    had_forecast: bool = False
    """The last survey with a result for the future has named a day that was still to come."""
    failure: str = ""
    """Why the last attempt has not replaced `found`."""
    when: float = 0.0
    """Epoch seconds."""
    cost: float = 0.0
    epoch: object = None
    """Another one calls for a new survey, because upmaps may have changed how full the OSDs are."""
    placement: int | None = None
    """The OSD map's `placement_hash`. The verdicts stand as long as that is the same."""
    stored: int | None = None
    """The bytes of data in `ceph status` at that time."""
    tried: float = field(default_factory=time.time)
    wanted_at: float = 0.0
    """When `last_known` has last asked for one."""
    is_awaited: bool = False
    """A reader has got unknown verdicts. An open page reads again only when the next is announced."""
    flight: SingleFlight = field(default_factory=SingleFlight)


class Surveys:
    def __init__(
        self,
        config: Config,
        clusters: Callable[[], list[ClusterMonitor]],
        ledger_of: Callable[[str], bytes],
    ) -> None:
        self._config, self._clusters, self._ledger_of = config, clusters, ledger_of
        self._turn = Semaphore(2)

    def register(self, hooks: Hooks) -> None:
        hooks.on_tick.append(self._tick)

    def current(self, view: ClusterView) -> tuple[Surveyed, bool]:
        """Return the cluster's survey and whether it is stale, after making a new one if that is due.

        A stale survey has unknown verdicts. Raises as `calculator.calculate` if there is none."""
        latest = view.state(Latest)
        if latest.found is not None and (why := _doubt(view)):
            return _outdated(latest.found, why), True

        def is_current() -> bool:
            age, is_same = time.time() - latest.when, latest.epoch == view.version(SyncType.OSD_MAP)
            patience = DUTY * latest.cost * (latest.cost > 5)
            if latest.found is None or latest.failure:
                return False
            return age < max(patience, FOR_READERS * is_same)

        is_fresh = latest.flight.settle(
            is_current, lambda: self._make(view), has_older=latest.found is not None
        )
        assert latest.found is not None
        if why := latest.failure or ("" if is_fresh else "A new analysis is running"):
            return _outdated(latest.found, why), True
        latest.is_awaited = latest.placement != _placement(view)
        if latest.is_awaited:
            return _outdated(latest.found, MAP_HAS_CHANGED), True
        return latest.found, False

    def last_known(self, view: ClusterView) -> CapacityRow | str:
        """Return the capacity without waiting, or why it is not known. One that is missing or
        outdated is made meanwhile."""
        latest, doubt = view.state(Latest), _doubt(view)
        pause = max(FOR_READERS, DUTY * latest.cost)
        has_moved = latest.placement != _placement(view)
        is_wanted = has_moved or _has_other_shares(view, latest)
        if is_wanted and not doubt and time.time() - latest.wanted_at > pause:
            latest.wanted_at = time.time()
            gevent.spawn(self._in_background, view)
        elif has_moved and latest.found is not None:
            latest.is_awaited = True
        if latest.found is None:
            return doubt or latest.failure or "The capacity has not been analysed yet"
        why = doubt or latest.failure or (MAP_HAS_CHANGED if has_moved else "")
        return _outdated_capacity(latest.found.capacity, why) if why else latest.found.capacity

    def days_until_unsafe(self, view: ClusterView) -> Forecast:
        if (latest := view.state(Latest)).found is None:
            return Forecast(None, None, latest.failure or "The capacity has not been analysed yet")
        # Room at present does not disprove an earlier forecast
        lost_forecast = latest.no_forecast if latest.had_forecast else ""
        if why := _doubt(view) or latest.failure or latest.found.doubt or lost_forecast:
            return Forecast(None, None, why)
        domain = latest.found.capacity.safe_limited_by
        why = f"after losing {domain}, an OSD would then pass backfillfull_ratio"
        return Forecast(latest.days_until_unsafe, from_epoch(latest.when), why, latest.no_forecast)

    def _tick(self) -> None:
        for cluster in self._clusters():
            view, latest = cluster.view, cluster.view.state(Latest)
            view.state(SpaceWatch).refresh_if_due(view, AFTER_CHANGE)
            is_same = latest.found is not None and latest.epoch == view.version(SyncType.OSD_MAP)
            wait = FOR_ALERTS if is_same else AFTER_CHANGE
            if latest.days_until_unsafe == 0:  # its alert should end soon after room is made
                wait = AFTER_CHANGE if latest.placement == _placement(view) else FOR_READERS
            if latest.failure or latest.is_awaited:
                wait = WHILE_OUTDATED
            wait = max(wait, DUTY * latest.cost)
            if time.time() - latest.tried > wait and not cluster.stale:
                latest.tried = time.time()
                gevent.spawn(self._in_background, view)

    def _in_background(self, view: ClusterView) -> None:
        try:
            self.current(view)
            view.state(Latest).is_awaited = False  # only a reader asks for yet another
        except CalamariError as error:
            log.info("Surveying %s: %s", view.name, error)

    def _make(self, view: ClusterView) -> None:
        latest = view.state(Latest)
        with self._turn:
            began, epoch = time.time(), view.version(SyncType.OSD_MAP)
            placement = _placement(view)
            try:
                with noting_unusable(view, Survey):
                    ledger = self._ledger_of(view.fsid)
                    found = calculator.calculate(view, Survey(), ledger, Surveyed)
            except CalamariError as error:
                latest.failure = error.detail
                view.state(SpaceWatch).take_shares(view, {})
                raise
        shares = {osd: Share(*share) for osd, share in found.shares.items()}
        view.state(SpaceWatch).take_shares(view, shares)
        capacity = found.capacity
        line = gevent.get_hub().threadpool.apply(self._growth, (view.fsid,))
        days = None
        if capacity.safe_bytes and capacity.stored_bytes >= capacity.safe_bytes:
            days = 0.0
        elif capacity.safe_bytes and line:
            days = growth.days_until(
                line.at_end * capacity.safe_bytes / capacity.stored_bytes, line
            )
        capacity.safe_reached_at = None if days is None else iso(now() + timedelta(days=days))
        was_known = latest.found is not None
        latest.found, latest.days_until_unsafe, latest.failure = found, days, ""
        lacks_history = capacity.safe_bytes and days is None and line is None
        latest.no_forecast = "There is too little history of the usage" if lacks_history else ""
        if not lacks_history:
            latest.had_forecast = bool(days)
        latest.when, latest.tried, latest.cost, latest.epoch = (
            began,
            began,
            time.time() - began,
            epoch,
        )
        latest.placement, latest.stored = (
            placement,
            view.state(SpaceWatch).pgmap().get("data_bytes"),
        )
        view.announce(RESOURCES if was_known else ["fleet"])

    def _growth(self, fsid: str) -> growth.Line | None:
        try:
            points = growth.usage_history(self._config.whisper_path, fsid)
        except StoreUnavailable:
            return None
        line = growth.fitted(points) if growth.reach(points) >= growth.MIN_HISTORY else None
        return line if line and line.at_end > 0 else None


def _placement(view: ClusterView) -> int | None:
    return view.osd_map.placement_hash if view.sync_objects.peek(SyncType.OSD_MAP) else None


def _has_other_shares(view: ClusterView, latest: Latest) -> bool:
    """Return whether the OSDs' shares in the growth may be outdated: data moves, or much is new."""
    watch = view.state(SpaceWatch)
    stored, before = watch.pgmap().get("data_bytes"), latest.stored
    if stored is not None and before is not None and abs(stored - before) > NEW_DATA * before:
        return True
    return any(share.used_after_moves is not None for share in watch.figures.shares.values())


def _doubt(view: ClusterView) -> str:
    return view.why_stale(SyncType.OSD_MAP) or calculator.doubt_of(view)


def _outdated_capacity(capacity: CapacityRow, why: str) -> CapacityRow:
    verdict = capacity.host_verdict.outdated(why)
    return msgspec.structs.replace(
        capacity, host_verdict=verdict, survives_host=None, heals_host=None
    )


def _outdated(found: Surveyed, why: str) -> Surveyed:
    """The figures are the last known ones. Nothing in it says that all is well."""
    capacity = _outdated_capacity(found.capacity, why)
    domains = [
        msgspec.structs.replace(row, verdict=row.verdict.outdated(why)) for row in found.domains
    ]
    return msgspec.structs.replace(found, capacity=capacity, domains=domains)
