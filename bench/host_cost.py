"""What all collectors cost on a Ceph host with 24 OSDs, in our runner and in stock Diamond."""

from __future__ import annotations

import socketserver
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from calamari_demo import ports, processes
from calamari_diamond import config

from . import usage
from .report import Report
from .stack import scratch

RECORDING = Path(__file__).resolve().parents[1] / "tests/fixtures/recorded/osd_16.2.15.json"
OSDS = 24
INTERVAL = 60
INTERVALS = 3
MAX_CPU_PERCENT = 2.0
MAX_MEMORY_MB = 150
DIAMOND = str(Path(sys.executable).with_name("diamond"))
PROGRAMS = {
    "ours": ["-m", "calamari_diamond", "--config"],
    "diamond": [DIAMOND, "-f", "--skip-pidfile", "--skip-change-user", "-c"],
}


class Receiver(socketserver.ThreadingTCPServer):
    """Receives points as carbon does, and counts them."""

    allow_reuse_address = True
    daemon_threads = True
    points = 0

    def __init__(self, port: int) -> None:
        super().__init__((ports.LOOPBACK, port), _Counting)


class _Counting(socketserver.StreamRequestHandler):
    server: Receiver

    def handle(self) -> None:
        for _ in self.rfile:
            self.server.points += 1


@contextmanager
def receiver(port: int) -> Iterator[Receiver]:
    server = Receiver(port)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        yield server
    finally:
        server.shutdown()
        server.server_close()


def run() -> Report:
    """Both run at the same time, with the same configuration and each with its own receiver."""
    report = Report("host_cost", f"all collectors of a host with {OSDS} OSDs, every {INTERVAL} s")
    with scratch() as (directory, port), receiver(port) as first, receiver(port + 1) as second:
        carbons = (first, second)
        sockets = directory / "asok"
        simulated = ["-m", "calamari_sim.perf_sockets", str(sockets), str(RECORDING)]
        processes.spawn(
            directory,
            "sockets",
            [sys.executable, *simulated, "--osds", str(OSDS)],
            log=directory / "sockets.log",
        )
        last = sockets / f"ceph-osd.{OSDS - 1}.asok"
        processes.wait_until(last.exists, 20)
        for (name, argv), carbon in zip(PROGRAMS.items(), carbons, strict=True):
            host = config.HostConfig(
                fqdn="node1.example.com",
                carbon_port=carbon.server_address[1],
                interval=INTERVAL,
                spool_dir=directory / name / "spool",
                run_dirs=[str(sockets)],
            )
            config.write(host, directory / name)
            argv = [sys.executable, *argv, str(directory / name / "diamond.conf")]
            processes.spawn(directory, name, argv, log=directory / f"{name}.log")
        time.sleep(INTERVAL)  # startup is not measured
        points = [carbon.points for carbon in carbons]
        before, began = [usage.cpu_seconds(directory, name) for name in PROGRAMS], time.monotonic()
        time.sleep(INTERVAL * INTERVALS)
        took, cpu, rss, pss = time.monotonic() - began, {}, {}, {}
        for number, name in enumerate(PROGRAMS):
            cpu[name] = (usage.cpu_seconds(directory, name) - before[number]) / took * 100
            pids = usage.pids(directory, name)
            rss[name], pss[name] = map(sum, zip(*map(usage.memory, pids), strict=True))
            sent = carbons[number].points - points[number]
            report.rows[f"{name}: processes"] = len(pids)
            report.rows[f"{name}: CPU, % of one core"] = round(cpu[name], 2)
            report.rows[f"{name}: PSS, MB"] = round(pss[name], 1)
            report.rows[f"{name}: points per interval"] = sent // INTERVALS
    # A sum of RSS counts shared pages once per process: it bounds ours, but compares nothing.
    report.rows["ours: RSS, MB"] = round(rss["ours"], 1)
    report.aim(f"<= {MAX_CPU_PERCENT:g} % of one core", cpu["ours"] <= MAX_CPU_PERCENT)
    report.aim(f"<= {MAX_MEMORY_MB} MB RSS", rss["ours"] <= MAX_MEMORY_MB)
    report.aim("less PSS than stock Diamond", pss["ours"] < pss["diamond"])
    return report
