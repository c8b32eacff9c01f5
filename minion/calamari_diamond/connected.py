"""The series of connected clusters, which the server's minion collects in place of Diamond."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from pathlib import Path

from diamond.metric import Metric

from calamari_agent import ceph_conf
from calamari_agent.mon_client import MonClient, RadosClient
from calamari_agent.protocol.connected_metrics import MOST_OSDS_TOLD, MOST_PGS_READ
from calamari_agent.protocol.problems import AgentError, CommandError
from calamari_agent.settings import Settings
from calamari_diamond import cluster, names, osds
from calamari_diamond.cluster import Point, Reply
from calamari_diamond.cluster_state import LONGEST_GAP, ClusterState
from calamari_diamond.handler import CalamariHandler
from calamari_diamond.tell import Tell
from calamari_diamond.windows import Windows

PUBLISHER = "connection"
# Intervals without a point from Diamond after which the server takes its series over again
DIAMOND_GONE_AFTER = 2
MAX_SERIES = 1_000_000
# Seconds for a reply of the monitors or the manager, and of a single daemon
TIMEOUT, TELL_TIMEOUT = 20, 3


class Collectors:
    """Keeps a collector for each connection. They share a handler for each carbon."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._given = settings.metrics or {}
        self._running: dict[tuple[str, bytes], Collector] = {}
        self._handlers: dict[tuple[str, int], CalamariHandler] = {}
        self._lock = threading.Lock()

    def follow(self, connections: set[tuple[str, bytes]]) -> None:
        """Each is an fsid and its keyring."""
        for gone in self._running.keys() - connections:
            self._running.pop(gone).stop()
        for new in connections - self._running.keys() if self._given else ():
            interval, whisper = self._given["interval"], Path(self._given["whisper"])
            connect = partial(self._client, new[0])
            self._running[new] = Collector(new[0], connect, self.handlers, interval, whisper)
            self._running[new].start()

    def _client(self, fsid: str, timeout: int) -> MonClient:
        settings = dataclasses.replace(self._settings, command_timeout=timeout)
        return RadosClient(settings, ceph_conf.of_monitor(settings, fsid))

    def handlers(self) -> list[CalamariHandler]:
        """For this server's carbon and a standby's. cthulhu lists the latter in a file, since a
        change of the minion's settings would restart it. Raises OSError."""
        carbons = [self._given["carbon"]]
        with contextlib.suppress(FileNotFoundError):
            carbons += json.loads(Path(self._given["other_carbons"]).read_bytes())
        with self._lock:
            return [self._handler(host, port) for host, port in carbons]

    def _handler(self, host: str, port: int) -> CalamariHandler:
        if (host, port) not in self._handlers:
            spool = self._settings.state_dir / "spool" / names.component(f"{host}-{port}")
            self._handlers[host, port] = CalamariHandler(
                {"host": host, "port": port, "spool_dir": str(spool), "max_series": MAX_SERIES}
            )
        return self._handlers[host, port]


