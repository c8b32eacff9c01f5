"""The cluster of the guides. Its daemons are real, and its hosts are only names in the CRUSH map."""

from __future__ import annotations

import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from calamari_demo import ports
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from tests.fixtures.connected import access_to, bare_server
from tests.fixtures.stack import Calamari

POOL = "vms"


@contextmanager
def cluster(directory: Path, hosts: int = 3, osds: int = 3) -> Iterator[CephCluster]:
    """Yield a healthy cluster with three monitors, two managers and the RBD pool `vms`."""
    band = ports.claim_band(600)
    spec = ClusterSpec(band.start, 3, osds, hosts, "bluestore", pools=(PoolSpec(POOL, 32),))
    ceph = CephCluster.create(directory, spec)
    try:
        ceph.add_mgr()
        ceph.command("osd pool set", pool=POOL, var="pg_autoscale_mode", val="off")
        rbd(ceph, "pool", "init", POOL)
        ceph.wait_for_health()
        yield ceph
    finally:
        ceph.stop(signal.SIGKILL)
        ceph.destroy()
        band.release()


@contextmanager
def connected_cluster(
    directory: Path, profile: str = "manage", hosts: int = 3, osds: int = 3
) -> Iterator[Calamari]:
    """Yield a server without agents, to which such a cluster is connected as `prod`."""
    with bare_server(directory / "srv") as bare, cluster(directory / "ceph", hosts, osds) as ceph:
        made = bare.admin.post("connection", access_to(ceph, profile) | {"name": "prod"})
        assert made.status_code == 201, made
        bare.server.wait_for_cluster(ceph.fsid)
        yield Calamari(bare.server, ceph, bare.salt)


def rbd(ceph: CephCluster, *words: str) -> None:
    subprocess.run(
        ["rbd", "-c", str(ceph.conf), *words], check=True, capture_output=True, timeout=300
    )


def write_image(ceph: CephCluster, name: str, size: str) -> None:
    """Create an image in `vms`, and fill it."""
    image = f"{POOL}/{name}"
    rbd(ceph, "create", image, "--size", size)
    rbd(
        ceph,
        "bench",
        image,
        "--io-type=write",
        "--io-threads=1",
        "--io-size=4M",
        f"--io-total={size}",
    )
