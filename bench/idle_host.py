"""What all of Calamari costs a Ceph host on which nothing happens: the minion, its agent, Diamond."""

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

from . import spent
from .report import Report
from .stack import CARBON_OFFSET, SALT_OFFSET, calamari, scratch

OSDS = 12
INTERVAL = 60
SETTLES = 40
MEASURED = 2 * INTERVAL
LOOK = 0.25
MEMORY_EVERY = 5.0
MOST_CPU_PERCENT, MOST_MEMORY_MB = 1.0, 150


def run() -> Report:
    """As shipped, and with Salt's own salt-minion in the place of ours."""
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
            _measure(report, "Salt's own program: ", names)
            diamond.stop()
    report.aim(f"<= {MOST_CPU_PERCENT:g} % of one core", cpu <= MOST_CPU_PERCENT)
    report.aim(f"<= {MOST_MEMORY_MB} MB PSS between heartbeats", memory <= MOST_MEMORY_MB)
    report.aim("no new process but a heartbeat's each minute", started <= MEASURED // INTERVAL)
    return report


def _measure(report: Report, what: str, names: dict[str, Path]) -> tuple[float, float, int]:
    """CPU in percent of one core, PSS in MB, and how many processes were started."""
    time.sleep(SETTLES)

    def found() -> set[int]:
        return {pid for name, directory in names.items() for pid in spent.pids(directory, name)}

    began, next_memory = time.monotonic(), 0.0
    before = {name: spent.cpu_seconds(directory, name) for name, directory in names.items()}
    seen = at_first = found()
    held = []
    while time.monotonic() < began + MEASURED:
        time.sleep(LOOK)
        now = found()
        seen = seen | now
        if time.monotonic() > next_memory and now <= at_first:
            next_memory = time.monotonic() + MEMORY_EVERY
            held.append(sum(spent.memory(pid)[1] for pid in now))
    took = time.monotonic() - began
    cpu = {
        name: (spent.cpu_seconds(directory, name) - before[name]) / took * 100
        for name, directory in names.items()
    }
    memory, started = statistics.median(held), len(seen - at_first)
    for name, percent in cpu.items():
        report.rows[f"{what}{name.partition('.')[0]}, CPU, % of one core"] = round(percent, 2)
    report.rows[f"{what}PSS between heartbeats, MB"] = round(memory, 1)
    report.rows[f"{what}processes started in {MEASURED} s"] = started
    return sum(cpu.values()), memory, started
