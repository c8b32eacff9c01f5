"""SpaceWatch: keeps the figures of a cluster's space, so that every reader gets the same verdict."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

import gevent
import msgspec

from calamari_api.resources.df import DfRow
from calamari_api.space_left import SpaceLeft
from calamari_api.verdict import Verdict

from ..base.clock import from_epoch, iso
from ..errors import CalamariError
from ..metrics import growth
from . import space
from .space_left import ALL_CLASSES, Figures, Share, judge
from .sync_objects import SyncType
from .view import ClusterView

log = logging.getLogger(__name__)

RESOURCES = ("df", "fleet")
WAIT = 2.0
"""Seconds that a reader of `df` waits for the manager. The monitors answer `df` without it."""
DUTY = 10
"""The OSDs of a big cluster are read again after this many times as long as that took."""
LEAST_AGE, TREND_AGE, LONGEST_AGE = 3.0, 60.0, 3600.0
"""Seconds: for which the OSDs' usage is kept; for which the metrics are; after which both are read
although nothing has changed."""
NOTICED, OUTDATED = 0.001, 0.02
"""Shares of the raw space. If the usage has changed by the first, it is read again. From the second
on, the former figures are stale."""
NOT_READ = "The usage of the OSDs has not been read yet"


class SpaceWatch:
    """It queries Ceph when somebody reads, or when the heartbeats show that something has changed."""

    def __init__(self) -> None:
        self.figures = Figures()
        self.whisper_path: Path | None = None
        self.pgmap: Callable[[], Mapping[str, Any]] = dict
        """That of the last heartbeat."""
        self._failure = NOT_READ
        self._read_at = self._trends_at = self._cost = self._wait_until = 0.0
        self._tried_at = time.time()
        self._is_wanted = False
        self._read_for: object = None
        self._used_then: int | None = None
        self._was_full: bool | None = None
        self._of_manager: gevent.Greenlet[..., None] | None = None
        self._quota_bytes: dict[int, int] = {}
        self._judged: tuple[Figures, object, SpaceLeft] | None = None

    def read(self, view: ClusterView) -> DfRow:
        """Query `df` and the usage of the OSDs. Raises as `space.read_df`."""
        self._tried_at = time.time()
        row = space.read_df(view, detail="detail")
        held = view.sync_objects.peek(SyncType.OSD_MAP)
        if held:
            # Ceph keeps them as 32-bit floats
            row.nearfull_ratio = round(view.osd_map.nearfull_ratio, 4)
            row.full_ratio = round(view.osd_map.full_ratio, 4)
            self._ask_manager(view)
        for pool in row.pools:
            known = view.osd_map.pool_by_id.get(pool.id) if held else None
            space.apply_quota(pool, known, self._quota_bytes.get(pool.id))
        self.figures = replace(self.figures, df=row)
        return row

    def last_known(self, view: ClusterView, *, is_stale: bool = False) -> SpaceLeft:
        """Return the judgement without waiting. `is_stale`: the monitors have not answered `df`."""
        if not view.sync_objects.peek(SyncType.OSD_MAP):
            return SpaceLeft(verdict=Verdict.unknown("There is no OSD map yet"))
        lost = view.why_stale(SyncType.OSD_MAP) or "The monitors do not answer" * is_stale
        has_moved = self._change() > OUTDATED or self._has_crossed(view)
        doubt = _doubt_of_manager(view) or self._failure or "The usage has changed" * has_moved
        key = view.version(SyncType.OSD_MAP), doubt, self._read_at
        if self._judged is None or self._judged[0] is not self.figures or self._judged[1] != key:
            left = judge(view.osd_map, self.figures, doubt)
            left.measured_at = iso(from_epoch(self._read_at)) if self._read_at else None
            self._judged = self.figures, key, left
        left = self._judged[2]
        if lost:
            return msgspec.structs.replace(left, verdict=left.verdict.outdated(lost), stale=True)
        return left

    def refresh_if_due(self, view: ClusterView, pause: float, *, for_reader: bool = False) -> None:
        """Read in the background if something has changed, at most once in `pause` seconds."""
        is_first = for_reader and not self._is_wanted and not self._read_at
        if view.sync_objects.peek(SyncType.OSD_MAP) and self._has_crossed(view):
            pause = LEAST_AGE
        if not is_first and time.time() - self._tried_at < max(pause, DUTY * self._cost):
            return
        if view.why_stale(SyncType.OSD_MAP) or not view.sync_objects.peek(SyncType.OSD_MAP):
            return
        is_same = self._read_for == _limits_of(view) and self._change() < NOTICED
        if self._failure or not is_same or time.time() - self._read_at > LONGEST_AGE:
            self._tried_at, self._is_wanted = time.time(), True
            gevent.spawn(self._refresh, view)

    def take_shares(self, view: ClusterView, shares: Mapping[int, Share]) -> None:
        if shares != self.figures.shares:
            self.figures = replace(self.figures, shares=shares)
            view.announce(RESOURCES)

    def take_quota_days(self, days: Mapping[int, float]) -> None:
        if days != self.figures.quota_days:
            self.figures = replace(self.figures, quota_days=days)

    def _refresh(self, view: ClusterView) -> None:
        before = self.last_known(view).verdict
        try:
            self.read(view)
        except CalamariError as error:
            log.info("Reading the space of %s: %s", view.name, error)
            self._failure = error.detail
        if self.last_known(view).verdict != before:
            view.announce(RESOURCES)

    def _has_crossed(self, view: ClusterView) -> bool:
        """Return whether a pool has become full since the figures were read, or has ceased to be."""
        return self._was_full is not None and self._was_full != _is_full(view)

    def _change(self) -> float:
        """Return the share of the raw space by which the usage has changed since it was read."""
        used, total = (self.pgmap().get(name) for name in ("bytes_used", "bytes_total"))
        if used is None or self._used_then is None or not total:
            return 0.0
        return float(abs(used - self._used_then) / total)

    def _ask_manager(self, view: ClusterView) -> None:
        is_recent = time.time() - self._read_at < max(LEAST_AGE, DUTY * self._cost)
        is_current = is_recent and self._read_for == _limits_of(view) and self._change() < OUTDATED
        if is_current or _doubt_of_manager(view):
            return
        if not self._of_manager:
            self._of_manager = gevent.spawn(self._read_osds, view)
            self._wait_until = time.monotonic() + WAIT
        # A manager that hangs delays only the first readers
        self._of_manager.join(max(0.0, self._wait_until - time.monotonic()))

    def _read_osds(self, view: ClusterView) -> None:
        began, read_for, is_full = time.time(), _limits_of(view), _is_full(view)
        try:
            osds, self._quota_bytes = space.read_osds(view), space.read_quota_bytes(view)
        except CalamariError as error:
            self._failure, self._quota_bytes = error.detail, {}
            return
        cost, trends = time.time() - began, self.figures.trends
        if self.whisper_path and began - self._trends_at > TREND_AGE:
            classes = {node.device_class for node in view.osd_map.osd_node_by_id.values()}
            arguments = self.whisper_path, view.fsid, classes
            trends, self._trends_at = gevent.get_hub().threadpool.apply(_trends, arguments), began
        was_unknown = bool(self._failure) or self._change() > OUTDATED or self._has_crossed(view)
        self._was_full = is_full
        self.figures = replace(self.figures, osds=osds, trends=trends)
        self._failure, self._read_at, self._cost, self._read_for = "", began, cost, read_for
        self._used_then = self.pgmap().get("bytes_used")
        if was_unknown and time.monotonic() > self._wait_until:  # the readers have left without it
            view.announce(RESOURCES)


def _trends(root: Path, fsid: str, classes: set[str]) -> dict[str, growth.Trend]:
    names = {ALL_CLASSES, *classes} if len(classes) > 1 else {ALL_CLASSES}
    return {name: trend for name in names if (trend := growth.trend(root, fsid, name))}


def _limits_of(view: ClusterView) -> object:
    """Return what calls for new figures when it changes. A snapshot does not change it."""
    osd_map = view.osd_map
    quotas = [(pool.quota_max_bytes, pool.quota_max_objects, pool.flags) for pool in osd_map.pools]
    return osd_map.placement_hash, quotas


def _is_full(view: ClusterView) -> bool:
    return any("full" in pool.flags for pool in view.osd_map.pools)


def _doubt_of_manager(view: ClusterView) -> str:
    contact = view.manager_contact
    return contact.doubt.sentence if contact.doubt and contact.lacks_reports else ""
