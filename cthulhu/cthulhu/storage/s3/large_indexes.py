"""Finds the buckets whose indexes Ceph reports as large omap objects."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from dataclasses import dataclass

import gevent

from ...base.hooks import Hooks
from ...cluster.command_output import typed
from ...cluster.log_queries import last_lines
from ...cluster.monitor import ClusterMonitor
from ...errors import CalamariError
from ...monitoring.health.fitting import MOST_NAMES, messages_of
from ...monitoring.health.omap_advice import LARGE_OMAP, Index, LargeShards, shards_in
from .gateways import ask, has_gateway

log = logging.getLogger(__name__)

LINES = 1000
PAUSES = (10.0, 60.0, 3600.0)
"""Seconds between the readings for one state of the check. The log may lag behind the check."""


@dataclass
class _Readings:
    messages: list[str] | None = None
    count: int = 0
    next_at: float = 0.0
    is_running: bool = False


class LargeIndexWatch:
    """Reads in the background while the check is raised, so that the advice needs no query."""

    def __init__(self, clusters: Callable[[], list[ClusterMonitor]]) -> None:
        self._clusters = clusters

    def register(self, hooks: Hooks) -> None:
        hooks.on_tick.append(self._tick)

    def _tick(self) -> None:
        for cluster in self._clusters():
            if not cluster.stale:
                _follow(cluster)


def _follow(cluster: ClusterMonitor) -> None:
    readings, messages = cluster.view.state(_Readings), messages_of(cluster.view, LARGE_OMAP)
    if messages != readings.messages:
        readings.messages, readings.count, readings.next_at = messages, 0, 0.0
    if not messages:
        cluster.view.state(LargeShards).shards = []
    elif time.monotonic() >= readings.next_at and not readings.is_running:
        readings.next_at = time.monotonic() + PAUSES[min(readings.count, len(PAUSES) - 1)]
        readings.count += 1
        readings.is_running = True
        gevent.spawn(_read, cluster)


def _read(cluster: ClusterMonitor) -> None:
    view = cluster.view
    found = view.state(LargeShards)
    shards = found.shards
    try:
        if has_gateway(view):
            lines, _ = last_lines(view, cluster.log, LINES, "cluster", "warn")
            shards = shards_in(line.message for line in lines) or shards
        if ids := list(dict.fromkeys(shard.instance for shard in shards))[:MOST_NAMES]:
            found.indexes = typed(ask(view, "indexes", ids=ids), dict[str, Index])
    except CalamariError as error:
        log.info("Finding the buckets with large indexes in %s: %s", cluster.name, error)
    finally:
        view.state(_Readings).is_running = False
    found.shards = shards
    cluster.health_log.generation += 1  # expires the rows of the health checks
    view.announce(["health_check"])
