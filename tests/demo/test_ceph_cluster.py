"""The cluster the other tests run on is a real and believable one."""

from __future__ import annotations

import json
import os
import socket
from collections.abc import Iterator
from pathlib import Path

import pytest
import rados

from calamari_demo import mon_commands, ports, processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec
from calamari_demo.errors import CommandFailed, DemoError, PortTaken
from tests.fixtures.ceph import NewPath
from tests.fixtures.sandbox import BAND

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def test_the_cluster_is_healthy_and_has_two_pools_with_applications(ceph: CephCluster) -> None:
    ceph.wait_for_health()  # Ceph clears an earlier test's warning some seconds after its cause
    with ceph.commands() as command:
        assert command("health")["status"] == "HEALTH_OK"
        pools = {pool["pool_name"]: pool for pool in command("osd dump")["pools"]}
    assert {name: list(pools[name]["application_metadata"]) for name in ("rbd", "data")} == {
        "rbd": ["rbd"],
        "data": ["demo"],
    }


def test_daemons_report_the_pretend_host_they_live_on(ceph: CephCluster) -> None:
    nodes = json.loads(ceph.ceph("node", "ls", "-f", "json"))
    assert nodes["mon"] == {"node1": ["a"], "node2": ["b"], "node3": ["c"]}
    assert nodes["osd"] == {"node1": [0], "node2": [1], "node3": [2]}


def test_each_host_has_the_admin_sockets_of_its_own_daemons(ceph: CephCluster) -> None:
    sockets = {path.name for path in ceph.hosts[0].run_dir.glob("*.asok")}
    assert sockets == {"ceph-mon.a.asok", "ceph-mgr.x.asok", "ceph-osd.0.asok"}


def test_no_key_is_readable_for_others(ceph: CephCluster) -> None:
    keyrings = list(ceph.directory.rglob("*keyring"))
    assert len(keyrings) >= 9
    assert {path.stat().st_mode & 0o777 for path in keyrings} == {0o600}


def test_a_killed_osd_is_seen_down_and_comes_back(ceph: CephCluster) -> None:
    ceph.kill_daemon("osd.2")
    assert ceph.pids()["osd.2"] is None

    def is_down() -> bool:
        return ceph.command("osd dump")["osds"][2]["up"] == 0

    assert processes.wait_until(is_down, 30, 0.2)
    ceph.start_daemon("osd.2")
    ceph.wait_for_health()


def test_the_agents_key_can_do_what_calamari_does_and_no_more(
    ceph: CephCluster, pool_name: str
) -> None:
    with mon_commands.connect(ceph.hosts[0].conf, "client.calamari") as command:
        command("osd pool create", pool=pool_name, pg_num=1)
        command("osd pool set", pool=pool_name, var="size", val="2")
        command("osd pool application enable", pool=pool_name, app="rbd")
        command("osd pool rename", srcpool=pool_name, destpool=f"{pool_name}-2")
        command("osd pool rename", srcpool=f"{pool_name}-2", destpool=pool_name)
        command(
            "osd pool delete", pool=pool_name, pool2=pool_name, yes_i_really_really_mean_it=True
        )
        command("osd reweight", id=0, weight=0.9)
        command("osd reweight", id=0, weight=1.0)
        command("osd crush reweight", name="osd.0", weight=0.0049)
        command("osd set", key="noout")
        command("osd unset", key="noout")
        for prefix in ("health", "config dump", "quorum_status", "osd crush dump", "fs dump"):
            command(prefix, **({"detail": "detail"} if prefix == "health" else {}))
        command("pg dump", dumpcontents=["pgs_brief"])
        command.mgr("pg scrub", pgid="1.0")
        command.mgr("pg repair", pgid="1.0")
        for prefix in ("osd scrub", "osd deep-scrub", "osd repair"):
            command(prefix, who="0")
        command("osd out", ids=["0"])
        command("osd in", ids=["0"])
        command("osd down", ids=["0"])
        with pytest.raises(CommandFailed) as refused:
            command("auth get", entity="client.admin")
    assert refused.value.code == 13
    ceph.wait_for_health()