class Collector(threading.Thread):
    """Of one cluster, until `stop`. It has a connection of its own, so that a slow or big reply
    never delays the watch of the maps.

    `connect` returns an unopened client with the given time-out. `whisper` is the directory in
    which carbon stores; it shows which series Diamond sends.
    """

    def __init__(
        self,
        fsid: str,
        connect: Callable[[int], MonClient],
        handlers: Callable[[], Sequence[CalamariHandler]],
        interval: float,
        whisper: Path,
    ) -> None:
        super().__init__(name=f"metrics-{fsid}", daemon=True)
        self._prefix = f"ceph.cluster.{fsid}."
        self._handlers = handlers
        self._interval = interval
        self._series = whisper / "ceph/cluster" / fsid
        self._recent: dict[str, set[Path]] = {}
        self._ending = threading.Event()
        # Short enough for the first rates, which follow the first points after a third of it
        least_time = interval / 4
        self._cluster = ClusterState(fsid, partial(connect, TIMEOUT), interval, least_time)
        self._rates = osds.Rates(least_time, LONGEST_GAP * interval)
        self._osds = Tell("osd", partial(connect, TELL_TIMEOUT), interval / 4)
        self._mons = Tell("mon", partial(connect, TELL_TIMEOUT), interval / 4)

    def stop(self) -> None:
        """Ask the thread to end; it does so within a time-out of its connection."""
        self._ending.set()

    def run(self) -> None:
        windows = Windows(self._interval, PUBLISHER)
        began = time.time()
        windows.offset = (began + self._interval / 3) % self._interval
        stamp = int(began - began % self._interval)
        while not self._ending.is_set():
            self.collect(stamp)
            stamp, begin = windows.next(time.time())
            self._ending.wait(begin - time.time())
        self.close()

    def close(self) -> None:
        self._cluster.close()

    def collect(self, stamp: int) -> None:
        """Send the points of one interval, each part as soon as it is known."""
        with self._surviving():
            status = self._cluster.status()
            has_diamond = self._diamond_publishes()
            if not has_diamond:
                self._send(self._cluster.points(status, PUBLISHER), stamp)
            self._send(self._of_osds(status), stamp, self._prefix)
            self._send(self._of_mons(status), stamp, self._prefix)
            if not has_diamond:
                self._send(self._cluster.image_points(status), stamp)

    def _of_osds(self, status: Reply) -> Iterator[Point]:
        have_diamond = self._with_diamond("osd")
        counts = cluster.osd_map(status)
        if len(have_diamond) >= counts["num_up_osds"] or not cluster.mgr_is_available(status):
            return
        client = self._cluster.client
        ours = {str(it.id): it for it in osds.fills(client) if str(it.id) not in have_diamond}
        up = {name: osd for name, osd in ours.items() if osd.status == "up"}
        # An OSD's own counters are better than what the manager knows of it
        if rest := {osd.id: osd for name, osd in up.items() if name not in self._osds.answered}:
            yield from osds.fill_points(rest.values())
            yield from osds.latency_points(client, rest)
            if status["pgmap"]["num_pgs"] <= MOST_PGS_READ:
                yield from self._rates.points(client, rest)
        if counts["num_osds"] <= MOST_OSDS_TOLD:
            yield from self._osds.points(up, ours.keys() - up.keys())
        else:
            self._osds.answered.clear()

    def _of_mons(self, status: Reply) -> Iterator[Point]:
        have_diamond = self._with_diamond("mon")
        ours = [it for it in status["quorum_names"] if names.component(it) not in have_diamond]
        yield from self._mons.points(ours)

    def _diamond_publishes(self) -> bool:
        return any(path.stem != PUBLISHER for path in self._written("publisher/*.wsp"))

    def _with_diamond(self, kind: str) -> set[str]:
        """The daemons whose hosts send their series. Only Diamond knows a daemon's uptime."""
        return {path.parts[-3] for path in self._written(f"{kind}/*/daemon/uptime.wsp")}

    def _written(self, pattern: str) -> set[Path]:
        """The files that get points, and did an interval ago: Diamond's first has no rates."""
        recent = set(filter(self._is_recent, self._series.glob(pattern)))
        before, self._recent[pattern] = self._recent.get(pattern, recent), recent
        return recent & before

    def _is_recent(self, path: Path) -> bool:
        try:
            return time.time() - path.stat().st_mtime < DIAMOND_GONE_AFTER * self._interval
        except OSError:  # archived just now
            return False

    def _send(self, points: Iterable[Point], stamp: int, prefix: str = "") -> None:
        """An error ends only this part, and the points before it count."""
        if self._ending.is_set():
            return
        handlers = self._handlers()
        with self._surviving():
            for name, value in points:
                metric = Metric(prefix + name, value, timestamp=stamp, precision=6)
                for handler in handlers:
                    handler._process(metric)
        for handler in handlers:
            handler._flush()

    @contextlib.contextmanager
    def _surviving(self) -> Iterator[None]:
        try:
            yield
        except (AgentError, CommandError) as error:
            self._cluster.warn(error)
        except Exception as error:  # such as a reply of an unknown form
            self._cluster.warn(f"{type(error).__name__}: {error}")
