"""One carbon-cache and the series of 10,000 OSDs: does it keep up, and at what cost?

No hosts and no Ceph: a load generator speaks the line protocol as Diamond does. Everything behind
it is real: carbon with this server's own configuration, whisper files of the daemons' class.
"""

from __future__ import annotations

import os
import shutil
import socket
import sys
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import psutil
import whisper

from calamari_demo import ports, processes
from cthulhu.config import Config
from cthulhu.metrics.carbon_files import files
from cthulhu.metrics.storage_classes import class_of, retentions, storage_classes

from .report import Report
from .stack import scratch

OSDS = 10_000
ROUNDS = 2
INTERVAL = 60
CONNECTIONS = 50
"""One per host would be 500; the rate of points is the same."""
STEPS = 600
"""Batches per round: the hosts do not all send at once."""
RESERVE = 10 * 2**30
FSID = "00000000-0000-4000-8000-000000000000"
COUNTERS = (
    *(f"osd.{name}" for name in ("op", "op_r", "op_w", "op_rw", "op_in_bytes", "op_out_bytes")),
    *(f"osd.{name}" for name in ("numpg", "stat_bytes", "stat_bytes_used", "stat_bytes_avail")),
    *(
        f"osd.op{kind}_latency.{part}"
        for kind in ("", "_r", "_w", "_rw")
        for part in ("last_interval_avg", "ops")
    ),
    *(f"osd.{name}" for name in ("recovery_ops", "subop", "subop_w", "buffer_bytes")),
    *(
        f"bluestore.{name}_lat.last_interval_avg"
        for name in ("commit", "read", "submit", "kv_sync")
    ),
    "bluestore.onodes",
    "bluestore.allocated",
    "daemon.up",
    "daemon.uptime",
)


@dataclass(frozen=True)
class Carbon:
    """A carbon-cache of its own, in `directory`."""

    directory: Path
    config: Config
    address: tuple[str, int]

    @property
    def pid(self) -> int:
        pid = processes.pid_of(self.directory, "carbon-cache")
        if pid is None:
            raise RuntimeError(f"carbon-cache has ended; see {self.directory}/carbon-cache.log")
        return pid

    def cpu_seconds(self) -> float:
        return processes.cpu_seconds(self.pid)

    def resident_mib(self) -> int:
        return psutil.Process(self.pid).memory_info().rss // 2**20


def start_carbon(directory: Path, port: int) -> Carbon:
    """carbon-cache as `calamari-ctl metrics configure` sets it up, with an interval of 60 s."""
    settings = directory / "calamari.conf"
    settings.write_text(
        f"[calamari]\nstate_dir = {directory}\nrun_dir = {directory}/run\nlog_dir = {directory}\n"
        f"[graphite]\ncarbon_line = {ports.LOOPBACK}:{port}\ncarbon_query = {ports.LOOPBACK}:{port + 2}\n"
    )
    config = Config.load(settings)
    config.carbon_config.mkdir()
    for name, text in files(config).items():
        (config.carbon_config / name).write_text(text)
    argv = [sys.executable, "-m", "cthulhu.metrics.carbon_process"]
    environment = {"CALAMARI_CONFIG": str(settings)}
    log = directory / "carbon-cache.log"
    processes.spawn(directory, "carbon-cache", argv, log=log, environment=environment)
    carbon = Carbon(directory, config, (ports.LOOPBACK, port))
    if not processes.wait_until(lambda: carbon.pid and not ports.is_free(port + 2), 60):
        raise RuntimeError(f"carbon-cache does not listen; see {log}")
    return carbon