@pytest.fixture
def small_cluster(new_path: NewPath) -> Iterator[CephCluster]:
    band = ports.claim_band(BAND)
    spec = ClusterSpec(base_port=band.start, mons=1, osds=1, hosts=1)
    cluster = CephCluster.create(new_path("small"), spec)
    yield cluster
    cluster.destroy()
    band.release()


def test_a_stopped_cluster_starts_again_with_its_data(small_cluster: CephCluster) -> None:
    small_cluster.wait_for_health()
    with mon_commands.connect(small_cluster.conf) as command:
        command("osd pool rename", srcpool="data", destpool="kept")
    put_object(small_cluster, "kept", b"still here")
    small_cluster.stop()
    assert not list(processes.find(small_cluster.directory))
    small_cluster.start()
    assert get_object(small_cluster, "kept") == b"still here"


def test_leftovers_of_a_crash_do_not_block_the_next_start(small_cluster: CephCluster) -> None:
    small_cluster.wait_for_health()
    processes.sweep(small_cluster.directory)
    sockets = list(small_cluster.hosts[0].run_dir.glob("*.asok"))
    assert sockets, "a killed daemon leaves its socket behind"
    # a stale pid file that names a live process of somebody else
    processes.pid_file(small_cluster.directory, "mon.a").write_text(f"{os.getpid()}\n")
    small_cluster.start_daemon("mon.a")
    small_cluster.start_daemon("mgr.x")
    with small_cluster.commands() as command:
        assert command("quorum_status")["quorum"] == [0]
    assert small_cluster.pids()["mon.a"] != os.getpid()


def test_an_added_osd_comes_up_on_the_next_host(small_cluster: CephCluster) -> None:
    small_cluster.wait_for_health()
    number = small_cluster.add_osd()
    small_cluster.wait_for_health()
    assert small_cluster.command("osd dump")["osds"][number]["up"] == 1


def test_an_interrupted_creation_is_cleared_away(new_path: NewPath) -> None:
    band = ports.claim_band(BAND)
    spec = ClusterSpec(base_port=band.start, mons=1, osds=0, hosts=1, pools=())
    directory = new_path("half")
    directory.mkdir()
    spec.save(directory)
    with pytest.raises(DemoError, match="interrupted"):
        CephCluster.open(directory).start()
    cluster = CephCluster.create(directory, spec)
    assert cluster.command("mon stat")["num_mons"] == 1
    cluster.destroy()
    assert not directory.exists()
    band.release()


def test_a_taken_port_is_named_before_anything_is_started(new_path: NewPath) -> None:
    band = ports.claim_band(BAND)
    directory = new_path("taken")
    with socket.socket() as intruder:
        intruder.bind(("127.0.0.1", band.start + 1))
        intruder.listen()
        with pytest.raises(PortTaken, match=rf"Port {band.start + 1} .*--ceph-port"):
            CephCluster.create(directory, ClusterSpec(base_port=band.start))
    assert not directory.exists()
    band.release()


def test_a_foreign_directory_is_never_removed(tmp_path: Path) -> None:
    (tmp_path / "thesis.tex").write_text("42")
    with pytest.raises(DemoError, match="no demo cluster"):
        CephCluster(tmp_path, ClusterSpec(base_port=1)).destroy()
    assert (tmp_path / "thesis.tex").exists()


def test_a_path_too_long_for_unix_sockets_is_refused(tmp_path: Path) -> None:
    with pytest.raises(DemoError, match="at most 70 characters"):
        CephCluster.create(tmp_path / ("x" * 80), ClusterSpec(base_port=1))


def put_object(cluster: CephCluster, pool: str, content: bytes) -> None:
    with rados.Rados(conffile=str(cluster.conf)) as client, client.open_ioctx(pool) as pool_io:
        pool_io.write_full("object", content)


def get_object(cluster: CephCluster, pool: str) -> bytes:
    with rados.Rados(conffile=str(cluster.conf)) as client, client.open_ioctx(pool) as pool_io:
        return pool_io.read("object")
