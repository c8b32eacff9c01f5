"""From Ceph 16 to 18 by Debian's packages, while clients write. Then `ceph orch` is tried on 18."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.grown import Grown, grow
from tests.fixtures.packages import offer
from tests.fixtures.rack import Managed, own_rack
from tests.hosts import test_ceph_orch, test_mgr_module

pytestmark = [pytest.mark.slow, pytest.mark.long, pytest.mark.timeout(3600)]


@pytest.fixture(scope="module")
def managed(new_path: NewPath) -> Iterator[Managed]:
    with own_rack(new_path("own")) as made:
        yield made


NEWER = "18.2.7"
PACKAGES = (
    "ceph-base",
    "ceph-mon",
    "ceph-mgr",
    "ceph-osd",
    "ceph-mds",
    "ceph-volume",
    "radosgw",
    "udev",
)
WRITE = """
import select, sys, cephfs, rados
with rados.Rados(conffile="/etc/ceph/ceph.conf") as cluster, cluster.open_ioctx("plain") as pool:
    fs = cephfs.LibCephFS(rados_inst=cluster)
    fs.mount()
    print(flush=True)
    count = 0
    while not select.select([sys.stdin], [], [], 0.5)[0]:
        name = f"/{count}"
        pool.write_full(name, name.encode())
        handle = fs.open(name, "w", 0o644)
        fs.write(handle, name.encode(), 0)
        fs.fsync(handle, 0)
        fs.close(handle)
        count += 1
    for name in (f"/{number}" for number in range(count)):
        assert pool.read(name) == fs.read(fs.open(name, "r"), 0, 100) == name.encode()
    print(count)
    fs.shutdown()
"""


@pytest.fixture(scope="module")
def grown(managed: Managed) -> Grown:
    return grow(managed)


def test_a_failure_pauses_it_and_no_client_sees_an_error(grown: Grown) -> None:
    def upgrade() -> dict | None:
        return grown.admin.get(f"orchestrator/{grown.fsid}").json()["upgrade"]

    for pool in ("plain", "meta", "data"):
        grown.says(f"osd pool create {pool} 8")
    grown.says("osd pool application enable plain rados")
    grown.says("fs new home meta data")
    for host in grown.hosts.values():
        # Debian 13's bcrypt cannot be loaded by more than one module of a manager
        host.run("touch", "/usr/share/ceph/mgr/bcrypt.py")
    *most, last = grown.hosts.values()
    offer(most, *PACKAGES, suite="trixie")
    offer([last], "rbd-mirror")
    words = [*most[0].entrance(), "python3", "-c", WRITE]
    with subprocess.Popen(
        words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as client:
        try:
            client.stdout.readline()
            assert f"Install Ceph {NEWER} on n1" in grown.says(
                f"orch upgrade check --ceph-version {NEWER}"
            )
            grown.change(ceph_version=NEWER)
            grown.wait_until(lambda: upgrade()["paused"], upgrade, 1500)
            assert "on n4: The package sources of this host do not have" in upgrade()["why"]
            assert upgrade()["why"] in grown.condition("Upgrading")["reason"]
            offer([last], *PACKAGES, suite="trixie")
            assert "do not have" in grown.says("orch upgrade status")
            grown.says("orch upgrade resume")
            grown.wait_until(lambda: not upgrade() or upgrade()["paused"], upgrade, 1500)
            assert upgrade() is None
            assert int(client.communicate(timeout=300)[0]) > 100
        finally:
            client.kill()
    grown.until(lambda: all(NEWER in version for version in grown.ceph("versions")["overall"]))
    assert grown.ceph("osd", "dump")["require_osd_release"] == "reef"
    grown.wait_until_ready()


for _tests in (test_ceph_orch, test_mgr_module):
    globals().update(
        {f"{name}_on_18": test for name, test in vars(_tests).items() if name.startswith("test_")}
    )
