"""The load of CephFS clients: requests from the MDS's sessions, data from the module `stats`."""

from __future__ import annotations

import errno
import math
import time
from typing import Any

import msgspec

from calamari_api.resources.load import LoadFix

from ....cluster.command_output import typed
from ....cluster.view import ClusterView
from ....errors import CalamariError, CommandRefused
from ...cephfs import clients
from ..presence import NO_FILESYSTEM, has_filesystem
from .meter import Counters, LoadMeter
from .rows import MEASURING, Reading, consumer

PER_SECOND = math.log(2) / 60
"""`request_load` is a count of requests that halves every minute."""
WINDOW = 30.0
"""Seconds. Long, because the manager's totals are up to 5 s old, and do not say how old."""
WARM_UP = 14.0
TIMEOUT = 10.0
_STATS = ("fs perf stats", {"__target__": ["mgr"]})
"""The manager drops its query a minute after the last of these."""
_ONLY_REQUESTS = "Only metadata requests are known"


class _Stats(msgspec.Struct):
    global_counters: list[str]
    global_metrics: dict[str, Any]


class FsClients(LoadMeter):
    def __init__(self, view: ClusterView) -> None:
        super().__init__(view)
        self._counters = Counters(WINDOW, from_zero=False)

    def measure(self) -> Reading:
        if not has_filesystem(self.view):
            return Reading("not_used", NO_FILESYSTEM)
        sessions = clients.listed(self.view)
        reading, rates = self._data()
        if sessions.silent:
            why = sessions.lack.message if sessions.lack else "Not every MDS has answered"
            reading = Reading("incomplete", why, fix=reading.fix)
        consumers = [
            consumer(
                "fs_client",
                row.id,
                rates.get(f"client.{row.client_id}"),
                round(row.request_load * PER_SECOND, 2),
                user=row.user,
                host=row.hostname or row.address,
                path=row.root,
            )
            for row in sessions.rows
        ]
        return msgspec.structs.replace(reading, consumers=consumers)

    def _data(self) -> tuple[Reading, dict[str, list[float]]]:
        try:
            stats = typed(self.view.asker.ask([_STATS], TIMEOUT, resume=False)[0], _Stats)
        except CalamariError as error:
            if isinstance(error, CommandRefused) and error.errno == errno.EOPNOTSUPP:
                message = f"{_ONLY_REQUESTS}: reads and writes need the manager module stats"
                return Reading("needs_setting", message, fix=LoadFix("mgr_module", "stats")), {}
            return Reading("incomplete", f"{_ONLY_REQUESTS}: {error}"), {}
        if "write_io_sizes" not in stats.global_counters:
            return Reading("not_available", f"{_ONLY_REQUESTS} in this release of Ceph"), {}
        rates = self._counters.add(time.monotonic(), _totals(stats))
        if self._counters.span < WARM_UP:
            return MEASURING, {}
        return Reading("measured", "Means of the last half minute"), rates


def _totals(stats: _Stats) -> dict[str, list[float]]:
    """Early releases of Pacific do not group the clients by file system."""
    groups = [
        it if isinstance(it, dict) else {name: it} for name, it in stats.global_metrics.items()
    ]
    found = {}
    for group in typed(groups, list[dict[str, list[tuple[float, float]]]]):
        for name, values in group.items():
            counters = dict(zip(stats.global_counters, values, strict=False))
            read, write = (counters.get(it, (0, 0)) for it in ("read_io_sizes", "write_io_sizes"))
            found[name] = [read[0], write[0], read[1], write[1]]
    return found
