"""`calamari serve` with one connection: its start, its cost at rest, and the two `status` commands.

`CALAMARI_BENCH_PEER` names an installed clone of another commit. The two start in turns, and then
rest side by side.
"""

from __future__ import annotations

import os
import re
import statistics
import subprocess
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

import psutil

from calamari_demo import processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec
from cthulhu.config import Config
from tests.fixtures.connected import access_to
from tests.incidents.lab import CEPHS_DEFAULTS

from . import usage
from .client import Api
from .report import Report, Timing
from .stack import WEB_OFFSET, scratch

STARTS, COMMANDS, SETTLE, MEASURED = 3, 9, 60, 120
MEMORY_SAMPLES = 7
"""The median counts, because a job of the minion adds 10 MB while it runs."""
MOST_MB, MOST_PERCENT = 350, 1.5
ALIKE = 1.25
OURS = ""
UNKNOWN_FIELDS, BODIES, MOST_MILLISECONDS = 50_000, 5, 100


class Server:
    def __init__(self, tree: Path, home: Path, port: int) -> None:
        self._programs, self._home, self._port = tree / ".venv/bin", home, port
        self.starts: list[float] = []
        self.api: Api

    @contextmanager
    def running(self) -> Iterator[None]:
        argv = [self._programs / "calamari", "serve", f"--dir={self._home}", f"--port={self._port}"]
        began = time.perf_counter()
        with subprocess.Popen(argv, stdout=subprocess.PIPE, text=True) as process:
            try:
                line = next(line for line in process.stdout or () if "is ready" in line)
                self.starts.append(time.perf_counter() - began)
                if login := re.search(r"(http\S+) +(\w+) / (\w+)$", line):
                    self.api = Api(*login.groups())
                self._pid = process.pid
                yield
            finally:
                process.terminate()
                process.communicate()

    def pids(self) -> Iterator[tuple[str, int]]:
        """Each with the name of its service."""
        yield "serve", self._pid
        for file in sorted(Config.load(self._home / "calamari.conf").run_dir.glob("*.child")):
            first = psutil.Process(int(file.read_text()))
            yield from ((file.stem, each.pid) for each in (first, *first.children(recursive=True)))

    def cpu_seconds(self) -> Counter[str]:
        total: Counter[str] = Counter()
        for name, pid in self.pids():
            total[name] += processes.cpu_seconds(pid)
        return total

    def megabytes(self) -> Counter[str]:
        total: Counter[str] = Counter()
        for name, pid in self.pids():
            total[name] += usage.memory(pid)[1]
        return total

    def time_of_status(self, program: str) -> float:
        environment = os.environ | {
            "CALAMARI_CONFIG": str(self._home / "calamari.conf"),
            "CALAMARI_URL": f"http://127.0.0.1:{self._port}",
            "CALAMARI_TOKEN": self.api.headers["Authorization"].split()[1],
        }
        began = time.perf_counter()
        subprocess.check_output([self._programs / program, "status"], env=environment)
        return time.perf_counter() - began


def run() -> Report:
    report = Report("small_server", "`calamari serve` with a connection to one small cluster")
    trees = {OURS: Path(__file__).parents[1]}
    if peer := os.environ.get("CALAMARI_BENCH_PEER"):
        commit = subprocess.check_output(["git", "-C", peer, "rev-parse", "--short=8", "HEAD"])
        trees[f"{commit.decode().strip()}: "] = Path(peer)
    with scratch() as (directory, port), ExitStack() as stack:
        ceph = CephCluster.create(directory / "ceph", ClusterSpec(port, extra_conf=CEPHS_DEFAULTS))
        ceph.wait_for_health()
        access = access_to(ceph, "manage")
        servers = {
            label: Server(tree, directory / f"home{number}", port + WEB_OFFSET + number)
            for number, (label, tree) in enumerate(trees.items())
        }
        # Both run at once, or they would choose the same ports
        for server in servers.values():
            stack.enter_context(server.running())
        for server in servers.values():
            if (reply := server.api.call("POST", "connection", access)).status != 201:
                raise RuntimeError(reply.data)
        stack.close()
        for server in [*servers.values()] * STARTS:
            with server.running():
                pass
        _starts(report, servers)
        for server in servers.values():
            stack.enter_context(server.running())
        _at_rest(report, servers, ceph.fsid)
        _status(report, servers)
        _unknown_fields(report, servers, ceph.fsid)
    return report


