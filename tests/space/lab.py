"""A small BlueStore cluster with a file system and a gateway, and what `ceph df` says of it.

    with space_cluster(new_path("space")) as lab, connected(bare, lab.ceph) as calamari:
        images.create_pool(lab, "vms")  # images.py, files.py and buckets.py write the data

As a program, it keeps such a cluster and a connected server running until it is terminated:

    PATH=/var/cache/calamari/forky/bin:$PATH python -m tests.space.lab /dev/shm/space
"""

from __future__ import annotations

import os
import shutil
import signal
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from importlib.machinery import PathFinder
from importlib.util import module_from_spec
from pathlib import Path
from typing import Any

import rados

from calamari_demo import ports, storage
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec
from calamari_demo.mon_commands import MonCommands
from tests.fixtures.connected import bare_server, connected
from tests.fixtures.s3 import SECRET, foreign_user
from tests.fixtures.storage import s3_client

KIB, MIB = 1 << 10, 1 << 20
FILESYSTEM = "shared"
FS_META, FS_DATA, FS_EC = (f"cephfs.{FILESYSTEM}.{it}" for it in ("meta", "data", "ec"))
S3_DATA, S3_EC, S3_INDEX, S3_EXTRA = (
    f"default.rgw.buckets.{it}" for it in ("data", "ec", "index", "non-ec")
)
PLACEMENTS = {"default-placement": S3_DATA, "erasure": S3_EC, "zipped": S3_DATA}
"""The gateway compresses `zipped`. The storage class COLD of the first is in the second's pool."""
S3_USERS = ("ann", "bob")
QUICK = {
    "global": {"osd_pool_default_pg_num": "2", "debug_ms": "0/0"},
    "mon": {"paxos_propose_interval": "0.1", "mon_osd_crush_smoke_test": "false"},
    "osd": {
        "osd_op_queue": "wpq",
        "osd_heartbeat_grace": "60",
        "osd_snap_trim_sleep_hdd": "0",
        "osd_delete_sleep_hdd": "0",
        "osd_delete_sleep_ssd": "0",
    },
    "mds": {"mds_tick_interval": "1", "mds_dirstat_min_interval": "0.2"},
}
"""These only shorten waits. All that decides on space has Ceph's defaults."""
QUIET_SECONDS = 3.5
"""The OSDs report each second, and the manager passes that on each second."""


class NotSetUp(Exception):
    """The test could not do its own part, so it says nothing about Calamari."""


