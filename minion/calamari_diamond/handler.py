"""CalamariHandler: sends to carbon's line receiver, and spools to disk while carbon is down.

Carbon sends no acknowledgements. So each batch has its own connection, which we half-close: carbon
closes its half when it has read everything, and only that counts as sent. Otherwise the batch is
spooled and sent again; sending a point twice is harmless.
"""

from __future__ import annotations

import logging
import os
import socket
import threading
import time
from pathlib import Path
from typing import Any

from diamond.handler.Handler import Handler

from calamari_agent.backoff import next_delay
from calamari_diamond import names
from calamari_diamond.spool import Spool

log = logging.getLogger("diamond")

FIRST_PAUSE = 1.0
# Points per connection
BATCH = 10_000
# Seconds without a point after which a series no longer counts: several of the longest intervals
SERIES_TTL = 3600
# Seconds between repeats of a warning
WARN_EVERY = 3600.0


class CalamariHandler(Handler):
    """Collectors only append to a list in memory; a thread does all I/O."""

    def __init__(self, config: Any = None) -> None:
        Handler.__init__(self, config)
        self._address = (str(self.config["host"]), int(self.config["port"]))
        self._timeout = float(self.config["timeout"])
        self._max_series = int(self.config["max_series"])
        self._max_points = int(self.config["max_points_in_memory"])
        self._longest_pause = float(self.config["longest_pause"])
        self._own_prefix = str(self.config["own_prefix"])
        self._spool = Spool(Path(self.config["spool_dir"]), int(self.config["spool_max_bytes"]))
        self._lines: list[str] = []
        # The time of each series' newest point: idle series make room for new ones
        self._series: dict[str, int] = {}
        self._pruned = 0
        self._newest = 0
        self._reported = 0
        self._warned: dict[str, float] = {}
        self.counters = dict.fromkeys(
            ("points_sent", "points_dropped", "reconnects", "series_dropped"), 0
        )
        self._wake = threading.Event()
        self._ending = False
        self._thread: threading.Thread | None = None
        self._thread_pid = 0

    def get_default_config_help(self) -> Any:
        return {
            **super().get_default_config_help(),
            "host": "Host of carbon's line receiver",
            "port": "Port of carbon's line receiver",
            "timeout": "Seconds for each step of sending a batch",
            "spool_dir": "Where points are spooled while carbon is down",
            "spool_max_bytes": "Size limit of the spool; the oldest points are dropped first",
            "max_points_in_memory": "Limit of points buffered while a batch is being sent",
            "max_series": "Limit of this host's series; further ones are dropped",
            "longest_pause": "Seconds between two attempts to reach carbon, at most",
            "own_prefix": "Prefix of the handler's own series; empty: none",
        }

    def get_default_config(self) -> Any:
        return {
            **super().get_default_config(),
            "host": "127.0.0.1",
            "port": 2003,
            "timeout": 10,
            "spool_dir": "/var/spool/calamari-diamond",
            "spool_max_bytes": 100 << 20,
            "max_points_in_memory": 200_000,
            "max_series": 20_000,
            "longest_pause": 30,
            "own_prefix": "",
        }

    # -- what collectors call; the base class holds our lock -------------------------------------

    def process(self, metric: Any) -> None:
        path = names.path(metric.path)
        if path not in self._series and not self._has_room(metric.timestamp):
            self.counters["series_dropped"] += 1
            self._warn(f"More than {self._max_series} series: {path} is dropped")
            return
        self._series[path] = metric.timestamp
        if len(self._lines) >= self._max_points:
            del self._lines[: BATCH // 10]
            self.counters["points_dropped"] += BATCH // 10
        self._newest = max(self._newest, metric.timestamp)
        self._lines.append(f"{path}{str(metric)[len(metric.path) :]}")

    def _has_room(self, now: int) -> bool:
        """For one more series. Those of removed daemons, disks and interfaces do not count."""
        if now - self._pruned >= SERIES_TTL / 10:
            self._pruned = now
            recent = now - SERIES_TTL
            self._series = {name: at for name, at in self._series.items() if at >= recent}
        return len(self._series) < self._max_series

    def flush(self) -> None:
        """Called when a collector has finished its interval."""
        self._start_thread()
        self._wake.set()

    def _start_thread(self) -> None:
        # Diamond's server forks its handler's process after the handler was created
        if self._thread is None or self._thread_pid != os.getpid():
            self._thread_pid = os.getpid()
            self._thread = threading.Thread(target=self._work, name="sender", daemon=True)
            self._thread.start()

    def close(self) -> None:
        """Stop the thread, and spool what was not sent."""
        self._ending = True
        self._wake.set()
        if self._thread is not None and self._thread_pid == os.getpid():
            self._thread.join(self._timeout * 2)
        self._to_spool(self._take())

    # -- the thread ------------------------------------------------------------------------------

    def _work(self) -> None:
        pause = 0.0
        while not self._ending:
            self._wake.wait(pause or None)
            self._wake.clear()
            try:
                pause = self._send_everything(pause)
            except Exception:
                # A full disk, for instance: memory stays bounded, and the thread must survive
                self._warn("Points are lost: they could be neither sent nor spooled", exc_info=True)
                pause = self._longest_pause

    def _send_everything(self, pause: float) -> float:
        """New points first, then the spool. Returns the seconds until a retry; 0: none needed."""
        lines = self._take()
        while lines:
            batch, lines = lines[:BATCH], lines[BATCH:]
            if not self._send("".join(batch).encode(), len(batch)):
                self._to_spool(batch + lines)
                return self._next_pause(pause)
        while not self._ending and (segment := self._spool.oldest()) is not None:
            if self._lines:
                return FIRST_PAUSE / 10
            try:
                data = segment.path.read_bytes()
            except OSError as error:
                self._warn(f"{segment.path} cannot be read: {error}")
                self.counters["points_dropped"] += segment.points
            else:
                if not self._send(data, segment.points):
                    return self._next_pause(pause)
            self._spool.remove(segment)
        return 0.0

    def _next_pause(self, pause: float) -> float:
        return next_delay(pause, self._longest_pause, FIRST_PAUSE)

    def _take(self) -> list[str]:
        with self.lock:
            lines, self._lines = self._lines, []
            newest = self._newest
        if self._own_prefix and newest > self._reported:
            self._reported = newest
            lines += [
                f"{self._own_prefix}.{name} {value} {newest}\n"
                for name, value in self.own_metrics().items()
            ]
        return lines

    def own_metrics(self) -> dict[str, int]:
        """Totals since the start; `spool_*` and `series` are gauges."""
        return {
            **self.counters,
            "spool_points": self._spool.points,
            "spool_bytes": self._spool.size,
            "series": len(self._series),
        }

    def _to_spool(self, lines: list[str]) -> None:
        for start in range(0, len(lines), BATCH):
            part = lines[start : start + BATCH]
            dropped = self._spool.put("".join(part).encode(), len(part))
            if dropped:
                self.counters["points_dropped"] += dropped
                self._warn(f"The spool is full: {dropped} of its oldest points are dropped")

    def _send(self, data: bytes, points: int) -> bool:
        """Whether carbon has read all of it."""
        try:
            with socket.create_connection(self._address, self._timeout) as wire:
                wire.settimeout(self._timeout)
                wire.sendall(data)
                wire.shutdown(socket.SHUT_WR)
                while wire.recv(4096):
                    pass
        except OSError as error:
            self.counters["reconnects"] += 1
            self._warn(f"carbon at {self._address[0]}:{self._address[1]}: {error}")
            return False
        self.counters["points_sent"] += points
        self._warned.pop("carbon", None)
        return True

    def _warn(self, text: str, exc_info: bool = False) -> None:
        """Log a warning, at most hourly for each first word."""
        kind = text.split(" ", 1)[0]
        now = time.monotonic()
        if now - self._warned.get(kind, -WARN_EVERY) >= WARN_EVERY:
            self._warned[kind] = now
            log.warning("%s", text, exc_info=exc_info)


class SecondHandler(CalamariHandler):
    """For the carbon of a second server: Diamond finds a handler's settings by its class name."""
