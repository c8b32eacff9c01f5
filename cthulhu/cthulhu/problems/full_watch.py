"""FullWatch: reads what the row of a full cluster says. It queries only while something is full."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from dataclasses import dataclass
from math import inf
from pathlib import Path

import gevent

from ..base.hooks import Hooks
from ..base.timers import scaled
from ..base.yielding import yielding
from ..cluster.clusters import Clusters
from ..cluster.monitor import ClusterMonitor
from ..errors import CalamariError
from ..incidents.space import MAX_POOLS, since_lowest
from ..rados.holds import full_ratio, headroom
from ..rados.holds.keeper import Holds
from ..storage.breakdown.cluster import recent
from .full import CAUSES
from .full_facts import FullFacts

log = logging.getLogger(__name__)

TICK_SECONDS = 2.0
FILL_SECONDS = max(scaled(10.0), 2.0)
CONTENTS_SECONDS = max(scaled(15.0), 5.0)
GROWTH_SECONDS = max(scaled(60.0), 10.0)
GROWTH_SPAN_SECONDS = 86400


@dataclass
class _Reader:
    """It runs in the background and by itself, so that a query that hangs delays no other."""

    read: Callable[[ClusterMonitor, FullFacts], None]
    interval: float
    due_at: float = -inf

    def begin_if_due(self, cluster: ClusterMonitor) -> None:
        if time.monotonic() >= self.due_at:
            self.due_at = inf
            gevent.spawn(self._read_and_log, cluster)

    def _read_and_log(self, cluster: ClusterMonitor) -> None:
        try:
            self.read(cluster, cluster.view.state(FullFacts))
        except CalamariError as error:  # the last figures expire by themselves
            log.info("Reading the space of %s: %s", cluster.name, error)
        except Exception:  # the last figures expire, and the row then goes on without them
            log.exception("Reading the space of %s failed", cluster.name)
        finally:
            self.due_at = time.monotonic() + self.interval


class FullWatch:
    """It also ends a raised full ratio as soon as there is room."""

    def __init__(self, clusters: Clusters, holds: Holds, metrics: Path) -> None:
        self._clusters = clusters
        self._holds = holds
        self._metrics = metrics
        self._readers: dict[ClusterMonitor, list[_Reader]] = {}
        """Of the clusters that are full."""

    def register(self, hooks: Hooks) -> None:
        hooks.on_start.append(lambda: gevent.spawn(self._look_forever))

    def _look_forever(self) -> None:
        while True:
            self.look()
            gevent.sleep(TICK_SECONDS)

    def look(self) -> None:
        """Begin the readings that are due. It does not wait for them."""
        former, self._readers = self._readers, {}
        for cluster in yielding(self._clusters.all()):
            facts = cluster.view.state(FullFacts)
            facts.raised = full_ratio.raised_in(self._holds, cluster.fsid)
            is_full = any(row.id in CAUSES for row in cluster.client_io.blocked)
            if cluster.stale or not (is_full or facts.raised):
                facts.forget()
                continue
            self._readers[cluster] = former.get(cluster) or [
                _Reader(self._read_fills, FILL_SECONDS),
                _Reader(_read_breakdown, CONTENTS_SECONDS),
                _Reader(self._read_lowest, GROWTH_SECONDS),
            ]
            for reader in self._readers[cluster]:
                reader.begin_if_due(cluster)

    def _read_fills(self, cluster: ClusterMonitor, facts: FullFacts) -> None:
        # A quota has nothing to do with the OSDs
        if facts.raised or headroom.full_osds(cluster.view.osd_map):
            figures = headroom.read_figures(cluster.view)
            facts.figures.note(figures)
            full_ratio.end_if_there_is_room(self._holds, cluster, figures.fills)

    def _read_lowest(self, cluster: ClusterMonitor, facts: FullFacts) -> None:
        pools = [pool.id for pool in cluster.view.osd_map.pools]
        if breakdown := facts.breakdown.value:
            pools = [pool.id for pool in breakdown.pools]  # the largest first
        now = int(time.time())
        arguments = self._metrics, cluster.fsid, pools[:MAX_POOLS], now, GROWTH_SPAN_SECONDS
        by_pool = gevent.get_hub().threadpool.apply(since_lowest, arguments)
        facts.lowest.note({pool: points[0] for pool, points in by_pool.items()})


def _read_breakdown(cluster: ClusterMonitor, facts: FullFacts) -> None:
    breakdown, cached = recent(cluster.view, {})
    facts.breakdown.note(breakdown, time.time() - cached.when)
