"""`/graphite/render` beside graphite-web 1.1.10: the same whisper files, worker settings and client."""

from __future__ import annotations

import json
import math
import statistics
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urlencode

import urllib3
import whisper

from calamari_demo.processes import wait_until
from calamari_demo.server import ADMIN, CalamariServer

from .client import Api
from .graphite_web import graphite_web
from .report import Report, Timing
from .stack import scratch

SERIES = 100
STEP, DAY = 60, 86400
CALLS = {1: 60, 10: 40, 100: 16}
FORMATS = ("json", "png")
LIGHT_SECONDS = 6.0
WEB, PEER = 10, 20
"""Offsets of the ports."""

Get = Callable[[str], bytes]


def run() -> Report:
    """One client; calls alternate between the two, so that other load affects both."""
    report = Report(
        "graphite_render", "/graphite/render of 24 h (1,440 points) beside graphite-web 1.1.10"
    )
    with scratch() as (directory, port):
        files = directory / "graphite" / "whisper"
        names = _fill(files)
        with (
            _calamari(directory / "srv", files.parent, port + WEB) as ours,
            graphite_web(directory / "peer", files, port + PEER) as url,
        ):
            theirs = _getter(url, {})
            assert wait_until(lambda: _responds(theirs), 60, 0.2), "graphite-web does not start"
            for form in FORMATS:
                for count, calls in CALLS.items():
                    _compare(report, ours, theirs, names[:count], form, calls)
            _light_calls(report, ours, theirs, names)
    return report


def _compare(
    report: Report, ours: Get, theirs: Get, names: list[str], form: str, calls: int
) -> None:
    def path() -> str:
        now = int(time.time())
        times = {"from": now - DAY, "until": now, "noCache": 1}
        return "/render?" + urlencode({"target": names, "format": form, **times}, doseq=True)

    _same(ours, theirs, path())
    took: dict[str, list[float]] = {"Calamari": [], "graphite-web": []}
    for _ in range(calls):
        for who, get in (("Calamari", ours), ("graphite-web", theirs)):
            url = path()
            start = time.perf_counter()
            get(url)
            took[who].append(time.perf_counter() - start)
    what = f"{form} {len(names)}"
    for who, seconds in took.items():
        report.rows[f"{what}, {who}"] = Timing.of(seconds)
    ratio = statistics.median(took["graphite-web"]) / statistics.median(took["Calamari"])
    report.rows[f"{what}: times faster"] = round(ratio, 2)
    report.aim(f"{what}: p50 no slower", ratio >= 1)
    if what == "json 100":
        report.aim(f"{what}: 3 x faster", ratio >= 3)


def _same(ours: Get, theirs: Get, path: str) -> None:
    """Only equal responses are comparable."""
    first, second = ours(path), theirs(path)
    if first.startswith(b"\x89PNG"):
        assert second.startswith(b"\x89PNG")
    else:
        assert json.loads(first) == json.loads(second)


def _light_calls(report: Report, ours: Get, theirs: Get, names: list[str]) -> None:
    """Latency of a small call while another client keeps rendering the largest graph."""
    heavy = "/render?" + urlencode({"target": names, "from": "-24h", "noCache": 1}, doseq=True)
    timings = {}
    for who, get in (("Calamari", ours), ("graphite-web", theirs)):
        done = threading.Event()
        other = threading.Thread(target=_repeat, args=(get, heavy, done))
        other.start()
        took = []
        try:
            deadline = time.monotonic() + LIGHT_SECONDS
            while time.monotonic() < deadline:
                start = time.perf_counter()
                get("/version")
                took.append(time.perf_counter() - start)
                time.sleep(0.02)
        finally:
            done.set()
            other.join()
        timings[who] = Timing.of(took)
        report.rows[f"/version while 100 are drawn, {who}"] = timings[who]
    met = timings["Calamari"].p95 <= timings["graphite-web"].p50 / 10
    report.aim("other calls wait at most a tenth as long as with graphite-web", met)


def _repeat(get: Get, path: str, done: threading.Event) -> None:
    while not done.is_set():
        get(path)


@contextmanager
def _calamari(directory: Path, storage: Path, port: int) -> Iterator[Get]:
    """The web process alone: metrics need no other service."""
    settings = {
        "graphite": {"storage_path": str(storage), "carbon_query": ""},
        "calamari_web": {"workers": "1"},
    }
    server = CalamariServer(directory, port, directory / "no-salt", settings)
    server.configure()
    server.initialize()
    server.launch("web")
    try:
        server.wait_ready("web")
        api = Api(server.url, ADMIN, server.password())
        yield _getter(f"{server.url}/graphite", api.headers)
    finally:
        server.stop()


def _getter(url: str, headers: dict[str, str]) -> Get:
    pool = urllib3.PoolManager(maxsize=2, headers=headers)

    def get(path: str) -> bytes:
        reply = pool.request("GET", url + path, timeout=60, retries=False)
        if reply.status != 200:
            raise RuntimeError(f"{url}{path[:100]}: {reply.status} {reply.data[:200]!r}")
        return reply.data

    return get


def _responds(get: Get) -> bool:
    try:
        return bool(get("/render?format=json"))
    except (urllib3.exceptions.HTTPError, RuntimeError):
        return False


def _fill(directory: Path) -> list[str]:
    """Series as hosts send them: one point a minute, the last of them not there yet."""
    last = int(time.time()) // STEP * STEP - STEP
    times = range(last - 2 * DAY + STEP, last + 1, STEP)
    names = []
    for number in range(SERIES):
        name = f"servers.host{number // 10}.cpu.cpu{number}.user"
        path = directory.joinpath(*name.split(".")).with_suffix(".wsp")
        path.parent.mkdir(parents=True, exist_ok=True)
        whisper.create(str(path), [(STEP, 2 * DAY // STEP), (900, 7 * DAY // 900)])
        points = [(at, 50 + 49 * math.sin(at / 7001 + number) + at % 13 / 7) for at in times]
        whisper.update_many(str(path), points)
        names.append(name)
    return names
