"""Quotas: samples the usage of pools, subvolumes, buckets and S3 users, even if nobody reads it."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Sequence
from itertools import chain

import gevent
import msgspec

from calamari_api.resources.quota import KINDS
from calamari_api.resources.quota_sampling import QuotaSamplingRow

from ...base.hooks import Hooks, Listeners
from ...base.timers import scaled
from ...cluster.monitor import ClusterMonitor
from ...cluster.space_watch import SpaceWatch
from ...cluster.sync_objects import SyncType
from ...cluster.view import ClusterView
from ...errors import CalamariError, NotReady
from ...listing.rows import RowList
from ...monitoring.alerts.measures import QuotaMeasure, Sampled
from ...persistence import quotas as table
from ...persistence.store import Store
from .samples import Sample
from .sampling import LISTING_OF, is_absent
from .tracker import Tracker

log = logging.getLogger(__name__)

EVERY = scaled(300.0)
"""Seconds between two rounds."""
SOON = scaled(60.0)
"""Seconds between two rounds after our start, and while some objects have not been read."""
WHILE_READ = 10.0
"""Seconds between two rounds while somebody reads the quotas."""
WAIT = 2.0
"""Seconds that a reader waits for the first round, and for the first after a change."""
SAVE_EVERY = scaled(240.0)
RESOURCES = ("quota", "quota_sampling")

_decode = msgspec.json.Decoder(dict[str, Sample]).decode


class _Sampler:
    def __init__(self, tracker: Tracker) -> None:
        self.tracker = tracker
        self.round: gevent.Greenlet[..., None] | None = None
        self.began = time.monotonic()
        self.changes: object = None
        """`_changes` at the start of the last round."""
        self.saved: object = tracker.samples
        self.saved_at = -SAVE_EVERY


class Quotas:
    """Each kind of each cluster has rounds of its own, so that a slow one holds up no other."""

    def __init__(self, store: Store, clusters: Callable[[], list[ClusterMonitor]]) -> None:
        self._store = store
        self._clusters = clusters
        self._samplers: dict[tuple[str, str], _Sampler] = {}
        self._lists: dict[tuple[str, ...], tuple[list[object], RowList]] = {}
        self.after_pool_round = Listeners[[str]]()
        """The pools of this cluster have been sampled. It may block."""

    def register(self, hooks: Hooks) -> None:
        hooks.on_restore.append(self.restore)
        hooks.on_tick.append(self._tick)
        hooks.on_cluster_change.append(self._on_change)
        hooks.on_forget_cluster.append(self._forget)

    def restore(self) -> None:
        for (fsid, kind), raw in self._store.run(table.load).items():
            try:
                self._samplers[fsid, kind] = _Sampler(Tracker(kind, _decode(raw)))
            except msgspec.DecodeError as error:
                log.error("The history of the %s quotas of %s is lost: %s", kind, fsid, error)

    def statuses(self, view: ClusterView, kinds: Sequence[str]) -> list[QuotaSamplingRow]:
        """For a reader: starts the rounds that are due."""
        samplers, awaited = [self._of(view.fsid, kind) for kind in kinds], []
        for sampler in samplers:
            is_changed = sampler.changes != _changes(view, sampler)
            if self._start(view, sampler, 0 if is_changed else WHILE_READ) and is_changed:
                awaited.append(sampler.round)
        gevent.joinall([each for each in awaited if each], WAIT)
        return [sampler.tracker.status for sampler in samplers]

    def rows(self, fsid: str, kinds: Sequence[str]) -> RowList:
        """The same object until a row changes, so that its sort orders are kept."""
        parts = [self._of(fsid, kind).tracker.rows for kind in kinds]
        known = self._lists.get((fsid, *kinds))
        if known is None or any(a is not b for a, b in zip(known[0], parts, strict=True)):
            rows = RowList(chain.from_iterable(part.values() for part in parts))
            known = self._lists[(fsid, *kinds)] = [*parts], rows
        return known[1]

    def values(self, fsid: str, measure: QuotaMeasure) -> Sampled | None:
        return self._of(fsid, measure.scope).tracker.sampled(measure.name)

    def _of(self, fsid: str, kind: str) -> _Sampler:
        if (fsid, kind) not in self._samplers:
            self._samplers[fsid, kind] = _Sampler(Tracker(kind, {}))
        return self._samplers[fsid, kind]

    def _tick(self) -> None:
        for cluster in self._clusters():
            for kind in KINDS:
                sampler = self._of(cluster.fsid, kind)
                every = SOON if sampler.tracker.status.state == "measuring" else EVERY
                are_gone = sampler.tracker.samples and is_absent(kind, cluster.view)
                if kind == "pool" and sampler.changes != _changes(cluster.view, sampler):
                    every = WHILE_READ
                self._start(cluster.view, sampler, 0 if are_gone else every)

    def _on_change(self, fsid: str) -> None:
        """Sample a raised quota at once. Its alert would otherwise outlast the blocked I/O whose
        problem it is part of, and be sent as a new one."""
        sampler = self._samplers.get((fsid, "pool"))
        if sampler is None or not sampler.tracker.rows:
            return
        for cluster in self._clusters():
            if cluster.fsid == fsid and sampler.changes != _changes(cluster.view, sampler):
                self._start(cluster.view, sampler, 0)

    def _start(self, view: ClusterView, sampler: _Sampler, every: float) -> bool:
        if sampler.round or time.monotonic() - sampler.began < every:
            return False
        sampler.began, sampler.changes = time.monotonic(), _changes(view, sampler)
        sampler.round = gevent.spawn(self._round, view, sampler)
        return True

    def _round(self, view: ClusterView, sampler: _Sampler) -> None:
        tracker = sampler.tracker
        rows, message = tracker.rows, tracker.status.message
        try:
            tracker.take(LISTING_OF[tracker.kind](view))
        except CalamariError as error:
            tracker.fail(str(error))
            if tracker.kind == "pool" and isinstance(error, NotReady):
                sampler.changes = None  # Ceph was not asked, so the next tick may try again
        except Exception:  # the rows must still become stale
            log.exception("Sampling the %s quotas of %s failed", tracker.kind, view.name)
            tracker.fail("Internal error in cthulhu; see its log")
        if self._samplers.get((view.fsid, tracker.kind)) is not sampler:
            return
        if tracker.kind == "pool":
            view.state(SpaceWatch).take_quota_days(_days_by_pool(tracker))
        if tracker.rows is not rows or (
            tracker.status.objects and tracker.status.message != message
        ):
            view.announce(RESOURCES)
        is_due = time.monotonic() - sampler.saved_at >= SAVE_EVERY
        is_due = is_due or tracker.rows.keys() != rows.keys()
        if is_due and tracker.samples is not sampler.saved:
            sampler.saved, sampler.saved_at = tracker.samples, time.monotonic()
            self._store.later(_save, view.fsid, tracker.kind, tracker.samples)
        if tracker.kind == "pool":
            self.after_pool_round(view.fsid)

    def _forget(self, fsid: str) -> None:
        self._samplers = {key: it for key, it in self._samplers.items() if key[0] != fsid}
        self._lists = {key: it for key, it in self._lists.items() if key[0] != fsid}
        self._store.run(table.forget_cluster, fsid)


def _changes(view: ClusterView, sampler: _Sampler) -> object:
    """Return what calls for a new round. The OSD map also shows quotas that others have set."""
    if sampler.tracker.kind != "pool" or not view.sync_objects.peek(SyncType.OSD_MAP):
        return view.changes
    return [
        (pool.id, pool.name, pool.quota_max_bytes, pool.quota_max_objects, pool.flags)
        for pool in view.osd_map.pools
    ]


def _days_by_pool(tracker: Tracker) -> dict[int, float]:
    rows = tracker.rows.values()
    return {
        int(it.object): it.days_until_full for it in rows if it.days_until_full and not it.stale
    }


def _save(fsid: str, kind: str, samples: dict[str, Sample]) -> None:
    with_quota = {name: sample for name, sample in samples.items() if sample.has_quota}
    table.save(fsid, kind, msgspec.json.encode(with_quota))
