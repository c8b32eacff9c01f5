"""Twenty clusters that are connected by address and key, one of them with 10,000 OSDs."""

from __future__ import annotations

import statistics
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from calamari_agent.protocol.caps import MANAGE
from calamari_demo import ports, processes
from calamari_demo.big_cluster import create_big_cluster
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import GIB, ClusterSpec, PoolSpec
from calamari_demo.salt_cluster import SaltCluster
from calamari_demo.server import ADMIN, CalamariServer

from . import usage
from .client import Api
from .report import Report, Timing
from .stack import CARBON_OFFSET, PORTS, SALT_OFFSET, WEB_OFFSET, Stack, calamari, scratch

SMALL = 19
SETTLE, MEASURED = 80, 120
LONGEST_PERIOD = 600
"""Seconds between two searches for mirrored images. The first falls into SETTLE."""
MAX_CPU_PERCENT, MAX_MEMORY_MB = 0.5, 40
CALLS, CHANGES = 30, 10
LISTS = ("osd", "pool", "osd?limit=100&sort=-reweight,server", "pg?page=300&page_size=100")
ALIKE = 1.25
"""Two series of the same work differ by less than this factor."""


def run() -> Report:
    report = Report("connections", f"{SMALL + 1} connections to real monitors, without agents")
    with scratch() as (directory, port), without_agents(directory / "own", port) as server:
        small = _small_clusters(directory)
        connect(server, small[0])
        cpu_of_one, memory_of_one = _at_rest(directory / "own")
        for cluster in small[1:]:
            connect(server, cluster)
        cpu, memory = _at_rest(directory / "own")
        each_cpu = (cpu - cpu_of_one) / (SMALL - 1)
        each_memory = (memory - memory_of_one) / (SMALL - 1)
        report.rows |= {
            "the whole server with one small cluster: CPU, % of one core": round(cpu_of_one, 2),
            "the whole server with one small cluster: PSS, MB": round(memory_of_one),
            "each further small cluster: CPU, % of one core": round(each_cpu, 3),
            "each further small cluster: PSS, MB": round(each_memory, 1),
        }
        report.aim(f"each small one: <= {MAX_CPU_PERCENT} % of a core", each_cpu <= MAX_CPU_PERCENT)
        report.aim(f"each small one: <= {MAX_MEMORY_MB} MB", each_memory <= MAX_MEMORY_MB)
        _big_one(report, server, small[0], directory)
    return report


@contextmanager
def without_agents(directory: Path, port: int) -> Iterator[CalamariServer]:
    salt = SaltCluster(directory / "salt", [], port + SALT_OFFSET)
    salt.configure_master()
    salt.start_master()
    settings = {"graphite": {"interval": "60"}}
    server = CalamariServer(
        directory, port + WEB_OFFSET, salt.master_config, settings, carbon_port=port + CARBON_OFFSET
    )
    try:
        server.configure()
        server.initialize()
        server.start()
        yield server
    finally:
        server.stop()
        salt.stop()


def _small_clusters(directory: Path) -> list[CephCluster]:
    """Each has a monitor, a manager and an OSD. Their ports are claimed until the process ends."""

    def create(number: int, base_port: int) -> CephCluster:
        pools = (PoolSpec("rbd", 8),)
        spec = ClusterSpec(base_port, mons=1, osds=1, hosts=1, osd_size=GIB, pools=pools)
        return CephCluster.create(directory / f"c{number}", spec)

    bands = [ports.claim_band(PORTS, 9000, 21_000).start for _ in range(SMALL)]
    with ThreadPoolExecutor(2) as pool:
        return list(pool.map(create, range(SMALL), bands))


def connect(server: CalamariServer, cluster: CephCluster, profile: dict[str, str] = MANAGE) -> None:
    caps = [word for pair in profile.items() for word in pair]
    (made,) = cluster.command("auth get-or-create", entity="client.bench", caps=caps)
    body = {"mon_host": cluster.spec.mon_address(0), "user": "client.bench", "key": made["key"]}
    reply = server.admin().post("connection", body)
    if reply.status_code != 201:
        raise RuntimeError(reply.text)
    server.wait_for_cluster(cluster.fsid)


def _at_rest(directory: Path) -> tuple[float, float]:
    """CPU in percent of one core, and PSS in MB, of all the server's processes and salt-master.

    The extra work of the first seconds counts as if all of it recurred in each LONGEST_PERIOD.
    """

    def percent_during(seconds: float) -> float:
        began, before = time.monotonic(), cpu_seconds()
        time.sleep(seconds)
        return (cpu_seconds() - before) / (time.monotonic() - began) * 100

    def cpu_seconds() -> float:
        return sum(processes.cpu_seconds(each.pid) for each in processes.find(directory))

    first, steady = percent_during(SETTLE), percent_during(MEASURED)
    percent = steady + max(0.0, first - steady) * SETTLE / LONGEST_PERIOD
    return percent, sum(usage.memory(each.pid)[1] for each in processes.find(directory))


def _big_one(report: Report, server: CalamariServer, small: CephCluster, directory: Path) -> None:
    """A second server has agents on the same cluster, and the two are called in turns."""
    port = ports.claim_band(PORTS).start
    big = create_big_cluster(directory / "big", port, say=print)
    began = time.monotonic()
    connect(server, big)
    report.rows["10,000 OSDs: from the POST to the OSD list, s"] = round(
        time.monotonic() - began, 1
    )
    connected = Stack(Api(server.url, ADMIN, server.password()), big.fsid, big, server)
    with calamari(big, directory / "agents", port) as with_agents:
        for path in LISTS:
            ours, theirs = _in_turns(connected, with_agents, path)
            report.rows[f"10,000 OSDs, {path}: connected"] = Timing.of(ours)
            report.rows[f"10,000 OSDs, {path}: with agents"] = Timing.of(theirs)
            ratio = statistics.median(ours) / statistics.median(theirs)
            report.aim(
                f"{path}: as fast as with agents ({ratio:.2f} of their time)", ratio <= ALIKE
            )
    for label, cluster in (("a small cluster", small), ("10,000 OSDs", big)):
        shown = Timing.of(_until_shown(connected.api, cluster))
        report.rows[f"{label}: from `osd out` or `osd in` until REST shows it"] = shown
        if cluster is small:
            report.aim(f"{label}: shown within 2 s", shown.p95 <= 2000)


def _in_turns(one: Stack, other: Stack, path: str) -> tuple[list[float], list[float]]:
    pairs = [
        [each.api.time_of(f"cluster/{each.fsid}/{path}")[0] for each in (one, other)]
        for _ in range(CALLS + 1)
    ]
    return [pair[0] for pair in pairs[1:]], [pair[1] for pair in pairs[1:]]


def _until_shown(api: Api, cluster: CephCluster) -> list[float]:
    """Counted from the command's return, because the monitors take up to a second to commit it."""
    took = []
    with cluster.commands() as command:
        for number in range(CHANGES):
            wanted = number % 2 == 1
            command("osd in" if wanted else "osd out", ids=["0"])
            began = time.perf_counter()
            while bool(api.get(f"cluster/{cluster.fsid}/osd/0")["in"]) != wanted:
                if time.perf_counter() - began > 30:
                    raise RuntimeError("The map did not arrive")
                time.sleep(0.02)
            took.append(time.perf_counter() - began)
            time.sleep(1)
    return took
