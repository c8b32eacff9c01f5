"""A cluster of BlueStore OSDs whose disks a backfill saturates, and a client with a set rate.

The disks are loop devices in memory, which the kernel limits to IOPS reads and IOPS writes a second.
mClock is told that capacity. Ceph's intervals and its limits for backfills are the defaults.
"""

from __future__ import annotations

import os
import random
import signal
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

import rados

from calamari_demo import processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from calamari_demo.rack import disks
from tests.incidents.lab import CEPHS_DEFAULTS
from tests.incidents.throttle import Throttle

HOSTS, OSDS, PGS, POOL = 4, 8, 32, "data"
IOPS, BLOCK, DISK = 100, 64 << 10, 1152 << 20
OBJECTS, OBJECT = 160 * PGS, 4 * BLOCK
MCLOCK = "mclock_scheduler"
SETTINGS = {
    # With the whole history in its log, a PG would be recovered, and never backfilled
    "osd_min_pg_log_entries": "20",
    "osd_max_pg_log_entries": "40",
    "osd_pg_log_trim_min": "10",
    # The objects are a 16th of the usual 4 MB. mClock would charge more for deleting than copying one
    "osd_pg_delete_cost": str(BLOCK),
    "osd_op_num_shards": "0",
    "osd_op_num_threads_per_shard": "0",
    "osd_heartbeat_grace": "60",
    "osd_mclock_skip_benchmark": "true",
    "bdev_aio_max_queue_depth": "128",
}


class SlowDisks:
    def __init__(
        self,
        ceph: CephCluster,
        command: Callable[..., Any],
        pool: Any,
        limit: Callable[[int], None],
        objects: int,
    ) -> None:
        self.ceph, self.command, self._pool, self._limit = ceph, command, pool, limit
        self._objects = objects
        self._block = os.urandom(BLOCK)

    def configure(self, **options: object) -> None:
        for name, value in options.items():
            self.command("config set", who="osd", name=name, value=str(value))

    @contextmanager
    def at_full_speed(self) -> Iterator[None]:
        """For preparations. It ends when all PGs are clean, and their old copies are deleted."""
        self._set_capacity(100 * IOPS)
        self._limit(0)
        yield
        time.sleep(6)
        if not processes.wait_until(self._is_settled, 600, 1):
            raise RuntimeError(self.ceph.ceph("status"))
        self._set_capacity(IOPS)
        self._limit(IOPS)

    def _set_capacity(self, iops: int) -> None:
        self.configure(
            osd_mclock_max_capacity_iops_hdd=iops,
            osd_mclock_max_sequential_bandwidth_hdd=iops * BLOCK,
        )

    def _is_settled(self) -> bool:
        pgs = self.pgs()
        osds = self.command("pg dump", dumpcontents=["osds"])["osd_stats"]
        is_clean = all(pg["state"] == "active+clean" for pg in pgs)
        return is_clean and sum(osd["num_pgs"] for osd in osds) <= 3 * len(pgs)

    def pgs(self) -> list[dict[str, Any]]:
        return list(self.command("pg dump", dumpcontents=["pgs_brief"])["pg_stats"])

    def fill(self) -> None:
        data = os.urandom(OBJECT)
        with self.at_full_speed(), ThreadPoolExecutor(8) as threads:
            list(threads.map(lambda n: self._pool.write_full(str(n), data), range(self._objects)))

    def half_load(self) -> float:
        """Return half of the most operations that the cluster serves in a second."""
        # Right after the limit is set, the OSDs can be busy with earlier work
        return max(self._most_operations() for _ in range(3)) / 2

    def _most_operations(self, seconds: float = 15.0) -> float:
        """Measure the rate with two operations in flight for each OSD."""
        deadline = time.monotonic() + seconds

        def operate(seed: int) -> int:
            chance, count = random.Random(seed), 0
            while time.monotonic() < deadline:
                self._begin(chance, lambda *_: None).wait_for_complete_and_cb()
                count += 1
            return count

        with ThreadPoolExecutor(2 * OSDS) as threads:
            return sum(threads.map(operate, range(2 * OSDS))) / seconds

    def _begin(self, chance: random.Random, on_end: Callable[..., None]) -> Any:
        name = str(chance.randrange(self._objects))
        return self._pool.aio_write(name, self._block, 0, on_end)

    @contextmanager
    def client(self, rate: float) -> Iterator[list[tuple[float, float]]]:
        """Begin operations at random times, whether or not the earlier ones have ended. The list gets
        the start and the duration of each."""
        operations: list[tuple[float, float]] = []
        ended = threading.Event()

        def note(began: float, *_: object) -> None:
            operations.append((began, time.monotonic() - began))

        def operate() -> None:
            chance = random.Random(1)
            begun = 0
            while rate and not ended.wait(chance.expovariate(rate)):
                self._begin(chance, partial(note, time.monotonic()))
                begun += 1
            if not processes.wait_until(lambda: len(operations) == begun, 600):
                raise RuntimeError("Some operations of the client do not end")

        with ThreadPoolExecutor(1) as thread:
            done = thread.submit(operate)
            try:
                yield operations
            finally:
                ended.set()
            done.result()


@contextmanager
def slow_disks(
    directory: Path, port: int, scheduler: str = MCLOCK, objects: int = OBJECTS
) -> Iterator[SlowDisks]:
    """Start the cluster, which needs root and 12 GB of memory. Its pool has three replicas."""
    directory.mkdir()
    with tempfile.TemporaryDirectory(dir="/dev/shm") as memory:
        devices = [disks.plug_in(directory, Path(memory), DISK).name for _ in range(OSDS)]
    sections = {**CEPHS_DEFAULTS, "osd": {**SETTINGS, "osd_op_queue": scheduler}}
    for osd, device in enumerate(devices):
        Path("/sys/block", device, "queue/rotational").write_text("1")
        sections[f"osd.{osd}"] = {"bluestore_block_path": f"/dev/{device}"}
    pools = (PoolSpec(POOL, PGS, "bench"),)
    spec = ClusterSpec(port, 1, OSDS, HOSTS, "bluestore", pools=pools, extra_conf=sections)
    ceph, throttle = CephCluster.create(directory / "ceph", spec), Throttle()

    def limit(iops: int) -> None:
        for device in devices:
            throttle.limit(device, iops)

    try:
        for osd in range(OSDS):
            throttle.add(processes.pid_of(ceph.directory, f"osd.{osd}") or -1)
        ceph.wait_for_health()
        with (
            ceph.commands() as command,
            rados.Rados(conffile=str(ceph.conf)) as client,
            client.open_ioctx(POOL) as pool,
        ):
            command("balancer off")
            for flag in ("noscrub", "nodeep-scrub"):
                command("osd set", key=flag)
            yield SlowDisks(ceph, command, pool, limit, objects)
    finally:
        throttle.lift_all()
        ceph.stop(signal.SIGKILL)
        processes.sweep(directory)
        throttle.remove()
