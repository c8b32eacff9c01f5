"""From Ceph 16 to 18 by Debian's packages, while clients write to a file system with two ranks.

Then `ceph orch` is tried on 18. Each test takes the cluster as the one before has left it.
"""

from __future__ import annotations

import json
import random
import re
import subprocess
from collections.abc import Callable, Iterator

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.grown import Grown, grow
from tests.fixtures.packages import offer
from tests.fixtures.rack import Managed, own_rack
from tests.hosts import test_ceph_orch, test_mgr_module
from tests.hosts.conftest import orch  # noqa: F401 (the fixture of their tests)

# Not `slow`: a second try would begin in the middle of the story
pytestmark = [pytest.mark.long, pytest.mark.timeout(3600)]


@pytest.fixture(scope="module")
def managed(new_path: NewPath) -> Iterator[Managed]:
    with own_rack(new_path("own")) as made:
        yield made


NEWER = "18.2.7"
RANKS = ["up:active", "up:active", "up:standby-replay"]
FORCE = {"force": True}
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


def upgrade(grown: Grown) -> dict | None:
    return grown.admin.get(f"orchestrator/{grown.fsid}").json()["upgrade"]


def ranks(grown: Grown) -> list[str]:
    """The states of the file system's daemons."""
    return sorted(
        mds["state"] for mds in grown.ceph("fs", "get", "home")["mdsmap"]["info"].values()
    )


def test_the_versions_come_from_the_hosts_sources(grown: Grown) -> None:
    *most, last = grown.hosts.values()
    offer(most, *PACKAGES, suite="trixie")
    offer([last], "rbd-mirror")
    told = json.loads(grown.says("orch upgrade ls"))
    newest = told["details"][0]
    assert (told["versions"], newest["version"], newest["missing_on"]) == ([], NEWER, ["n4"])
    assert newest["allowed"], newest
    assert json.loads(grown.says("orch upgrade ls --tags"))["tags"] == [NEWER, *told["running"]]
    assert "leave out --image" in grown.refuses("orch upgrade ls --image ceph/ceph")
    row = grown.admin.get(f"orchestrator/{grown.fsid}/versions").json()
    assert [host["versions"][0] == NEWER for host in row["hosts"]] == [True, True, True, False]
    first = grown.managed.server.ctl("upgrade", "ls").stdout.splitlines()[1]
    assert first.split() == [NEWER, "not", "on", "n4", "allowed"]


def test_a_monitor_whose_store_is_marked_as_leveldb_is_named(grown: Grown) -> None:
    def why() -> str:
        return grown.admin.get(f"orchestrator/{grown.fsid}/versions").json()["versions"][0]["why"]

    marker = f"/var/lib/ceph/{grown.fsid}/mon.a/kv_backend"
    grown.hosts["n1"].run("tee", marker, stdin="leveldb\n")
    try:
        grown.until(why)
        assert "store of mon.a" in grown.refuses(f"orch upgrade start --ceph-version {NEWER}")
    finally:
        grown.hosts["n1"].run("tee", marker, stdin="rocksdb\n")
    grown.until(lambda: not why())


def test_a_failure_pauses_it_and_no_client_sees_an_error(grown: Grown) -> None:
    def wait_until(holds: Callable[[], object]) -> None:
        grown.wait_until(holds, lambda: upgrade(grown), 1500)

    services = grown.declared()["document"]["services"]
    three = {"placement": {"count": 3}}
    grown.change(services=[it | three if it["service_type"] == "mds" else it for it in services])
    for pool in ("plain", "meta", "data"):
        grown.says(f"osd pool create {pool} 8")
    grown.says("osd pool application enable plain rados")
    grown.says("fs new home meta data")
    for setting in ("max_mds 2", "allow_standby_replay true", "standby_count_wanted 0"):
        grown.says(f"fs set home {setting}")
    grown.until(lambda: ranks(grown) == RANKS)
    words = [*grown.hosts["n1"].entrance(), "python3", "-c", WRITE]
    with subprocess.Popen(
        words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as client:
        try:
            client.stdout.readline()
            plan = grown.says(f"orch upgrade check --ceph-version {NEWER}")
            assert f"Install Ceph {NEWER} on n1" in plan
            assert "Set max_mds of home to 1" in plan
            grown.change(ceph_version=NEWER)
            wait_until(lambda: upgrade(grown)["paused"])
            assert (
                "on n4: The package repositories of this host do not have" in upgrade(grown)["why"]
            )
            assert upgrade(grown)["why"] in grown.condition("Upgrading")["reason"]
            offer([grown.hosts["n4"]], *PACKAGES, suite="trixie")
            assert "do not have" in grown.says("orch upgrade status")

            # A monitor that it has restarted is gone
            grown.wait_for_request(grown.admin.post(grown.path("daemon/mon.c/stop"), FORCE))
            grown.admin.post(f"orchestrator/{grown.fsid}/resume_upgrade")
            grown.until(lambda: "does not run after its restart" in upgrade(grown)["why"])
            grown.wait_for_request(grown.admin.post(grown.path("daemon/mon.c/start")))

            wait_until(lambda: upgrade(grown)["paused"] or "Restarting mds" in grown.headlines()[0])
            assert upgrade(grown)["paused"] is False, upgrade(grown)
            assert len(ranks(grown)) <= 1
            grown.managed.crash("cthulhu", random.Random(0))
            wait_until(lambda: not upgrade(grown) or upgrade(grown)["paused"])
            assert upgrade(grown) is None
            assert int(client.communicate(timeout=300)[0]) > 100
        finally:
            client.kill()
    grown.until(lambda: all(NEWER in version for version in grown.ceph("versions")["overall"]))
    assert grown.ceph("osd", "dump")["require_osd_release"] == "reef"
    grown.until(lambda: ranks(grown) == RANKS)
    done = [line.split()[0] for line in reversed(grown.headlines()) if "home" in line]
    # One that loses its rank or its standby-replay restarts by itself, and then has the new version
    assert re.search("(Setting ){2}(Restarting ){1,3}Restoring Restoring$", " ".join(done)), done
    grown.says("fs set home max_mds 1")
    grown.until(lambda: ranks(grown).count("up:active") == 1 and "up:stopping" not in ranks(grown))
    grown.change(services=services)
    grown.wait_until_ready()


def test_the_managers_of_18_list_versions(grown: Grown) -> None:
    assert json.loads(grown.says("orch upgrade ls"))["versions"] == []
    assert json.loads(grown.says("orch upgrade ls --show-all-versions"))["versions"] == [NEWER]


for _tests in (test_ceph_orch, test_mgr_module):
    globals().update(
        {f"{name}_on_18": test for name, test in vars(_tests).items() if name.startswith("test_")}
    )
