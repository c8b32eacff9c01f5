"""The metrics API with 10,000 OSDs: catalogue, latest values, and top lists."""

from __future__ import annotations

import random
import threading
import time
from pathlib import Path

import whisper

from calamari_demo.server import METRICS_INTERVAL

from .client import Api
from .report import Report, Timing
from .stack import Stack

CALLS = 40
SERIES = ("stat_bytes", "stat_bytes_used", "op_latency.last_interval_avg")
POINTS = 30
LIST = "cluster/{fsid}/metrics/top/slowest_osds?limit=20"


def run(stack: Stack) -> Report:
    report = Report("metrics_api", "metrics of 10,000 OSDs, one client")
    osds = [row["id"] for row in stack.api.get(f"cluster/{stack.fsid}/osd?fields=id")]
    written = _fill(stack, osds)
    report.rows["series in whisper"] = written
    path = LIST.replace("{fsid}", stack.fsid)
    others: list[float] = []
    done = threading.Event()
    second = stack.another_api()
    second.get(f"cluster/{stack.fsid}")  # logging in takes as long as the list
    watcher = threading.Thread(target=_others, args=(second, stack.fsid, others, done))
    watcher.start()
    cold, _ = stack.api.time_of(path)
    done.set()
    watcher.join()
    report.rows["slowest OSDs, first call, ms"] = round(cold * 1000, 1)
    report.rows["other calls meanwhile"] = Timing.of(others)
    cached = Timing.of([stack.api.time_of(path)[0] for _ in range(CALLS)])
    report.rows["slowest OSDs, cached"] = cached
    report.aim("a list over 10,000 OSDs: p50 <= 50 ms", cached.p50 <= 50)
    report.aim("others wait <= 100 ms while it is computed", Timing.of(others).p95 <= 100)
    for name, url in {
        "catalogue": f"cluster/{stack.fsid}/metrics",
        "latest fill and latency": f"cluster/{stack.fsid}/metrics/latest?scope=osd&measures=fill,latency",
    }.items():
        stack.api.time_of(url)
        calls = [stack.api.time_of(url) for _ in range(CALLS)]
        report.rows[f"{name}, {calls[0][1]} bytes"] = Timing.of([took for took, _ in calls])
    return report


def _fill(stack: Stack, osds: list[int]) -> int:
    """Write the whisper files that carbon would have; returns their number."""
    root = Path(stack.server.directory / "graphite" / "whisper")
    step = METRICS_INTERVAL
    last = int(time.time()) // step * step
    for number in osds:
        for name in SERIES:
            series = f"ceph.cluster.{stack.fsid}.osd.{number}.osd.{name}"
            path = root / (series.replace(".", "/") + ".wsp")
            path.parent.mkdir(parents=True, exist_ok=True)
            if not path.exists():
                whisper.create(str(path), [(step, 360)], sparse=True)
            points = [(last - step * back, random.random()) for back in range(POINTS)]
            # Some minutes ahead, so that they stay fresh for the whole run.
            points += [(last + step * ahead, random.random()) for ahead in range(1, POINTS)]
            whisper.update_many(str(path), points, now=last + step * POINTS)
    return len(osds) * len(SERIES)


def _others(api: Api, fsid: str, took: list[float], done: threading.Event) -> None:
    """The latency that a second client sees."""
    while not done.is_set():
        took.append(api.time_of(f"cluster/{fsid}")[0])
        time.sleep(0.01)
