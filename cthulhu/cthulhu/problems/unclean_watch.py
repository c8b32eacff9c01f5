"""UncleanWatch: keeps each cluster's reasons up to date. It queries only while PGs are not clean."""

from __future__ import annotations

import logging
import time
from collections import Counter
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

import gevent
import msgspec

from calamari_api.unclean_pgs import ReasonKind

from ..base.hooks import Hooks
from ..base.timers import scaled
from ..base.yielding import Yielder, yielding
from ..cluster.clusters import Clusters
from ..cluster.command_output import read_reply
from ..cluster.monitor import ClusterMonitor
from ..cluster.osd_map import OsdMap, Pool
from ..cluster.sync_objects import SyncType
from ..errors import CalamariError
from ..unclean.facts import Facts, is_clean
from ..unclean.held import hold_reasons
from ..unclean.reason import Reason, Reasons
from ..unclean.reasons import explain
from ..unclean.resizing import steps_left
from ..unclean.sorting import is_resizing, missing_replicas
from ..unclean.time_left import Progress
from .unclean_facts import FactCollector

log = logging.getLogger(__name__)

LOOK_SECONDS = max(scaled(4.0), 2.0)
_WITHOUT_DATA = ReasonKind.COPIES_GONE, ReasonKind.OSD_NEEDED, ReasonKind.PG_LIMIT, ReasonKind.RULE
STALLED_STEP = "Check that osd_max_backfills is not 0, and look for slow operations of the OSDs."


class _Recovery(msgspec.Struct):
    """Ceph leaves out the numbers that are zero. Each total counts all replicas of the pool."""

    degraded_objects: int = 0
    degraded_total: int = 0
    misplaced_objects: int = 0
    misplaced_total: int = 0

    @property
    def total(self) -> int:
        return max(self.degraded_total, self.misplaced_total)


class PoolStats(msgspec.Struct):
    """One pool of `osd pool stats`."""

    pool_id: int
    recovery: _Recovery


class UncleanWatch:
    def __init__(self, clusters: Clusters) -> None:
        self._clusters = clusters
        self._looks: dict[ClusterMonitor, ClusterLook] = {}

    def register(self, hooks: Hooks) -> None:
        hooks.on_start.append(lambda: gevent.spawn(self._look_forever))
        hooks.on_cluster_change.append(self._on_change)

    def _on_change(self, fsid: str) -> None:
        """Explain the PGs of an OSD that has failed as soon as their states arrive."""
        cluster = self._clusters.find(fsid)
        look = self._looks.get(cluster) if cluster else None
        if look and look.has_new_failure():
            look.begin()

    def _look_forever(self) -> None:
        while True:
            known = self._looks
            self._looks = {it: known.get(it) or ClusterLook(it) for it in self._clusters.all()}
            for look in yielding([*self._looks.values()]):
                look.begin()
            gevent.sleep(LOOK_SECONDS)