def filling(size: int, is_compressible: bool = False) -> bytes:
    """Return random bytes, or bytes that any algorithm compresses to a quarter or less."""
    if not is_compressible:
        return os.urandom(size)
    return ((os.urandom(KIB) + bytes(3 * KIB)) * (size // (4 * KIB) + 1))[:size]


class Lab:
    """`run` sends commands. `client`, `fs` and `s3[user]` are librados, libcephfs and boto3."""

    def __init__(self, ceph: CephCluster, client: Any) -> None:
        self.ceph, self.client, self.run = ceph, client, MonCommands(client)
        self.gateway = storage.Gateway(ceph)
        self.fs: Any = None
        self.s3: dict[str, Any] = {}

    def until(self, what: Callable[[], Any], why: str, timeout: float = 90) -> Any:
        deadline = time.monotonic() + timeout
        while not (value := what()):
            if time.monotonic() > deadline:
                raise NotSetUp(f"Not within {timeout:g} s: {why}")
            time.sleep(0.3)
        return value

    def df(self) -> dict[str, dict[str, int]]:
        """Return the statistics of `ceph df detail`, and the `id`, by the name of the pool."""
        pools = self.run("df", detail="detail")["pools"]
        return {it["name"]: it["stats"] | {"id": it["id"]} for it in pools}

    def settled(self, quiet: float = QUIET_SECONDS) -> dict[str, dict[str, int]]:
        """Return `df` once no pool of data has changed for that many seconds."""
        before, since = None, 0.0
        while True:
            now = self.df()
            data = {
                name: (it["stored_data"], it["objects"])
                for name, it in now.items()
                if name not in (FS_META, "default.rgw.log", "default.rgw.meta")
            }
            if data != before:
                before, since = data, time.monotonic()
            elif time.monotonic() - since >= quiet:
                return now
            time.sleep(0.25)

    def set_pool(self, pool: str, name: str, value: object) -> None:
        self.run("osd pool set", pool=pool, var=name, val=str(value))

    def compress(self, pool: str, is_on: bool = True) -> None:
        self.set_pool(pool, "compression_mode", "aggressive" if is_on else "none")

    def create_pool(self, name: str, application: str, size: int = 3, k: int = 0) -> None:
        """With `k`, it is erasure-coded with `size` chunks, and allows overwrites."""
        kind: dict[str, Any] = {"pool_type": "replicated", "size": size}
        if k:
            profile = f"k{k}m{size - k}"
            self.run(
                "osd erasure-code-profile set", name=profile, profile=[f"k={k}", f"m={size - k}"]
            )
            kind = {"pool_type": "erasure", "erasure_code_profile": profile}
        self.run("osd pool create", pool=name, pg_num=2, pgp_num=2, **kind)
        if k:
            self.set_pool(name, "allow_ec_overwrites", "true")
        self.run("osd pool application enable", pool=name, app=application)
        self.client.wait_for_latest_osdmap()

    def delete_pool(self, name: str) -> None:
        self.run("osd pool delete", pool=name, pool2=name, yes_i_really_really_mean_it=True)

    def write_objects(
        self, pool: str, prefix: str, count: int, data: bytes, namespace: str = ""
    ) -> None:
        """Write RADOS objects that belong to no service."""
        with self.client.open_ioctx(pool) as io:
            io.set_namespace(namespace)
            for first in range(0, count, 32):
                numbers = range(first, min(count, first + 32))
                for write in [io.aio_write_full(f"{prefix}{n}", data) for n in numbers]:
                    write.wait_for_complete()
                    if write.get_return_value() < 0:
                        raise NotSetUp(f"A write to {pool} returned {write.get_return_value()}")

    def remove_objects(self, pool: str, prefix: str = "") -> None:
        """Remove those of all namespaces whose names begin with the prefix."""
        with self.client.open_ioctx(pool) as listing, self.client.open_ioctx(pool) as io:
            listing.set_namespace(rados.LIBRADOS_ALL_NSPACES)
            for found in list(listing.list_objects()):
                if found.key.startswith(prefix):
                    io.set_namespace(found.nspace or "")
                    io.remove_object(found.key)


@contextmanager
def space_cluster(directory: Path) -> Iterator[Lab]:
    """Start three OSDs, an MDS and a radosgw. Each service also has an erasure-coded pool."""
    band = ports.claim_band(600)
    spec = ClusterSpec(band.start, 1, store="bluestore", pools=(), extra_conf=QUICK)
    ceph = CephCluster.create(directory, spec)
    try:
        ceph.add_mds()
        ceph.wait_for_health()
        with opened(ceph, _add_services) as lab:
            yield lab
    finally:
        ceph.stop(signal.SIGKILL)
        ceph.destroy()
        band.release()


@contextmanager
def opened(ceph: CephCluster, prepare: Callable[[Lab], None] | None = None) -> Iterator[Lab]:
    """Connect the clients to a cluster of `space_cluster`."""
    timeouts = {"rados_mon_op_timeout": "60", "rados_osd_op_timeout": "120", "rbd_cache": "false"}
    with rados.Rados(conffile=str(ceph.conf), conf=timeouts) as client:
        lab = Lab(ceph, client)
        if prepare:
            prepare(lab)
        lab.s3 = {user: s3_client(lab.gateway.url, user, SECRET) for user in S3_USERS}
        lab.fs = _libcephfs().LibCephFS(conffile=str(ceph.conf))
        lab.fs.mount(filesystem_name=FILESYSTEM)
        try:
            yield lab
        finally:
            lab.fs.abort_conn()


def _libcephfs() -> Any:
    """Load the system's binding, which the virtual environment does not link."""
    if "cephfs" not in sys.modules:
        spec = PathFinder.find_spec("cephfs", ["/usr/lib/python3/dist-packages"])
        if not spec:
            raise NotSetUp("This machine has no python3-cephfs")
        sys.modules["cephfs"] = module = module_from_spec(spec)
        spec.loader.exec_module(module)
    return sys.modules["cephfs"]


def _add_services(lab: Lab) -> None:
    lab.run.mgr("balancer off")
    lab.run("osd set-require-min-compat-client", version="mimic")  # for clones of format 2
    storage.create_filesystem(lab.ceph, FILESYSTEM)
    lab.create_pool(FS_EC, "cephfs", k=2)
    lab.run("fs add_data_pool", fs_name=FILESYSTEM, pool=FS_EC)
    for pool in (S3_DATA, S3_INDEX, S3_EXTRA):
        lab.create_pool(pool, "rgw")
    lab.create_pool(S3_EC, "rgw", k=2)
    lab.ceph.add_key(storage.RGW, storage.RGW_CAPS)
    lab.gateway.admin("user", "list")  # creates the default zone
    others = f"--index-pool={S3_INDEX}", f"--data-extra-pool={S3_EXTRA}"
    for placement, options in (
        (["--placement-id=erasure"], [f"--data-pool={S3_EC}", *others]),
        (["--placement-id=zipped"], [f"--data-pool={S3_DATA}", "--compression=snappy", *others]),
        (["--placement-id=default-placement", "--storage-class=COLD"], [f"--data-pool={S3_EC}"]),
    ):
        lab.gateway.admin("zonegroup", "placement", "add", "--rgw-zonegroup=default", *placement)
        lab.gateway.admin("zone", "placement", "add", "--rgw-zone=default", *placement, *options)
    lab.gateway.start()
    for user in S3_USERS:
        foreign_user(lab.gateway, user)


def main(directory: Path) -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    directory.mkdir()
    with ExitStack() as stack:
        stack.callback(shutil.rmtree, directory)
        lab = stack.enter_context(space_cluster(directory / "ceph"))
        bare = stack.enter_context(bare_server(directory / "bare"))
        calamari = stack.enter_context(connected(bare, lab.ceph))
        print(f"{calamari.url} {lab.ceph.conf} {lab.gateway.url}", flush=True)
        signal.pause()


if __name__ == "__main__":
    main(Path(sys.argv[1]))
