"""A thousand simulated hosts of ten clusters: the server's cost at rest, and a takeover."""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from datetime import UTC, datetime
from typing import Any

from calamari_demo import processes
from calamari_demo.server import ADMIN
from calamari_sim.control import Shape
from calamari_sim.stack import SimulatedStack

from . import usage
from .client import Api
from .report import Report, Timing
from .stack import scratch

HOSTS = int(os.environ.get("BENCH_HOSTS", "1000"))
SHAPE = Shape(hosts=HOSTS, clusters=max(1, HOSTS // 100), osds_per_host=4)
REST = 60
"""Seconds: one round of the scheduled heartbeat, and of salt-master's maintenance."""
SILENT = "host-042"
LATE_WITHIN = 41
"""Three heartbeats, one tick of cthulhu, and a second to ask."""
REPORT_WAIT = 25
"""As in cthulhu.provisioning.agents, which needs a database to be imported."""
TIMEOUT = 600


def run() -> Report:
    question = f"{HOSTS:,} simulated hosts in {SHAPE.clusters} clusters: at rest, and a takeover"
    report = Report("thousand_hosts", question)
    with scratch() as (directory, port):
        stage = SimulatedStack(directory, port, SHAPE, say=print)
        try:
            stage.start(TIMEOUT, copy_keys=True)
            api = Api(stage.server.url, ADMIN, stage.server.password())
            _wait_for_rest(stage)
            _at_rest(stage, api, report)
            _takeover(stage, api, report)
            _answers(stage, api, report)
        finally:
            stage.stop()
    return report


def _wait_for_rest(stage: SimulatedStack) -> None:
    """Until new hosts are no longer sent the agent."""
    before = None
    while before != (before := stage.tell("status")["jobs"]):
        time.sleep(3)


def _at_rest(stage: SimulatedStack, api: Api, report: Report) -> None:
    """Nobody calls the API. One host falls silent, which only the event's time shows later."""
    places = dict.fromkeys(stage.server.services, stage.server.directory)
    places["salt-master"] = stage.salt.directory

    def used() -> dict[str, float]:
        return {name: usage.cpu_seconds(place, name) for name, place in places.items()}

    stage.tell("host_falls_silent", host=SILENT)
    since, sent = datetime.now(UTC), stage.tell("status")["sent"]
    before, began = used(), time.monotonic()
    time.sleep(REST)
    after, passed = used(), time.monotonic() - began
    rate = (stage.tell("status")["sent"] - sent) / passed
    shares = {name: 100 * (after[name] - before[name]) / passed for name in places}
    shares["the whole server"] = whole = sum(shares.values())
    for name, share in shares.items():
        report.rows[f"{name} at rest, % of one core"] = round(share, 1)
    report.rows["events per second"] = round(rate)
    report.rows["CPU time per event, ms"] = round(10 * whole / rate, 2)
    report.rows["load of the machine meanwhile"] = round(os.getloadavg()[0], 1)
    report.aim("the whole server <= 25 % of a core at rest", whole <= 25)

    late = [row for row in _events(api, since) if "is late" in row["message"]]
    delays = [(datetime.fromisoformat(row["when"]) - since).total_seconds() for row in late]
    report.rows["a silent host is late after, s"] = [round(delay) for delay in delays]
    in_time = len(late) == 1 and SILENT in late[0]["message"] and delays[0] <= LATE_WITHIN
    report.aim(f"only the silent host is late, within {LATE_WITHIN} s", in_time)
    stage.tell("host_speaks_again", host=SILENT)
    _wait(lambda: any("regained contact" in row["message"] for row in _events(api, since)))


def _answers(stage: SimulatedStack, api: Api, report: Report) -> None:
    keys = report.rows["GET key"] = Timing.of([api.time_of("key")[0] for _ in range(40)])
    report.aim("GET key p50 <= 50 ms", keys.p50 <= 50 and len(api.get("key")) == HOSTS)
    fsid = stage.tell("status")["clusters"]["cluster0"]["fsid"]

    def fail(osd: int) -> float:
        began = time.monotonic()
        stage.tell("osd_fails", cluster="cluster0", osd=osd)
        _wait(lambda: not api.get(f"cluster/{fsid}/osd/{osd}")["up"], 0.02)
        return time.monotonic() - began

    report.rows["an OSD fails, until REST shows it"] = Timing.of([fail(osd) for osd in range(5)])


def _takeover(stage: SimulatedStack, api: Api, report: Report) -> None:
    before = stage.tell("status")
    stage.take_over()
    since, began = datetime.now(UTC), time.monotonic()
    stage.server.wait_ready("cthulhu")
    logins = before["logins"] + HOSTS
    if not processes.wait_until(lambda: stage.tell("status")["logins"] >= logins, 180, 1.0):
        report.aim("all log in again within 180 s of a takeover", False)
        return
    logged_in = time.monotonic()
    report.rows["takeover: all have logged in again after, s"] = round(logged_in - began)

    def all_report() -> bool:
        current = [row for row in api.get("cluster") if not row["stale"]]
        hosts = [row for row in api.get("server") if row["agent"]["state"] == "ok"]
        return (len(current), len(hosts)) == (SHAPE.clusters, HOSTS)

    _wait(all_report)
    took = time.monotonic() - began
    report.rows["takeover: all have reported after, s"] = round(took)
    report.aim("all report again within 120 s of a takeover", took <= 120)
    # Until cthulhu would have called a host late, or sent it the agent
    until = max(began + LATE_WITHIN, logged_in + REPORT_WAIT) + 5
    time.sleep(max(0.0, until - time.monotonic()))
    alarms = [row["message"] for row in _events(api, since) if row["severity"] != "INFO"]
    jobs = stage.tell("status")["jobs"] - before["jobs"]
    report.rows["takeover: events other than INFO"] = alarms[:10]
    report.rows["takeover: jobs sent to hosts"] = jobs
    report.aim("a takeover causes no warning", not alarms)
    report.aim("a takeover causes at most 10 jobs for each cluster", jobs <= 10 * SHAPE.clusters)


def _events(api: Api, since: datetime) -> list[dict[str, Any]]:
    rows = api.get("event?page_size=1000")["results"]
    return [row for row in rows if datetime.fromisoformat(row["when"]) >= since]


def _wait(condition: Callable[[], bool], interval: float = 1.0) -> None:
    if not processes.wait_until(condition, TIMEOUT, interval):
        raise RuntimeError(f"Still not as expected after {TIMEOUT} s")