class Load:
    """The series, each with a slot in the round, and the connections that send them."""

    def __init__(self, carbon: Carbon, osds: int) -> None:
        self.names = [
            f"ceph.cluster.{FSID}.osd.{osd}.{name}" for osd in range(osds) for name in COUNTERS
        ]
        root = carbon.config.whisper_path
        self.paths = [str(root.joinpath(*name.split("."))) + ".wsp" for name in self.names]
        self._sockets = [socket.create_connection(carbon.address, 60) for _ in range(CONNECTIONS)]

    def close(self) -> None:
        for connection in self._sockets:
            connection.close()

    def batches(self) -> Iterator[range]:
        """The series, in STEPS batches."""
        size = -(-len(self.names) // STEPS)
        for begin in range(0, len(self.names), size):
            yield range(begin, min(begin + size, len(self.names)))

    def send(self, part: range, stamp: int) -> None:
        text = "".join(f"{self.names[number]} {number % 1000} {stamp}\n" for number in part)
        self._sockets[part.start // len(part) % CONNECTIONS].sendall(text.encode())

    def round(self, stamp: int, seconds: float) -> list[float]:
        """Send a point of each series, evenly over so many seconds; returns when each was sent."""
        sent: list[float] = []
        began = time.time()
        for number, part in enumerate(self.batches()):
            time.sleep(max(0.0, began + number * seconds / STEPS - time.time()))
            self.send(part, stamp)
            sent += [time.time()] * len(part)
        return sent

    def on_disk(self) -> int:
        """How many of the files exist."""
        return sum(map(os.path.exists, self.paths))

    def points_at(self, stamps: list[int]) -> int:
        """How many points with these timestamps are in the files."""
        found = 0
        for path in self.paths:
            (start, _, step), values = whisper.fetch(path, stamps[0] - INTERVAL, stamps[-1])
            known = {start + n * step for n, value in enumerate(values) if value is not None}
            found += len(known.intersection(stamps))
        return found


def max_pending(sent: list[float], written: list[float]) -> int:
    """The most points that had been sent and were not on disk yet, at any moment."""
    moments = sorted([(at, 1) for at in sent] + [(at, -1) for at in written])
    most = waiting = 0
    for _, change in moments:
        waiting += change
        most = max(most, waiting)
    return most


def run(osds: int = OSDS) -> Report:
    report = Report("carbon_load", "one carbon-cache, 30 series of each of 10,000 OSDs each minute")
    one = class_of(storage_classes(INTERVAL), f"ceph.cluster.{FSID}.osd.0.osd.op")
    with scratch() as (directory, port):
        room = (shutil.disk_usage(directory).free - RESERVE) // (one.file_bytes + 8192)
        if room < osds * len(COUNTERS):
            osds = max(1, room // len(COUNTERS))
            report.rows["OSDs, reduced for lack of disk space"] = osds
        measure(start_carbon(directory, port), osds, report)
    return report


def measure(carbon: Carbon, osds: int, report: Report) -> None:
    """Fill in a report: all series created at once, then minutes of what 10,000 OSDs send."""
    load = Load(carbon, osds)
    total = len(load.names)
    one = class_of(storage_classes(INTERVAL), load.names[0])
    report.rows["series"] = f"{total:,} of {osds:,} OSDs"
    report.rows["retention"] = f"{retentions(one.archives)}, {one.file_bytes:,} bytes a file"
    minute = int(time.time()) // INTERVAL * INTERVAL
    began = time.monotonic()
    load.round(minute - INTERVAL, 0)
    processes.wait_until(lambda: load.on_disk() == total, 1200, 2)
    took = time.monotonic() - began
    report.rows["all files created"] = f"in {took:.0f} s, {total / took:,.0f} files/s"
    stamps, sent = [], []
    cpu, began = carbon.cpu_seconds(), time.monotonic()
    for number in range(ROUNDS):
        stamps.append(minute + number * INTERVAL)
        sent = load.round(stamps[-1], INTERVAL)
        report.rows[f"load of the machine in minute {number + 1}"] = round(os.getloadavg()[0], 1)
    share = 100 * (carbon.cpu_seconds() - cpu) / (time.monotonic() - began)
    last = max(sent)
    written = _written(load, sent)
    lags = sorted(at - out for at, out in zip(written, sent, strict=True))
    report.rows["points/s"] = round(total / INTERVAL)
    report.rows["carbon-cache"] = f"{share:.0f} % of a core, {carbon.resident_mib()} MiB resident"
    report.rows["from sent to on disk"] = (
        f"p50 {lags[total // 2]:.1f} s, p99 {lags[total * 99 // 100]:.1f} s, longest {lags[-1]:.1f} s"
    )
    waiting = max_pending(sent, written)
    report.rows["most points in memory"] = f"{waiting:,}"
    report.rows["last point on disk after the last was sent"] = f"{max(written) - last:.1f} s"
    found = load.points_at(stamps)
    report.rows["points on disk of those sent"] = f"{found:,} of {total * ROUNDS:,}"
    report.rows["bytes on disk"] = f"{_bytes(carbon):,} ({total * one.file_bytes:,} in files)"
    report.aim("every point that was sent is on disk", found == total * ROUNDS)
    report.aim("it keeps up: less than a minute's points wait at any time", waiting < total)
    report.aim("the last point is on disk a minute later", max(written) - last <= INTERVAL)
    report.aim("carbon-cache <= 60 % of a core", share <= 60)
    load.close()


def _written(load: Load, sent: list[float]) -> list[float]:
    """When the last point of each series was written, once all are; ten minutes at most."""
    deadline = time.monotonic() + 600
    while True:
        written = [os.stat(path).st_mtime for path in load.paths]
        late = any(at < out - 0.5 for at, out in zip(written, sent, strict=True))
        if not late or time.monotonic() > deadline:
            return written
        time.sleep(1)


def _bytes(carbon: Carbon) -> int:
    total = 0
    for place, _, names in os.walk(carbon.config.whisper_path):
        total += os.stat(place).st_blocks * 512
        total += sum(os.stat(os.path.join(place, name)).st_blocks * 512 for name in names)
    return total
