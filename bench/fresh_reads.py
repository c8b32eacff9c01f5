"""A complete read of all buckets and of all subvolumes, by Calamari and the Dashboard in turn.

Cold: cthulhu was restarted and knows no row. Warm: it has just read the list, and reads it again.
The Dashboard keeps no rows, so its one read in a round stands beside both. Ceph's own caches are
warm for both sides.
"""

from __future__ import annotations

import json
import os
import statistics
import time
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial

import rados

from calamari_agent.s3 import signed
from calamari_api.resources.bucket import STATISTICS
from calamari_demo import processes, storage

from . import buckets, subvolumes
from .dashboard import Dashboard
from .report import Report, Timing
from .stack import Stack

ROUNDS = int(os.environ.get("BENCH_ROUNDS", "3"))
THEIRS, QUEUE = "Ceph Dashboard", "bare commands to the manager"
ABOVE_QUEUE = 1.25
"""Calamari also lists the names, and starts Salt jobs."""
COLD, WARM = "Calamari, cold", "Calamari, warm"


@dataclass(frozen=True)
class _Sample:
    seconds: float
    cpu: float
    load: float


def run(stack: Stack, dashboard: Dashboard) -> Report:
    """On the cluster of `rbd_images.create_cluster`, with Ceph 18 or later."""
    with storage.gateway(stack.cluster) as gateway, storage.metadata_servers(stack.cluster):
        key = buckets.fill(stack, gateway)
        subvolumes.fill(stack)
        return measure(stack, dashboard, key)


def measure(stack: Stack, dashboard: Dashboard, key: signed.Key) -> Report:
    """`key` is that of a system user of the gateway."""
    what = f"{buckets.COUNT:,} buckets and {subvolumes.COUNT:,} subvolumes"
    report = Report("fresh_reads", f"a complete fresh read of {what}", {"peer": dashboard.name})
    file = stack.cluster.directory / "dashboard-key"
    for name, value in key._asdict().items():
        file.write_text(value)
        stack.ceph("dashboard", f"set-rgw-api-{name}-key", "-i", str(file))
    stack.ceph("dashboard", "set-rest-requests-timeout", "900")  # it would give up after 45 s
    dashboard.get("/api/rgw/user")  # it connects
    stack.api.time_of(f"cluster/{stack.fsid}/s3_user/bench")  # the agent creates its user

    def their_buckets() -> int:
        data = dashboard.get("/api/rgw/bucket?stats=true", version="1.1", timeout=900)
        return sum("usage" in row for row in json.loads(data))

    def their_subvolumes() -> int:
        data = dashboard.get(f"/api/cephfs/subvolume/{subvolumes.FILESYSTEM}", timeout=900)
        return sum("info" in row for row in json.loads(data))

    def ours(query: str) -> int:
        rows = stack.api.fresh(f"cluster/{stack.fsid}/{query}")
        return sum(row["used_bytes"] is not None for row in rows)

    quick = partial(ours, f"bucket?fresh=true&fields={','.join(STATISTICS)}")
    reads = {COLD: quick, THEIRS: their_buckets, WARM: quick}
    reads["Calamari, with ACLs and policies"] = partial(ours, "bucket?fresh=true")
    _compare(report, stack, "bucket", buckets.COUNT, reads)
    whole = partial(ours, "subvolume?fresh=true")
    names = stack.cluster.command("fs subvolume ls", vol_name=subvolumes.FILESYSTEM)
    reads = {COLD: whole, THEIRS: their_subvolumes, WARM: whole}
    reads[QUEUE] = partial(_bare_commands, stack, [each["name"] for each in names])
    _compare(report, stack, "subvolume", subvolumes.COUNT, reads)
    return report


def _bare_commands(stack: Stack, names: list[str]) -> int:
    """The least time for any client outside the manager: its queue never runs empty."""
    command = {"prefix": "fs subvolume info", "vol_name": subvolumes.FILESYSTEM}
    texts = [json.dumps(command | {"sub_name": name}) for name in names]
    with rados.Rados(conffile=str(stack.ceph_conf)) as client, ThreadPoolExecutor(8) as threads:
        replies = threads.map(lambda text: client.mgr_command(text, b""), texts)
        return sum(code == 0 for code, _, _ in replies)


def _compare(
    report: Report,
    stack: Stack,
    resource: str,
    count: int,
    reads: Mapping[str, Callable[[], int]],
) -> None:
    """Each of `reads` returns the number of rows with details."""
    samples: dict[str, list[_Sample]] = {who: [] for who in reads}
    for _ in range(ROUNDS):
        stack.restart_cthulhu()
        for who, read in reads.items():
            samples[who].append(_sample(stack, who, read, count))
            print(f"  {resource}, {who}: {samples[who][-1]}", flush=True)
    for who, taken in samples.items():
        report.rows[f"{resource}, {who}"] = Timing.of([it.seconds for it in taken])
        report.rows[f"{resource}, {who}, CPU s"] = [round(it.cpu, 1) for it in taken]
        report.rows[f"{resource}, {who}, load"] = [round(it.load, 1) for it in taken]
    for who in (COLD, WARM):
        report.rows[f"{resource}, {who}, ratio of each round"] = _ratios(
            samples[who], samples[THEIRS]
        )
        peer, most = (QUEUE, ABOVE_QUEUE) if QUEUE in samples else (THEIRS, 1)
        ratio = statistics.median(_ratios(samples[who], samples[peer]))
        report.aim(f"{resource}, {who}: at most {most} times the time of {peer}", ratio <= most)


def _ratios(ours: list[_Sample], others: list[_Sample]) -> list[float]:
    return [round(one.seconds / other.seconds, 2) for one, other in zip(ours, others, strict=True)]


def _sample(stack: Stack, who: str, read: Callable[[], int], count: int) -> _Sample:
    used, began = _cpu_seconds(stack), time.perf_counter()
    found = read()
    seconds = time.perf_counter() - began
    if found != count:
        raise RuntimeError(f"{who} has the details of {found} rows instead of {count}")
    return _Sample(seconds, _cpu_seconds(stack) - used, os.getloadavg()[0])


def _cpu_seconds(stack: Stack) -> float:
    """Of Ceph, Salt and Calamari together."""
    return sum(processes.cpu_seconds(it.pid) for it in processes.find(stack.server.directory))
