"""From Ceph 16 to 18 by Debian's packages, while clients write to a file system with two ranks.

Then `ceph orch` is tried on 18. Each test takes the cluster as the one before has left it.
"""

from __future__ import annotations

import json
import random
import re
import subprocess
from collections.abc import Callable, Iterator
from functools import wraps

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import Deployed, deploy
from tests.fixtures.packages import offer
from tests.fixtures.rack import Managed, own_rack
from tests.mgr_module import test_rack_ceph_orch as test_ceph_orch
from tests.mgr_module import test_rack_mgr_module as test_mgr_module

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(3600)]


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
def deployed(managed: Managed) -> Deployed:
    return deploy(managed)


def upgrade(deployed: Deployed) -> dict | None:
    return deployed.admin.get(f"orchestrator/{deployed.fsid}").json()["upgrade"]


def ranks(deployed: Deployed) -> list[str]:
    """The states of the file system's daemons."""
    return sorted(
        mds["state"] for mds in deployed.ceph("fs", "get", "home")["mdsmap"]["info"].values()
    )


def autoscale_mode(deployed: Deployed) -> str:
    return deployed.ceph("osd", "pool", "get", "plain", "pg_autoscale_mode")["pg_autoscale_mode"]


def test_the_versions_come_from_the_hosts_sources(deployed: Deployed) -> None:
    *most, last = deployed.hosts.values()
    offer(most, *PACKAGES, suite="trixie")
    offer([last], "rbd-mirror")
    told = json.loads(deployed.says("orch upgrade ls"))
    newest = told["details"][0]
    assert (told["versions"], newest["version"], newest["missing_on"]) == ([], NEWER, ["n4"])
    assert newest["allowed"], newest
    assert json.loads(deployed.says("orch upgrade ls --tags"))["tags"] == [NEWER, *told["running"]]
    assert "leave out --image" in deployed.refuses("orch upgrade ls --image ceph/ceph")
    row = deployed.admin.get(f"orchestrator/{deployed.fsid}/versions").json()
    assert [host["versions"][0] == NEWER for host in row["hosts"]] == [True, True, True, False]
    first = deployed.managed.server.ctl("upgrade", "ls").stdout.splitlines()[1]
    assert first.split() == [NEWER, "not", "on", "n4", "allowed"]


def test_a_monitor_whose_store_is_marked_as_leveldb_is_named(deployed: Deployed) -> None:
    def why() -> str:
        return deployed.admin.get(f"orchestrator/{deployed.fsid}/versions").json()["versions"][0][
            "why"
        ]

    marker = f"/var/lib/ceph/{deployed.fsid}/mon.a/kv_backend"
    deployed.hosts["n1"].run("tee", marker, stdin="leveldb\n")
    try:
        deployed.until(why)
        assert "store of mon.a" in deployed.refuses(f"orch upgrade start --ceph-version {NEWER}")
    finally:
        deployed.hosts["n1"].run("tee", marker, stdin="rocksdb\n")
    deployed.until(lambda: not why())