def _starts(report: Report, servers: dict[str, Server]) -> None:
    for label, server in servers.items():
        report.rows[f"{label}first start, s"] = round(server.starts[0], 1)
        report.rows[f"{label}later starts"] = Timing.of(server.starts[1:])


def _at_rest(report: Report, servers: dict[str, Server], fsid: str) -> None:
    time.sleep(SETTLE)
    for server in servers.values():
        if server.api.get(f"connection/{fsid}")["state"] != "connected":
            raise RuntimeError("The cluster is not connected")
        for resource in ("osd", "pool", "health"):
            server.api.time_of(f"cluster/{fsid}/{resource}")
    before = {label: server.cpu_seconds() for label, server in servers.items()}
    samples: dict[str, list[Counter[str]]] = {label: [] for label in servers}
    for _ in range(MEMORY_SAMPLES):
        time.sleep(MEASURED / MEMORY_SAMPLES)
        for label, server in servers.items():
            samples[label].append(server.megabytes())
    totals = {}
    for label, server in servers.items():
        used = server.cpu_seconds() - before[label]
        memory = sorted(samples[label], key=Counter.total)[MEMORY_SAMPLES // 2]
        percent = Counter({name: 100 * seconds / MEASURED for name, seconds in used.items()})
        for title, parts, digits in (("PSS, MB", memory, 0), ("CPU, % of one core", percent, 2)):
            figures = {"all": parts.total(), **parts}
            report.rows[label + title] = {name: round(n, digits) for name, n in figures.items()}
        totals[label] = memory.total(), percent.total()
    our_memory, our_cpu = totals.pop(OURS)
    report.aim(f"at most {MOST_MB} MB", our_memory <= MOST_MB)
    report.aim(f"at most {MOST_PERCENT} % of a core", our_cpu <= MOST_PERCENT)
    for their_memory, their_cpu in totals.values():
        report.aim("no more memory than the peer", our_memory <= their_memory)
        report.aim("no more CPU than the peer", our_cpu <= their_cpu)


def _status(report: Report, servers: dict[str, Server]) -> None:
    programs = "calamari-ctl", "calamari"
    by_server: dict[str, list[list[float]]] = {label: [] for label in servers}
    for label, server in [*servers.items()] * COMMANDS:
        by_server[label].append([server.time_of_status(name) for name in programs])
    for label, rounds in by_server.items():
        for name, seconds in zip(programs, zip(*rounds, strict=True), strict=True):
            report.rows[f"{label}{name} status"] = Timing.of(seconds)
        if label == OURS:
            ratio = statistics.median(local / remote for local, remote in rounds)
            report.aim(f"calamari-ctl: at most {ALIKE} times calamari's time", ratio <= ALIKE)


def _unknown_fields(report: Report, servers: dict[str, Server], fsid: str) -> None:
    """Measure the CPU time of all processes for each refusal. The first is the first since the start."""
    body = {f"f{number}": 1 for number in range(UNKNOWN_FIELDS)}
    for label, server in servers.items():
        milliseconds = []
        for _ in range(BODIES):
            before = server.cpu_seconds()
            reply = server.api.call("POST", f"cluster/{fsid}/pool", body)
            if reply.status != 400:
                raise RuntimeError(f"{reply.status}: {reply.data[:200]!r}")
            milliseconds.append(round(1000 * (server.cpu_seconds() - before).total()))
        report.rows[f"{label}{UNKNOWN_FIELDS} unknown fields, ms of CPU"] = milliseconds
        if label == OURS:
            text = f"unknown fields: refused within {MOST_MILLISECONDS} ms of CPU"
            report.aim(text, max(milliseconds) <= MOST_MILLISECONDS)
