"""Three hundred simulated hosts of three clusters in front of a real salt-master and Calamari."""

from __future__ import annotations

import os
import time

import psutil

from calamari_demo import processes
from calamari_demo.server import ADMIN
from calamari_sim.control import Shape
from calamari_sim.stack import SimulatedStack

from .client import Api
from .report import Report, Timing
from .stack import scratch

SHAPE = Shape(hosts=300, clusters=3, osds_per_host=4)
IDLE_SECONDS = 30
CHANGES = 20
START_TIMEOUT = 600


def run() -> Report:
    """Time to accept all hosts, idle cost, and the latency of a change."""
    report = Report("many_hosts", "300 simulated hosts, 3 clusters, 1,200 OSDs: what it costs")
    with scratch() as (directory, port):
        stage = SimulatedStack(directory, port, SHAPE, say=print)
        began = time.monotonic()
        stage.start(START_TIMEOUT)
        try:
            report.rows["all admitted and shown after"] = f"{time.monotonic() - began:.0f} s"
            measure(stage, report)
        finally:
            stage.stop()
    return report


def measure(stage: SimulatedStack, report: Report) -> None:
    """Fill in a report on a stage that is up."""
    cost = idle_cost(stage, IDLE_SECONDS)
    for name, (share, resident) in cost.items():
        report.rows[f"{name} idle"] = f"{share:.1f} % of a core, {resident} MiB resident"
    share, _ = cost["cthulhu"]
    report.rows["load of the machine meanwhile"] = round(os.getloadavg()[0], 1)
    report.aim("cthulhu <= 25 % of a core when idle", share <= 25)
    api = Api(stage.server.url, ADMIN, stage.server.password())
    report.rows["PATCH osd until complete"] = Timing.of(_changes(stage, api))
    servers = api.get("server")
    report.rows["GET server, all of them"] = Timing.of(
        [api.time_of("server")[0] for _ in range(CHANGES)]
    )
    report.aim("every host is managed", len([row for row in servers if row["managed"]]) == 300)
    status = stage.tell("status")
    report.rows["events sent by the hosts"] = status["sent"]
    report.aim("salt-master received every event", status["not_taken"] == 0)


def idle_cost(stage: SimulatedStack, seconds: float) -> dict[str, tuple[float, int]]:
    """Process to percent of one core and resident MiB, without any API calls."""
    pids = {name: pid for name, pid in stage.pids().items() if pid is not None}
    before = {name: _cpu_seconds(pid) for name, pid in pids.items()}
    began = time.monotonic()
    time.sleep(seconds)
    passed = time.monotonic() - began
    return {
        name: (100 * (_cpu_seconds(pid) - before[name]) / passed, _resident(pid))
        for name, pid in pids.items()
        if processes.is_alive(pid)
    }


def _cpu_seconds(pid: int) -> float:
    times = psutil.Process(pid).cpu_times()
    return times.user + times.system


def _resident(pid: int) -> int:
    return psutil.Process(pid).memory_info().rss // 2**20


def _changes(stage: SimulatedStack, api: Api) -> list[float]:
    fsid = stage.tell("status")["clusters"]["cluster1"]["fsid"]
    took = []
    for number in range(CHANGES):
        path = f"cluster/{fsid}/osd/{number // 2}"
        began = time.perf_counter()
        reply = api.call("PATCH", path, {"in": bool(number % 2)})
        row = api.finish(reply.json()["request_id"])
        took.append(time.perf_counter() - began)
        if row["error"]:
            raise RuntimeError(row["error_message"])
    return took
