"""A server with two years of 20 busy clusters, beside a new one, on SQLite and on PostgreSQL.

Both run at once in front of the same simulated hosts, so they have the same present state.
`old_payloads` and `old_history` have the rates.
"""

from __future__ import annotations

import json
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from datetime import UTC, datetime, timedelta
from itertools import chain
from os import environ
from pathlib import Path
from typing import Any

from calamari_demo import processes
from calamari_demo.errors import DemoError
from calamari_demo.server import ADMIN, CalamariServer
from calamari_sim.control import Shape
from calamari_sim.simulation import clusters_of
from calamari_sim.stack import SimulatedStack
from tests.fixtures.private_postgres import PrivatePostgres

from . import old_lists, usage
from .client import Api
from .report import Report, Timing
from .stack import scratch

SHAPE = Shape(hosts=60, clusters=20, osds_per_host=4)
KINDS = ("SQLite", "PostgreSQL")
STARTS = 3
MOST = 2.0
TIMEOUT = 1800
POSTGRESQL_OFFSET = 20

Clusters = list[dict[str, Any]]


class Server(CalamariServer):
    """A `new` or an `old` server, with one web worker and without metrics."""

    def __init__(self, age: str, directory: Path, port: int, salt: Path, url: str | None) -> None:
        database = {"database": {"url": url}} if url else {}
        super().__init__(directory, port, salt, {"calamari_web": {"workers": "1"}, **database})
        del self.services["calamari-minion"]
        self.age = age
        self.api: Api

    def database(self, *words: str) -> str:
        """Run `old_database` on this server's database, and return its output."""
        argv = [sys.executable, "-m", f"{__package__}.old_database", *words]
        environment = environ | self.environment()
        return subprocess.check_output(argv, env=environment, text=True, start_new_session=True)

    def write_past(self, clusters: Clusters) -> None:
        self.configure()
        self.initialize()
        self.database(self.age, json.dumps(clusters))

    def start(self) -> None:
        super().start()
        self.api = Api(self.url, ADMIN, self.password())

    def wait_for_fleet(self) -> None:
        def has_all() -> bool:
            reply = self.api.call("GET", old_lists.FLEET)
            return reply.status == 200 and len(reply.json()) == SHAPE.clusters

        if not processes.wait_until(has_all, TIMEOUT, 0.05):
            raise RuntimeError(f"The {self.age} server does not show all clusters")

    def has_pruned(self) -> bool:
        expired = self.api.get(f"audit?limit=1&until={_ago(days=366)}")["count"]
        return not expired and "Pruning took" in (self.log_dir / "cthulhu.log").read_text()

    def time_of(self, method: str, path: str) -> float:
        """Return the seconds of a call, whatever its answer is."""
        began = time.perf_counter()
        self.api.call(method, path)
        return time.perf_counter() - began

    def time_of_start(self) -> tuple[float, float]:
        """Restart cthulhu and the web process. Return elapsed and CPU seconds until the fleet."""
        names = "web", "cthulhu"
        processes.end(self.directory, names, timeout=30)
        began = time.perf_counter()
        for name in names:
            self.launch(name)
        for name in names:
            self.wait_ready(name)
        self.wait_for_fleet()
        elapsed = time.perf_counter() - began
        return elapsed, sum(usage.cpu_seconds(self.directory, name) for name in names)


def run() -> Report:
    report = Report("old_server", "two years of 20 busy clusters, beside a new database")
    clusters = _clusters()
    with scratch() as (directory, port), ExitStack() as stack:
        stage = SimulatedStack(directory, port, SHAPE)  # its own server is not started
        stack.callback(stage.stop)
        pairs = {kind: stack.enter_context(_servers(stage, kind, port)) for kind in KINDS}
        with ThreadPoolExecutor() as pool:
            pasts = [pool.submit(it.write_past, clusters) for it in chain(*pairs.values())]
            _start_hosts(stage)
            for past in pasts:
                past.result()
        for kind, (new, old) in pairs.items():
            _at_once(Server.start, (new, old))
            _prune(report, kind, new, old)
            _lists(report, kind, new, old, clusters)
            _starts(report, kind, new, old)
            _at_once(Server.stop, (new, old))
    return report


def _at_once(function: Callable[[Server], None], servers: Iterable[Server]) -> None:
    with ThreadPoolExecutor() as pool:
        list(pool.map(function, servers))


def _start_hosts(stage: SimulatedStack) -> None:
    stage.salt.start()
    # On a busy machine, the simulator takes longer than the stack waits
    with suppress(DemoError):
        stage.start_hosts()
    if not processes.wait_until(lambda: _answers(stage), TIMEOUT, 0.5):
        raise RuntimeError("The simulator does not answer")
    stage.copy_keys()