def test_a_failure_pauses_it_and_no_client_sees_an_error(deployed: Deployed) -> None:
    def wait_until(holds: Callable[[], object]) -> None:
        deployed.wait_until(holds, lambda: upgrade(deployed), 1500)

    services = deployed.declared()["document"]["services"]
    three = {"placement": {"count": 3}}
    deployed.change(services=[it | three if it["service_type"] == "mds" else it for it in services])
    for pool in ("plain", "meta", "data"):
        deployed.says(f"osd pool create {pool} 8")
    deployed.says("osd pool application enable plain rados")
    deployed.says("osd pool set plain pg_autoscale_mode on")
    deployed.says("fs new home meta data")
    for setting in ("max_mds 2", "allow_standby_replay true", "standby_count_wanted 0"):
        deployed.says(f"fs set home {setting}")
    deployed.until(lambda: ranks(deployed) == RANKS)
    words = [*deployed.hosts["n1"].entrance(), "python3", "-c", WRITE]
    with subprocess.Popen(
        words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as client:
        try:
            client.stdout.readline()
            check = f"orch upgrade check --ceph-version {NEWER}"
            assert "from 16 directly to 18" in deployed.refuses(check)
            plan = [step["headline"] for step in deployed.change(ceph_version=NEWER)]
            assert f"Install Ceph {NEWER} on n1" in plan
            assert "Set max_mds of home to 1" in plan
            wait_until(lambda: upgrade(deployed)["paused"])
            assert (
                "on n4: The package repositories of this host do not have"
                in upgrade(deployed)["why"]
            )
            # The conditions follow with the reconciler's next pass
            deployed.until(
                lambda: upgrade(deployed)["why"] in deployed.condition("Upgrading")["reason"]
            )
            offer([deployed.hosts["n4"]], *PACKAGES, suite="trixie")
            assert "do not have" in deployed.says("orch upgrade status")

            # A monitor that it has restarted is gone
            deployed.wait_for_request(
                deployed.admin.post(deployed.path("daemon/mon.c/stop"), FORCE)
            )
            deployed.admin.post(f"orchestrator/{deployed.fsid}/resume_upgrade")
            deployed.until(lambda: "does not run after its restart" in upgrade(deployed)["why"])
            deployed.wait_for_request(deployed.admin.post(deployed.path("daemon/mon.c/start")))

            wait_until(
                lambda: upgrade(deployed)["paused"] or "Restarting mds" in deployed.headlines()[0]
            )
            assert upgrade(deployed)["paused"] is False, upgrade(deployed)
            assert len(ranks(deployed)) <= 1
            assert autoscale_mode(deployed) == "warn"
            deployed.managed.crash("cthulhu", random.Random(0))
            wait_until(lambda: not upgrade(deployed) or upgrade(deployed)["paused"])
            assert upgrade(deployed) is None
            assert int(client.communicate(timeout=300)[0]) > 100
        finally:
            client.kill()
    deployed.until(
        lambda: all(NEWER in version for version in deployed.ceph("versions")["overall"])
    )
    assert deployed.ceph("osd", "dump")["require_osd_release"] == "reef"
    deployed.until(lambda: autoscale_mode(deployed) == "on")
    deployed.until(lambda: ranks(deployed) == RANKS)
    done = [line.split()[0] for line in reversed(deployed.headlines()) if "home" in line]
    # One that loses its rank or its standby-replay restarts by itself, and then has the new version
    assert re.search("(Setting ){2}(Restarting ){1,3}Restoring Restoring$", " ".join(done)), done
    deployed.says("fs set home max_mds 1")
    deployed.until(
        lambda: ranks(deployed).count("up:active") == 1 and "up:stopping" not in ranks(deployed)
    )
    # Not on n4: later tests stop that host, which is refused if it has the only MDS
    on_n2 = {"placement": {"hosts": ["n2"]}}
    deployed.change(
        services=[spec | on_n2 if spec["service_type"] == "mds" else spec for spec in services]
    )
    deployed.wait_until_ready()


def test_the_managers_of_18_list_versions(deployed: Deployed) -> None:
    assert json.loads(deployed.says("orch upgrade ls"))["versions"] == []
    assert json.loads(deployed.says("orch upgrade ls --show-all-versions"))["versions"] == [NEWER]


def _repetition(test):
    """Return a copy of the test that is no smoke test, because here it needs the upgrade."""

    @wraps(test)
    def repeated(**fixtures):
        test(**fixtures)

    repeated.pytestmark = [mark for mark in getattr(test, "pytestmark", []) if mark.name != "smoke"]
    return repeated


for _tests in (test_ceph_orch, test_mgr_module):
    for _name in [name for name in vars(_tests) if name.startswith("test_")]:
        globals()[f"{_name}_on_18"] = _repetition(getattr(_tests, _name))
