"""Throttle: fewer PGs move at once while the clients' latency is too high."""

from __future__ import annotations

import time
from contextlib import suppress

import gevent

from ..cluster.view import ClusterView
from ..config import Config
from ..errors import CalamariError
from ..metrics.measures import MEASURE, Scope
from ..metrics.readings import StoreUnavailable, read_measure


class Throttle:
    """Halves the limit after each bad measurement, and raises it slowly after each good one."""

    def __init__(self, config: Config) -> None:
        self._config = config
        self._due = 0.0
        self.most: int | None = None
        self.latency_ms: float | None = None

    def update(self, view: ClusterView, limit_ms: float | None, moving: int) -> None:
        if limit_ms is None:
            self.most = self.latency_ms = None
        elif time.monotonic() >= self._due:
            self._due = time.monotonic() + self._config.metrics_interval
            self.observe(self._measure(view), limit_ms, moving)

    def observe(self, latency_ms: float | None, limit_ms: float, moving: int) -> None:
        """Without a measurement, the limit stays."""
        self.latency_ms = latency_ms
        if latency_ms is not None and latency_ms > limit_ms:
            self.most = max(1, min(moving, self.most or moving) // 2)
        elif latency_ms is not None and self.most is not None:
            self.most = None if self.most > 2 * moving + 4 else self.most + 1 + self.most // 4

    def _measure(self, view: ClusterView) -> float | None:
        """The mean over the clients' operations. Without those series, the OSDs' commit latency."""
        osds = [str(osd.id) for osd in view.osd_map.osds if osd.up]
        seconds = gevent.get_hub().threadpool.apply(self._of_clients, (view.fsid, osds))
        if seconds is not None:
            return round(1000 * float(seconds), 2)
        with suppress(CalamariError, KeyError, ZeroDivisionError):
            rows = view.ask([("osd perf", {})])[0]["osdstats"]["osd_perf_infos"]
            return round(
                float(sum(it["perf_stats"]["commit_latency_ns"] for it in rows)) / len(rows) / 1e6,
                2,
            )
        return None

    def _of_clients(self, fsid: str, osds: list[str]) -> float | None:
        interval = self._config.metrics_interval
        window = 2 * interval, interval, int(time.time())
        try:
            latencies, rates = (
                read_measure(
                    self._config.whisper_path, MEASURE[Scope.OSD, name], fsid, osds, *window
                ).values
                for name in ("latency", "ops")
            )
        except StoreUnavailable:
            return None
        total = sum(rates.get(osd, 0) for osd in latencies)
        if not total:
            return 0.0 if rates else None
        return sum(it * rates.get(osd, 0) for osd, it in latencies.items()) / total