def _answers(stage: SimulatedStack) -> bool:
    try:
        stage.tell("status")
    except OSError:
        return False
    return True


def _clusters() -> Clusters:
    return [
        {
            "fsid": cluster.fsid,
            "name": name,
            "fqdns": [f"{host}.{name}.sim" for host in cluster.hosts],
            "osds": len(cluster.osds),
        }
        for name, cluster in clusters_of(SHAPE).items()
    ]


@contextmanager
def _servers(stage: SimulatedStack, kind: str, port: int) -> Iterator[list[Server]]:
    """Yield the new and the old server. Each has a PostgreSQL of its own, or none."""
    servers = []
    with ExitStack() as stack:
        for number, age in enumerate(("new", "old")):
            url = None
            if kind == "PostgreSQL":
                postgres = PrivatePostgres(port + POSTGRESQL_OFFSET + number)
                stack.callback(postgres.destroy)
                postgres.start()
                postgres.create_database()
                url = postgres.url
            directory = stage.directory / f"{kind}-{age}"
            servers.append(Server(age, directory, port + number, stage.salt.master_config, url))
            stack.callback(servers[-1].stop)
        yield servers


def _prune(report: Report, kind: str, new: Server, old: Server) -> None:
    """Wait until both have pruned. Meanwhile, time a call that writes and one that asks cthulhu."""
    began = time.monotonic()
    writes, reads = [], []
    while not (old.has_pruned() and new.has_pruned()):
        if time.monotonic() - began > TIMEOUT:
            raise RuntimeError("Pruning has not ended")
        writes.append(old.time_of("DELETE", "auth/token/none"))  # the audit trail records it
        reads.append(old.time_of("GET", "request?limit=1"))
        time.sleep(0.5)
    report.rows[f"{kind}: from the start until the backlog is pruned, s"] = round(
        time.monotonic() - began
    )
    report.rows[f"{kind}: a write meanwhile"] = Timing.of(writes)
    report.rows[f"{kind}: a read through cthulhu meanwhile"] = Timing.of(reads)
    new.database("sizes")
    for table, size in json.loads(old.database("sizes")).items():
        report.rows[f"{kind}: table {table}"] = size


def _lists(report: Report, kind: str, new: Server, old: Server, clusters: Clusters) -> None:
    for server in (new, old):
        server.wait_for_fleet()
        for cluster in clusters[::4]:
            reply = server.api.call(
                "PATCH", f"cluster/{cluster['fsid']}", {"labels": {"site": "north"}}
            )
            if reply.status >= 300:
                raise RuntimeError(reply.data)
    values = {
        "fsid": clusters[0]["fsid"],
        "fqdn": clusters[0]["fqdns"][0],
        "yesterday": _ago(days=1),
        "an_hour_ago": _ago(hours=1),
    }
    groups = {
        "the fleet and what is read whole": old_lists.WHOLE,
        "first pages": tuple(old_lists.lists_of(new.api)),
        "filtered first pages": old_lists.FILTERED,
        "searches for a text": old_lists.SEARCHES,
    }
    for title, paths in groups.items():
        found = {path: old_lists.compare(new.api, old.api, path, values) for path in paths}
        timed = {path: it for path, it in found.items() if not isinstance(it, str)}
        report.rows |= {f"{kind}: {path}, ms": it.row() for path, it in timed.items()}
        if untimed := {path: it for path, it in found.items() if isinstance(it, str)}:
            report.rows[f"{kind}: {title} that were not timed"] = untimed
        is_met = all(it.ratio <= MOST for it in timed.values())
        report.aim(f"{kind}, {title} ({len(timed)}): at most {MOST:g} times as long", is_met)


def _starts(report: Report, kind: str, new: Server, old: Server) -> None:
    rounds = [(*new.time_of_start(), *old.time_of_start()) for _ in range(STARTS)]
    medians = [statistics.median(each) for each in zip(*rounds, strict=True)]
    for title, (of_new, of_old) in {"elapsed": medians[0::2], "CPU": medians[1::2]}.items():
        figures = {"new": of_new, "old": of_old, "ratio": of_old / of_new}
        report.rows[f"{kind}: the start, {title}, s"] = {
            name: round(it, 2) for name, it in figures.items()
        }
        report.aim(
            f"{kind}, the start, {title}: at most {MOST:g} times as long", of_old <= MOST * of_new
        )


def _ago(**duration: float) -> str:
    return f"{datetime.now(UTC) - timedelta(**duration):%Y-%m-%dT%H:%M:%SZ}"
