"""Prometheus' endpoint and the server's collector with 10,000 OSDs.

Those OSDs exist only in the map, and report no figures. So what depends on figures is measured in
this process, on the manager's real replies with a size filled in.
"""

from __future__ import annotations

import gzip
import threading
import time
from collections.abc import Mapping
from typing import Any

import msgspec

from calamari_agent import ceph_conf
from calamari_agent.mon_client import RadosClient, Reply, Target
from calamari_agent.settings import Settings
from calamari_agent.usage import statistics as agent
from calamari_diamond.connected import MAX_SERIES, Collector
from calamari_diamond.handler import CalamariHandler
from cthulhu.monitoring.prometheus.families import Families
from cthulhu.monitoring.prometheus.statistics import Statistics, of_usage

from .report import Report, Timing
from .stack import Stack

URL = "../../metrics/prometheus"
CALLS = 10


class _Filled(RadosClient):
    def raw(
        self, request: Mapping[str, Any], inbuf: bytes = b"", target: Target | None = None
    ) -> Reply:
        code, out, message = super().raw(request, inbuf, target)
        return code, out.replace(b'"kb":0,', b'"kb":7812500000,'), message


class _Unsent(CalamariHandler):
    """carbon would create 40,000 files; `carbon_load` measures that."""

    def _send(self, data: bytes, points: int) -> bool:
        self.counters["points_sent"] += points
        return True


def run(stack: Stack) -> Report:
    report = Report("prometheus", "scrapes and collection with 10,000 OSDs")
    _scrapes(stack, report)
    settings = Settings(ceph_conf=(str(stack.ceph_conf),), client_name="client.admin")
    conf = ceph_conf.of_monitor(settings, stack.fsid)
    with _Filled(settings, conf) as client:
        _query(client, report)
    handler = _Unsent({"spool_dir": stack.server.directory / "spool", "max_series": MAX_SERIES})
    whisper = stack.server.directory / "none"
    collector = Collector(
        stack.fsid, lambda _: _Filled(settings, conf), lambda: [handler], 60, whisper
    )
    _collection(collector, handler, report)
    return report


def _scrapes(stack: Stack, report: Report) -> None:
    def scrape() -> float:
        return stack.api.time_of(URL, **{"Accept-Encoding": "gzip"})[0]

    report.rows["first scrape, ms"] = round(scrape() * 1000)
    deadline = time.monotonic() + 90
    while b"ceph_osd_numpg" not in (text := stack.api.call("GET", URL).data):
        assert time.monotonic() < deadline, "the statistics did not arrive"
        time.sleep(2)
    report.rows["series"] = text.count(b"\nceph_")
    report.rows["MB, plain and compressed"] = [
        round(len(it) / 1e6, 1) for it in (text, gzip.compress(text, 1))
    ]
    report.rows["scrape"] = same = Timing.of([scrape() for _ in range(CALLS)])
    after = []
    for word in ("set", "unset") * 2:
        stack.ceph("osd", word, "noscrub")
        time.sleep(5)
        after.append(scrape())
    report.rows["scrape after a new OSD map"] = changed = Timing.of(after)
    report.aim("a scrape: p50 <= 1 s", max(same.p50, changed.p50) <= 1000)


def _query(client: RadosClient, report: Report) -> None:
    began = time.perf_counter()
    reply = agent.read(client, {})
    report.rows["the agent's query, ms"] = round((time.perf_counter() - began) * 1000)
    report.rows["its result, kB"] = len(msgspec.msgpack.encode(reply)) // 1000
    began, out = time.process_time(), Families("f" * 36)
    of_usage(out, msgspec.convert(reply, Statistics).of_manager)
    report.rows["rendering it, ms of CPU"] = round((time.process_time() - began) * 1000)
    report.rows["its series"] = sum(family.lines.count("\n") for family in out)


def _collection(collector: Collector, handler: CalamariHandler, report: Report) -> None:
    """This thread stands for the watch of the maps, which shares the interpreter."""
    collector.collect(0)
    time.sleep(1)
    before, began, longest = handler.counters["points_sent"], time.process_time(), 0.0
    thread = threading.Thread(target=collector.collect, args=[60])
    thread.start()
    while thread.is_alive():
        asleep = time.perf_counter()
        time.sleep(0.005)
        longest = max(longest, time.perf_counter() - asleep - 0.005)
    time.sleep(1)
    report.rows["a collection, ms of CPU"] = round((time.process_time() - began) * 1000)
    report.rows["its points"] = handler.counters["points_sent"] - before
    report.rows["longest delay of another thread, ms"] = round(longest * 1000)
    report.aim("a collection delays the watch <= 100 ms", longest <= 0.1)
    handler.close()
    collector.close()
