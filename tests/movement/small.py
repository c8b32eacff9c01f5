"""A real cluster of eight tiny OSDs, which gets a new CRUSH map, pools and data for each test."""

from __future__ import annotations

import signal
import subprocess
import threading
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from random import Random

import rados

from calamari_demo import ports
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec
from calamari_demo.errors import CommandFailed
from cthulhu.cluster.osd_map import ERASURE

from .cases import HOSTS, OSDS, Map
from .filled import SETTINGS, Filled

OSD_SIZE, OBJECT, WEIGHT = 16 << 20, 64 << 10, 1.0
BUSY = ("backfill", "recover", "peering", "activating", "creating", "unknown", "stale")
CONF = {
    "osd": SETTINGS | {"osd_heartbeat_interval": "6", "osd_class_update_on_start": "false"},
    "mon": {"mon_osd_destroyed_out_interval": "86400", "mon_osd_down_out_interval": "86400"},
    "mgr": {"target_max_misplaced_ratio": "1"},
}


class Small(Filled):
    def __init__(self, ceph: CephCluster, command, client: rados.Rados) -> None:
        self.ceph, self.command, self._client = ceph, command, client
        self._pools, self._digests, self._omaps = {}, {}, {}
        self.heirs: set[int] = set()
        """The OSDs to which `mark_out` has mapped PGs since `arrange`."""

    def osds(self) -> dict[int, dict]:
        return {osd["osd"]: osd for osd in self.command("osd dump")["osds"]}

    def holders(self) -> set[int]:
        return {osd for pg in self.pgs() for osd in (*pg["up"], *pg["acting"])}

    def is_safe_to_destroy(self, osds) -> bool:
        try:
            self.command.text("osd safe-to-destroy", ids=[*map(str, osds)])
        except CommandFailed:
            return False
        return True

    def settings(self) -> dict:
        held_out = [number for number, osd in self.osds().items() if "noin" in osd["state"]]
        return super().settings() | {"noin": held_out}

    def wait_until_quiet(self) -> None:
        """Until the PGs report the present map, and nothing is left that Ceph could do."""

        def is_quiet() -> bool:
            with suppress(CommandFailed):  # the manager may be starting
                pgs = self.pgs()
                return not any(word in pg["state"] for pg in pgs for word in BUSY) and all(
                    self._is_as_mapped(pg) for pg in pgs
                )
            return False

        self.wait_until(is_quiet)

    def has_balancer(self) -> bool:
        with suppress(CommandFailed):
            return bool(self.command("balancer status"))
        return False

    def wait_for_balancer(self) -> None:
        """After a restart of the manager, which the monitors need a moment to notice."""
        time.sleep(3)
        self.wait_until(self.has_balancer)

    def _is_as_mapped(self, pg: dict) -> bool:
        mapped = self.command("pg map", pgid=pg["pgid"])
        return (mapped["up"], mapped["acting"]) == (pg["up"], pg["acting"])

    def delete_pool(self, name: str) -> None:
        self.command("osd pool rm", pool=name, pool2=name, yes_i_really_really_mean_it=True)
        if context := self._pools.pop(name, None):
            context.close()
        self._digests = {key: digest for key, digest in self._digests.items() if key[0] != name}
        self._omaps = self._omaps if name != "first" else {}

    def stop_osd(self, osd: int) -> None:
        self.ceph.stop_daemon(f"osd.{osd}")
        self.command("osd down", ids=[str(osd)])

    def start_osd(self, osd: int) -> None:
        self.ceph.start_daemon(f"osd.{osd}")
        self.wait_until(lambda: self.osds()[osd]["up"])

    def mark_out(self, osd: int) -> None:
        before = self._up_sets()
        self.command("osd out", ids=[str(osd)])
        for pgid, up in self._up_sets().items():
            self.heirs |= up - before.get(pgid, set())

    def _up_sets(self) -> dict[str, set[int]]:
        pgids = [pg["pgid"] for pg in self.pgs()]
        return {pgid: {*self.command("pg map", pgid=pgid)["up"]} for pgid in pgids}

    def destroy_osd(self, osd: int) -> None:
        self.stop_osd(osd)
        self.command.mgr("osd destroy", id=osd, force=True)

    def arrange(self, layout: Map, first_pool: int = 0) -> None:
        """Undoes what the last test has left, and creates the pools. A pool's id decides where its
        PGs are, so a case that must be the same when it runs alone names the first id."""
        command = self.command
        self.heirs = set()
        command("balancer off")
        for flag in ("norebalance", "nobackfill"):
            command("osd unset", key=flag)
        for pool in list(self._pools):
            self.delete_pool(pool)
        for number, osd in self.osds().items():
            if number >= OSDS:
                self.ceph.remove_osd(number)
                continue
            if "destroyed" in osd["state"]:
                self.ceph.add_osd(number)
            self.start_osd(number)
            if osd["weight"] != 1:
                command("osd reweight", id=number, weight=1.0)
            if osd["primary_affinity"] != 1:
                command("osd primary-affinity", id=number, weight=1.0)
        text, compiled = self.ceph.directory / "crush.txt", self.ceph.directory / "crush"
        text.write_text(layout.text(WEIGHT))
        subprocess.run(["crushtool", "-c", text, "-o", compiled], check=True)
        command("osd setcrushmap", inbuf=compiled.read_bytes())
        for number in layout.out:
            command("osd out", ids=[str(number)])
        while command("osd dump")["pool_max"] + 1 < first_pool:
            command("osd pool create", pool="skipped", pg_num=1, rule="by_osd")
            self.delete_pool("skipped")
        for pool in layout.pools:
            given = {"pool_type": "replicated", "size": pool.size}
            if pool.is_erasure:
                given = {"pool_type": "erasure", "erasure_code_profile": "small"}
            counts = {"pg_num": pool.pgs, "pgp_num": pool.pgs}
            command("osd pool create", pool=pool.name, rule=pool.name, **counts, **given)
            self._client.wait_for_latest_osdmap()
            self._pools[pool.name] = self._client.open_ioctx(pool.name)
        self.wait_until(lambda: {pg["pgid"] for pg in self.pgs()} == self._pgids())
        self.wait_until_quiet()
        self.layout = layout

    def _pgids(self) -> set[str]:
        """With that of the pool `.mgr`, which the manager creates when it likes."""
        pools = self.command("osd dump")["pools"]
        return {f"{pool['pool']}.{n:x}" for pool in pools for n in range(pool["pg_num"])}

    def fill(self, fullest: float, has_omap: bool = False) -> None:
        """All PGs get about the same number of objects. The OSD maps of earlier tests take up to half
        of such a tiny OSD, and the data shrinks to leave the same share of the room."""
        fullest *= max(0.2, 1 - max(self.fills().values()) / 75)
        shares, pools = Counter(), self.command("osd dump")["pools"]
        share_of = {
            str(pool["pool"]): 0.5 if pool["type"] == ERASURE else 1
            for pool in pools
            if pool["pool_name"] in self._pools
        }
        for pg in self.pgs():
            share = share_of.get(pg["pgid"].split(".")[0], 0)
            shares.update(dict.fromkeys(pg["acting"], share))
        each = fullest * OSD_SIZE / OBJECT / max(shares[osd] for osd in range(OSDS))
        keys = [
            (pool.name, str(n)) for pool in self.layout.pools for n in range(int(each * pool.pgs))
        ]

        def write(key: tuple[str, str]) -> None:
            self.write(*key, Random(str(key)).randbytes(OBJECT))

        with ThreadPoolExecutor(8) as threads:
            list(threads.map(write, keys))
        for number in range(32 if has_omap else 0):
            values = {f"key {n}": Random(f"{number} {n}").randbytes(1000) for n in range(50)}
            with rados.WriteOpCtx() as operation:
                self._pools["first"].set_omap(operation, tuple(values), tuple(values.values()))
                self._pools["first"].operate_write_op(operation, f"index {number}")
            self._omaps[f"index {number}"] = values
        self.wait_until(
            lambda: sum(pg["stat_sum"]["num_objects"] for pg in self.pgs()) >= len(keys)
        )

    def outgrow_logs(self) -> None:
        """A PG whose log has its whole history is recovered, and flags about backfills do not stop it."""

        def touch(key: tuple[str, str]) -> None:
            for _ in range(2 * int(SETTINGS["osd_max_pg_log_entries"])):
                self._pools[key[0]].set_xattr(key[1], "touched", b"1")

        with ThreadPoolExecutor(8) as threads:
            list(threads.map(touch, self._digests))

    def damaged(self) -> list[tuple[str, str]]:
        found = super().damaged()
        for name, values in self._omaps.items():
            with rados.ReadOpCtx() as operation:
                stored, _ = self._pools["first"].get_omap_vals(operation, "", "", 1000)
                self._pools["first"].operate_read_op(operation, name)
                found += [("first", name)] if dict(stored) != values else []
        return found

    @contextmanager
    def measuring(self) -> Iterator[dict[int, float]]:
        """Yield the highest fill of each OSD in percent, which is measured once a second. The fills
        and the PGs that are not clean are printed, to explain a failure."""
        fills, ended = {}, threading.Event()

        def measure() -> None:
            last = None
            while not ended.wait(1):
                with suppress(CommandFailed):
                    now = self.fills()
                    fills.update({osd: max(now[osd], fills.get(osd, 0)) for osd in now})
                    seen = [f"osd.{osd} {now[osd]:.0f}%" for osd in sorted(now)] + [
                        "{pgid} {state} {acting} to {up}".format_map(pg)
                        for pg in self.pgs()
                        if pg["state"] != "active+clean"
                    ]
                    if seen != last:
                        print(time.strftime("%X"), "Ceph:", ", ".join(last := seen), flush=True)

        with ThreadPoolExecutor(1) as thread:
            done = thread.submit(measure)
            try:
                yield fills
            finally:
                ended.set()
            done.result()


@contextmanager
def small(directory: Path, **osd_options: str) -> Iterator[Small]:
    band = ports.claim_band(600)
    conf = CONF | {"osd": CONF["osd"] | osd_options}
    spec = ClusterSpec(band.start, 1, OSDS, HOSTS, osd_size=OSD_SIZE, pools=(), extra_conf=conf)
    ceph = CephCluster.create(directory, spec)
    try:
        options = {"rados_osd_op_timeout": "120"}
        with (
            ceph.commands() as command,
            rados.Rados(conffile=str(ceph.conf), conf=options) as client,
        ):
            ceph.wait_for_health()
            profile = ["k=2", "m=1", "crush-failure-domain=host"]
            command("osd erasure-code-profile set", name="small", profile=profile)
            yield Small(ceph, command, client)
    finally:
        ceph.stop(signal.SIGKILL)
        ceph.destroy()
        band.release()
