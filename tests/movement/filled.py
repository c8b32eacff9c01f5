"""A real cluster of small OSDs with data in a replicated and an erasure-coded pool."""

from __future__ import annotations

import hashlib
import signal
import threading
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from random import Random

import rados

from calamari_demo import ports
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec

HOSTS, OSDS, OSD_SIZE, OBJECT = 5, 10, 96 << 20, 128 << 10
POOLS = {"replicated": 3, "erasure": 1.5}
"""With the raw bytes that a byte takes."""
SPARE = "node5"
"""Its OSDs have the CRUSH weight 0."""
SETTINGS = {
    # With the whole history in its log, a PG would be recovered, and never backfilled
    **{"osd_min_pg_log_entries": "2", "osd_max_pg_log_entries": "4", "osd_pg_log_trim_min": "1"},
    **{"osd_delete_sleep_hdd": "0", "osd_recovery_sleep_hdd": "0", "osd_op_queue": "wpq"},
    **{"osd_heartbeat_grace": "60", "osd_heartbeat_interval": "1", "osd_mon_report_interval": "1"},
}


class Filled:
    def __init__(self, ceph: CephCluster, command, client: rados.Rados) -> None:
        self.ceph, self.command = ceph, command
        self._pools = {name: client.open_ioctx(name) for name in POOLS}
        self._digests: dict[tuple[str, str], bytes] = {}

    def write(self, pool: str, name: str, data: bytes) -> None:
        self._pools[pool].write_full(name, data)
        self._digests[pool, name] = hashlib.sha256(data).digest()

    def fill_to(self, share: float) -> None:
        """Of the OSDs that have a weight at first. The pools take equal raw space."""
        raw = share * OSD_SIZE * (OSDS - OSDS // HOSTS) / len(POOLS)
        wanted = [
            (pool, str(n)) for pool, it in POOLS.items() for n in range(int(raw / it / OBJECT))
        ]
        missing = [key for key in wanted if key not in self._digests]
        with ThreadPoolExecutor(8) as threads:
            list(
                threads.map(
                    lambda key: self.write(*key, Random(str(key)).randbytes(OBJECT)), missing
                )
            )
        self.wait_until(
            lambda: sum(it["stat_sum"]["num_objects"] for it in self.pgs()) >= len(self._digests)
        )

    def damaged(self) -> list[tuple[str, str]]:
        return [
            (pool, name)
            for (pool, name), digest in self._digests.items()
            if hashlib.sha256(self._pools[pool].read(name, OBJECT)).digest() != digest
        ]

    def pgs(self) -> list[dict]:
        return self.command("pg ls")["pg_stats"]

    def fills(self) -> dict[int, float]:
        return {it["id"]: it["utilization"] for it in self.command("osd df")["nodes"] if it["kb"]}

    def weights(self) -> dict[int, float]:
        return {it["id"]: it["crush_weight"] for it in self.command("osd df")["nodes"]}

    def osds_of(self, host: str) -> list[int]:
        return self.command("osd ls-tree", name=host)

    def upmaps(self) -> dict[str, list[dict]]:
        return {it["pgid"]: it["mappings"] for it in self.command("osd dump")["pg_upmap_items"]}

    def settings(self) -> dict:
        """All that a movement may hold."""
        osd_map = self.command("osd dump")
        return {
            "flags": osd_map["flags"],
            "autoscaler": [pool["pg_autoscale_mode"] for pool in osd_map["pools"]],
            "balancer": self.command("balancer status")["active"],
            "initial weight": [
                it for it in self.command("config dump") if "initial_weight" in it["name"]
            ],
        }

    def wait_until(self, condition, seconds: float = 300) -> None:
        deadline = time.monotonic() + seconds
        while not condition():
            assert time.monotonic() < deadline, Counter(it["state"] for it in self.pgs())
            time.sleep(1)

    def wait_until_clean(self) -> None:
        """Also until the OSDs have deleted the PGs that have left them."""

        def is_clean() -> bool:
            pgs = self.pgs()
            held = sum(it["pgs"] for it in self.command("osd df")["nodes"] if it["reweight"])
            removing = sum(
                it["num_pgs"] for it in self.command("pg dump", dumpcontents=["osds"])["osd_stats"]
            )
            return {it["state"] for it in pgs} == {"active+clean"} and held == 3 * len(
                pgs
            ) >= removing

        time.sleep(2)
        self.wait_until(is_clean)

    @contextmanager
    def writing(self, pools: Sequence[str] = tuple(POOLS)) -> Iterator[list[float]]:
        """A client overwrites small objects. The list gets the seconds of each write."""
        seconds: list[float] = []
        ended = threading.Event()

        def write() -> None:
            while not ended.wait(0.05):
                began, pool = time.monotonic(), pools[len(seconds) % len(pools)]
                self.write(pool, f"client {len(seconds) % 194}", str(began).encode() * 100)
                seconds.append(time.monotonic() - began)

        with ThreadPoolExecutor(1) as thread:
            done = thread.submit(write)
            try:
                yield seconds
            finally:
                ended.set()
            done.result()

    @contextmanager
    def watching(self) -> Iterator[list[tuple[dict[str, set[int]], set[str]]]]:
        """Samples of the PGs that backfill or wait for that, with the OSDs that they leave and
        reach, and of all states. While norebalance is set, nothing backfills."""
        samples, ended = [], threading.Event()

        def watch() -> None:
            flagged = 0.0
            while not ended.wait(0.5):
                pgs = self.pgs()
                if "norebalance" in self.command("osd dump")["flags"]:
                    flagged = time.monotonic()
                moving = {
                    it["pgid"]: {*it["up"]} ^ {*it["acting"]}
                    for it in pgs
                    if "backfill" in it["state"] and it["stat_sum"]["num_objects"]
                }
                if time.monotonic() - flagged > 5:  # the manager's states are seconds old
                    samples.append(
                        (moving, {state for it in pgs for state in it["state"].split("+")})
                    )

        with ThreadPoolExecutor(1) as thread:
            done = thread.submit(watch)
            try:
                yield samples
            finally:
                ended.set()
            done.result()


@contextmanager
def filled(directory: Path) -> Iterator[Filled]:
    band = ports.claim_band(600)
    pools = (PoolSpec("replicated", 64, "test"),)
    spec = ClusterSpec(
        band.start, 1, OSDS, HOSTS, osd_size=OSD_SIZE, pools=pools, extra_conf={"osd": SETTINGS}
    )
    ceph = CephCluster.create(directory, spec)
    try:
        with ceph.commands() as command:
            ceph.wait_for_health()
            command("balancer off")
            for osd in command("osd ls-tree", name=SPARE):
                command("osd crush reweight", name=f"osd.{osd}", weight=0.0)
            profile = ["k=2", "m=1", "crush-failure-domain=host"]
            command("osd erasure-code-profile set", name="small", profile=profile)
            given = {"pool_type": "erasure", "erasure_code_profile": "small"}
            command("osd pool create", pool="erasure", pg_num=64, pgp_num=64, **given)
            command("osd pool application enable", pool="erasure", app="test")
            with rados.Rados(conffile=str(ceph.conf)) as client:
                yield Filled(ceph, command, client)
    finally:
        ceph.stop(signal.SIGKILL)
        ceph.destroy()
        band.release()
