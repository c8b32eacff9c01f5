"""cthulhu's own metrics (docs/metrics.md)."""

from __future__ import annotations

import logging
import os
import resource
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import gevent

from ..cluster.sync_objects import SyncType
from ..manager import Manager
from ..metrics.carbon_files import line_port
from ..metrics.sender import Point, Sender
from ..provisioning.diamond import carbon_address
from ..rpc_server.call_times import CallTimes
from ..wire import HubStatus

log = logging.getLogger(__name__)

PREFIX = "calamari.cthulhu."
MILLI = 1000.0
RUSAGE = tuple(name for name in dir(resource.struct_rusage) if name.startswith("ru_"))


class OwnMetrics:
    """Sends a point of every series at each multiple of the interval."""

    def __init__(
        self, manager: Manager, times: CallTimes, hub: Callable[[], HubStatus], sender: Sender
    ) -> None:
        self._manager = manager
        self._times = times
        self._hub = hub
        self._sender = sender
        self._others: dict[str, Sender] = {}
        """To the carbon of the standby, by its address."""
        self._interval = manager.config.metrics_interval
        self._greenlet: gevent.Greenlet[[], None] | None = None

    def start(self) -> None:
        self._sender.start()
        self._greenlet = gevent.spawn(self._forever)

    def stop(self) -> None:
        if self._greenlet is not None:
            self._greenlet.kill()
        for sender in (self._sender, *self._others.values()):
            sender.stop()

    def _forever(self) -> None:
        while True:
            gevent.sleep(self._interval - time.time() % self._interval)
            stamp = int(time.time())
            try:
                points = [(PREFIX + name, value) for name, value in self.points()]
                for sender in self._senders():
                    sender.send(points, stamp)
            except Exception:  # one failure must not end the greenlet
                log.exception("Sending cthulhu's own metrics failed")

    def _senders(self) -> list[Sender]:
        config = self._manager.config
        wanted = set()
        if config.standby and carbon_address(config) is None:
            wanted = set(self._manager.management_servers.addresses) - {config.standby.address}
        for address in self._others.keys() - wanted:
            self._others.pop(address).stop()
        for address in wanted - self._others.keys():
            self._others[address] = Sender((address, line_port(config)))
            self._others[address].start()
        return [self._sender, *self._others.values()]

    def points(self) -> Iterator[Point]:
        """The current values. Counts are since the last call."""
        usage = resource.getrusage(resource.RUSAGE_SELF)
        for name in RUSAGE:
            yield name, getattr(usage, name)
        yield "rss_bytes", resident_bytes()
        yield from self._calls()
        hub = self._hub()
        yield "hub.longest_stall_ms", hub.recent * MILLI
        yield "hub.longest_computing_ms", hub.recent_cpu * MILLI
        manager = self._manager
        for state, count in manager.requests.counts().items():
            yield f"requests.{state}", count
        yield "streams", manager.stream.subscribers
        yield "journal.queue", manager.store.waiting
        yield "gateway.connected", manager.gateway.error is None
        yield "gateway.queue", manager.gateway.waiting
        yield "events.count", manager.eventer.take_count()
        yield "carbon.waiting", self._sender.waiting
        yield "carbon.dropped", self._sender.dropped
        yield from self._ages()

    def _calls(self) -> Iterator[Point]:
        taken = self._times.take()
        yield "rpc.requests", sum(calls.count for calls in taken.values())
        yield "rpc.seconds", sum(calls.total for calls in taken.values())
        for name, calls in taken.items():
            yield f"rpc.{name}.count", calls.count
            yield f"rpc.{name}.mean_ms", calls.total / calls.count * MILLI
            yield f"rpc.{name}.max_ms", calls.longest * MILLI

    def _ages(self) -> Iterator[Point]:
        for cluster in self._manager.clusters():
            place = f"cluster.{cluster.fsid}"
            if cluster.age is not None:
                yield f"{place}.age_seconds", cluster.age
            for kind in SyncType:
                if cluster.view.version(kind) is None:
                    continue
                age, _ = cluster.freshness([kind])
                if age is not None:
                    yield f"{place}.map.{kind}.age_seconds", age


def resident_bytes() -> int:
    pages = int(Path("/proc/self/statm").read_text().split()[1])
    return pages * os.sysconf("SC_PAGE_SIZE")
