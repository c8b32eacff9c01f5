"""The breakdown of 10,000 images, 10,000 buckets and 2,000 subvolumes, and its load on Ceph."""

from __future__ import annotations

import json
import os
import re
import time
from collections import Counter
from typing import Any

import rados

from calamari_agent.protocol.caps import STORAGE
from calamari_demo import storage
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from calamari_demo.server import ADMIN

from . import buckets, connections, image_maker, rbd_images, subvolumes
from .client import Api
from .dashboard import newest_ceph
from .report import Report, Timing
from .stack import Stack, scratch

WINDOW = float(os.environ.get("BENCH_WINDOW", "300"))
"""Seconds in which the load is counted. The server's own sampling recurs every 300."""
SETTLING, LOOKING = 90.0, 60.0
CALLS, MAX_MS = 20, 100
USER = "client.bench"
POOLS = (rbd_images.POOL, f"cephfs.{subvolumes.FILESYSTEM}.data", "default.rgw.buckets.data")
ALIKE, FEW = 1.25, 10
"""Two windows of the same work differ by less than this factor, or by so few calls."""
QUESTION = (
    f"the breakdown of {rbd_images.MANY:,} images, {buckets.COUNT:,} buckets"
    f" and {subvolumes.COUNT:,} subvolumes"
)


def run() -> Report:
    with (
        newest_ceph(),
        scratch() as (directory, port),
        connections.without_agents(directory / "own", port) as server,
    ):
        spec = ClusterSpec(port, 1, 1, 1, "bluestore", pools=(PoolSpec(rbd_images.POOL),))
        cluster = CephCluster.create(directory / "ceph", spec)
        cluster.wait_for_health()
        stack = Stack(Api(server.url, ADMIN, server.password()), cluster.fsid, cluster, server)
        with storage.metadata_servers(cluster), storage.gateway(cluster) as gateway:
            fill(stack, gateway)
            return measure(stack)


def fill(stack: Stack, gateway: storage.Gateway) -> None:
    with rados.Rados(conffile=str(stack.ceph_conf)) as client, client.open_ioctx(POOLS[0]) as io:
        image_maker.make_mixed(io, rbd_images.FEW)
        image_maker.fill_up(io, rbd_images.MANY)
    subvolumes.fill(stack)
    buckets.fill(stack, gateway)


def measure(stack: Stack) -> Report:
    report = Report("space", QUESTION)
    connections.connect(stack.server, stack.cluster, STORAGE)
    ids = {it["poolname"]: it["poolnum"] for it in stack.cluster.command("osd lspools")}
    paths = {f"contents of {it}": f"cluster/{stack.fsid}/pool/{ids[it]}/contents" for it in POOLS}
    paths["breakdown"] = f"cluster/{stack.fsid}/breakdown"

    def look_once(when: str) -> float:
        took = {name: round(stack.api.time_of(path)[0] * 1000) for name, path in paths.items()}
        report.rows[f"{when}, ms"] = took
        return max(took.values())

    time.sleep(SETTLING)
    before = _load_during(stack, WINDOW)
    look_once("the first look")
    deadline = time.monotonic() + LOOKING
    while time.monotonic() < deadline:  # as an open page does
        time.sleep(10)
        for path in paths.values():
            stack.api.time_of(path)
    for name, path in paths.items():
        timing = Timing.of([_paced(stack, path) for _ in range(CALLS)])
        report.rows[f"{name}, while it is looked at"] = timing
        report.aim(f"{name}: p50 <= {MAX_MS} ms", timing.p50 <= MAX_MS)
    rows = stack.api.get(paths["breakdown"])["breakdown"]
    report.rows["rows"] = {it["kind"]: f"{it['bytes']}, {it['accuracy']}" for it in rows}
    time.sleep(60)
    report.aim(f"a minute later: <= {MAX_MS} ms", look_once("a minute later") <= MAX_MS)
    following, later = _load_during(stack, WINDOW), _load_during(stack, WINDOW)
    when = f"{2 * WINDOW / 60:g} minutes later"
    report.aim(f"{when}: <= {MAX_MS} ms", look_once(when) <= MAX_MS)
    for kind in sorted({*before, *following, *later}):
        counts = [it[kind] for it in (before, following, later)]
        if kind.startswith("all ") or max(counts) - counts[0] > 1:
            report.rows[f"{kind}: before, after the last look, and later"] = counts
    for name, load in (("first", following), ("second", later)):
        totals = (kind for kind in load if kind.startswith("all "))
        is_alike = all(load[it] <= max(ALIKE * before[it], before[it] + FEW) for it in totals)
        report.aim(f"no further load in the {name} {WINDOW:g} s after the last look", is_alike)
    return report


def _paced(stack: Stack, path: str) -> float:
    """The pause lets short-lived caches expire during a series."""
    time.sleep(0.5)
    return stack.api.time_of(path)[0]


def _load_during(stack: Stack, seconds: float) -> Counter[str]:
    before = _counts(stack)
    time.sleep(seconds)
    after = _counts(stack)
    after.subtract(before)
    return after


def _counts(stack: Stack) -> Counter[str]:
    """Return what Ceph itself has counted: Calamari's commands, and the requests of all clients."""
    host = stack.cluster.hosts[0]

    def counters(daemon: str) -> Any:
        socket = str(host.run_dir / f"ceph-{daemon}.asok")
        return json.loads(stack.ceph("--admin-daemon", socket, "perf", "dump"))

    audit = (host.log_dir / "ceph" / "ceph.audit.log").read_text()
    pattern = rf"""entity='{USER}' cmd=.*?"prefix": ?"([^"]+)".*dispatch"""
    counts = Counter(f"`{prefix}`" for prefix in re.findall(pattern, audit))
    counts["all commands"] = counts.total()
    counts["all OSD operations"] = counters("osd.0")["osd"]["op"]
    counts["all MDS requests"] = counters("mds.a")["mds"]["request"]
    counts["all gateway requests"] = counters(storage.RGW)["rgw"]["req"]
    return counts
