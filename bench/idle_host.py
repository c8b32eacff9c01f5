"""What Calamari costs on an idle Ceph host: the minion, its agent and Diamond."""

from __future__ import annotations

import statistics
import time
from pathlib import Path
from unittest.mock import patch

from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import GIB, ClusterSpec
from calamari_demo.diamond_hosts import DiamondHosts, diamond_name
from calamari_demo.salt_cluster import SaltCluster, minion_name
from calamari_demo.salt_master import PROGRAMS

from . import usage
from .report import Report
from .stack import CARBON_OFFSET, SALT_OFFSET, calamari, scratch

OSDS = 12
INTERVAL = 60
SETTLE = 40
MEASURED = 2 * INTERVAL
POLL = 0.25
MEMORY_EVERY = 5.0
MAX_CPU_PERCENT, MAX_MEMORY_MB = 1.0, 150


def run() -> Report:
    """As shipped, and with the stock salt-minion instead of ours."""
    report = Report("idle_host", f"an idle host with a monitor and {OSDS} OSDs: all of Calamari")
    with scratch() as (directory, port):
        spec = ClusterSpec(base_port=port, mons=1, osds=OSDS, hosts=1, osd_size=GIB)
        cluster = CephCluster.create(directory / "ceph", spec)
        cluster.wait_for_health()
        [host] = cluster.hosts
        with calamari(cluster, directory, port):
            diamond = DiamondHosts(
                directory / "diamond", cluster.hosts, port + CARBON_OFFSET, INTERVAL
            )
            diamond.start()
            names = {minion_name(host): directory / "salt", diamond_name(host): diamond.directory}
            cpu, memory, started = _measure(report, "", names)
            salt = SaltCluster(directory / "salt", cluster.hosts, port + SALT_OFFSET)
            salt.stop_minion(host)
            with patch.dict(PROGRAMS, clear=True):
                salt.start_minion(host)
            _measure(report, "stock salt-minion: ", names)
            diamond.stop()
    report.aim(f"<= {MAX_CPU_PERCENT:g} % of one core", cpu <= MAX_CPU_PERCENT)
    report.aim(f"<= {MAX_MEMORY_MB} MB PSS between heartbeats", memory <= MAX_MEMORY_MB)
    report.aim("at most one new process a minute (the heartbeat)", started <= MEASURED // INTERVAL)
    return report


def _measure(report: Report, label: str, names: dict[str, Path]) -> tuple[float, float, int]:
    """CPU in percent of one core, PSS in MB, and how many processes were started."""
    time.sleep(SETTLE)

    def found() -> set[int]:
        return {pid for name, directory in names.items() for pid in usage.pids(directory, name)}

    began, next_memory = time.monotonic(), 0.0
    before = {name: usage.cpu_seconds(directory, name) for name, directory in names.items()}
    seen = at_first = found()
    samples = []
    while time.monotonic() < began + MEASURED:
        time.sleep(POLL)
        now = found()
        seen = seen | now
        if time.monotonic() > next_memory and now <= at_first:
            next_memory = time.monotonic() + MEMORY_EVERY
            samples.append(sum(usage.memory(pid)[1] for pid in now))
    took = time.monotonic() - began
    cpu = {
        name: (usage.cpu_seconds(directory, name) - before[name]) / took * 100
        for name, directory in names.items()
    }
    memory, started = statistics.median(samples), len(seen - at_first)
    for name, percent in cpu.items():
        report.rows[f"{label}{name.partition('.')[0]}, CPU, % of one core"] = round(percent, 2)
    report.rows[f"{label}PSS between heartbeats, MB"] = round(memory, 1)
    report.rows[f"{label}processes started in {MEASURED} s"] = started
    return sum(cpu.values()), memory, started