class ClusterLook:
    def __init__(self, cluster: ClusterMonitor) -> None:
        self._cluster = cluster
        self._collector = FactCollector(cluster.view)
        self._progress: dict[str, Progress] = {}
        self._is_running = False
        self._was_unclean = False
        self._explained_down: set[int] = set()
        """The OSDs that were down and in when the PGs were last explained."""

    def has_new_failure(self) -> bool:
        held = self._cluster.sync_objects.peek(SyncType.OSD_MAP)
        return held is not None and not _down_and_in(held.data) <= self._explained_down

    def begin(self) -> None:
        """Start a look in the background, so that a cluster that hangs delays no other."""
        if not self._is_running:
            self._is_running = True
            gevent.spawn(self._look_and_log)

    def _look_and_log(self) -> None:
        try:
            self.look()
        except CalamariError as error:  # the last reasons expire by themselves
            log.info("Reading the PGs of %s: %s", self._cluster.name, error)
        except Exception:  # the last reasons expire, and the rows then go on without one
            log.exception("Explaining the PGs of %s failed", self._cluster.name)
        finally:
            self._is_running = False

    def look(self) -> None:
        """Derive the reasons again. It blocks, and raises if the cluster does not answer."""
        cluster = self._cluster
        view = cluster.view
        needed = SyncType.OSD_MAP, SyncType.PG_SUMMARY
        has_maps = all(view.sync_objects.peek(it) and not view.why_stale(it) for it in needed)
        if cluster.stale or not has_maps or view.manager_contact.doubt:
            return
        by_pool = view.pg_summary.by_pool
        unmapped = cluster.client_io.unmapped_pools
        pools = [
            pool
            for pool in view.osd_map.pools
            if pool.id in unmapped or not all(map(is_clean, by_pool.get(str(pool.id), ())))
        ]
        is_unclean = bool(pools) or any(map(is_resizing, view.osd_map.pools))
        was_unclean, self._was_unclean = self._was_unclean, is_unclean
        if not is_unclean:
            self._collector = FactCollector(view)
            self._progress = {}
            self._explained_down = set()
            self._publish(Reasons())
        elif not (was_unclean or self.has_new_failure()):
            # Most PGs that peer are clean again at the next look
            self._publish(None)
        else:
            misplaced_ratio = cluster.statistics.pgmap.get("misplaced_ratio", 0.0)
            self._explained_down = _down_and_in(view.osd_map)
            facts = self._collector.collect(pools, unmapped, misplaced_ratio)
            reasons = explain(facts, Yielder())
            self._estimate(facts, reasons)
            self._publish(reasons, facts.osd_map)

    def _publish(self, reasons: Reasons | None, osd_map: OsdMap | None = None) -> None:
        view = self._cluster.view
        lost = [it.inactive for it in reasons or () if it.cause.kind in _WITHOUT_DATA]
        self._cluster.client_io.known_inactive = sum(lost, Counter[int]())
        if hold_reasons(view, reasons, osd_map):
            view.announce(["fleet", "pg"])

    def _estimate(self, facts: Facts, reasons: Reasons) -> None:
        """Give the reasons that end by themselves their time left."""
        former, self._progress = self._progress, {}
        for reason in reasons:
            key = reason.cause.key
            is_moving = reason.cause.kind in (ReasonKind.RECOVERY, ReasonKind.RESIZING)
            if not is_moving or not reason.cause.ends_by_itself:
                continue
            is_stepwise = reason.cause.kind is ReasonKind.RESIZING
            progress = self._progress[key] = former.get(key) or Progress(is_stepwise)
            with suppress(CalamariError):
                left = self._work_left(facts, reasons, reason)
                progress.note(time.monotonic(), left)
                reason.cause = replace(reason.cause, seconds_left=progress.seconds_left)
            # One step of a merge can take hours, and only finished steps count there
            if progress.is_stalled and not is_stepwise:
                text = f"{reason.cause.text}, but has made no progress for more than 10 min"
                reason.cause = replace(
                    reason.cause,
                    text=text,
                    ends_by_itself=None,
                    seconds_left=None,
                    step=STALLED_STEP,
                )

    def _work_left(self, facts: Facts, reasons: Reasons, reason: Reason) -> float:
        pools = [facts.osd_map.pool_by_id[pool] for pool in reason.pgs]
        pgmap = self._cluster.statistics.pgmap
        if len(reasons.ranked) == 1 and reason.cause.kind is ReasonKind.RECOVERY and pgmap:
            # The usual case needs no query
            return float(pgmap.get("degraded_objects", 0) + pgmap.get("misplaced_objects", 0))
        stats = read_reply(self._cluster.view, "osd pool stats", list[PoolStats])
        others = _replicas_of_others(facts, reasons, reason)
        by_pool = {each.pool_id: each.recovery for each in stats}
        left = _objects_left(pools, by_pool, others)
        if reason.cause.kind is not ReasonKind.RESIZING:
            return left
        total = by_pool.get(pools[0].id, _Recovery()).total
        return steps_left(pools[0], facts.osd_map, left / total if total else 0.0)


def _down_and_in(osd_map: OsdMap) -> set[int]:
    return {osd.id for osd in osd_map.osds if osd.in_ and not osd.up}


def _replicas_of_others(facts: Facts, reasons: Reasons, reason: Reason) -> Counter[int]:
    """Count by pool the replicas of PGs that are missing or misplaced for another reason."""
    replicas = Counter[int]()
    for pg in yielding(facts.pgs if len(reasons.ranked) > 1 else ()):
        if reasons.by_pg.get(pg.pgid, reason) is not reason:
            pool = facts.osd_map.pool_by_id[int(pg.pgid.partition(".")[0])]
            replicas[pool.id] += missing_replicas(pg, pool)
    return replicas


def _objects_left(
    pools: Sequence[Pool], stats: dict[int, _Recovery], others: Counter[int]
) -> float:
    """Ceph counts objects only for whole pools, so those of other PGs are taken as average."""
    left = 0.0
    for pool in pools:
        counts = stats.get(pool.id, _Recovery())
        of_others = others[pool.id] * counts.total / max(1, pool.size * pool.pg_num)
        left += max(0.0, counts.degraded_objects + counts.misplaced_objects - of_others)
    return left
