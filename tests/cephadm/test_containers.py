"""The agent on a host that has no package of Ceph, and a monitor in a container."""

from __future__ import annotations

import errno
import json
import zlib
from pathlib import Path

import pytest

from calamari_agent import api, ceph_conf, containers, mon_client, programs
from calamari_agent.managing.host import Host
from calamari_demo import ports, processes
from calamari_demo.rack.prerequisites import unmet_prerequisite
from tests.fixtures.containers import Contained

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


@pytest.fixture(scope="module")
def cluster(new_path):
    if why := unmet_prerequisite():
        pytest.skip(why)
    place, band = new_path("c"), ports.claim_band(1)
    try:
        yield Contained(place, place, Path("/"), band.start)
    finally:
        processes.sweep(place)
        band.release()


@pytest.fixture
def host(cluster, tmp_path, monkeypatch):
    monkeypatch.setattr(mon_client, "HAS_RADOS", False)
    monkeypatch.setattr(programs, "environment", lambda: {"PATH": "/nowhere"})
    places = [f"{cluster.place}{pattern}" for pattern in ceph_conf.CONTAINERS_CONF]
    monkeypatch.setattr(ceph_conf, "CONTAINERS_CONF", places)
    return api.Settings(
        run_dir=cluster.place / "run/ceph", keyring=cluster.keyring, state_dir=tmp_path
    )


@pytest.mark.smoke
def test_the_cluster_its_daemons_and_their_version_are_found(cluster, host):
    server, clusters = api.get_heartbeats(host)
    assert server["problems"] == []
    assert server["ceph_version"] == server["services"]["ceph-mon.a"]["version"]
    assert clusters[cluster.fsid]["name"] == "ceph"


@pytest.mark.smoke
def test_a_pool_is_made_and_a_refusal_has_cephs_words(cluster, host):
    commands = [
        ["osd pool create", {"pool": "fotos-ü", "pg_num": 1}],
        ["osd pool get", {"pool": "none", "var": "size"}],
    ]
    done = api.rados_commands(host, cluster.fsid, "ceph", commands, None)
    assert (done["error_code"], done["error_status"]) == (errno.ENOENT, "unrecognized pool 'none'")
    listed = api.program(host, "ceph", ["osd", "pool", "ls", "-f", "json"], cluster.fsid)
    assert json.loads(listed["out"]) == ["fotos-ü"]


def test_the_crush_map_is_read_and_compiled_by_the_containers_tools(cluster, host):
    text = api.get_cluster_object(host, cluster.fsid, "osd_map", False)["data"]["crush_map_text"]
    assert api.crush_check(host, cluster.fsid, "ceph", text)["rules"] == [0]
    assert api.crush_check(host, cluster.fsid, "ceph", "\nhello")["line"] == 2


def test_a_program_of_the_container_has_no_rights_and_cannot_change_the_key(cluster, host):
    key = cluster.keyring.read_text()
    tools = containers.of_cluster(host.run_dir, cluster.fsid)
    script = "echo >$0; id -u; grep -E 'CapEff|NoNewPrivs' /proc/self/status"
    said = programs.run(tools.command(["sh", "-c", script, cluster.keyring]))["out"]
    assert said.split() == ["65534", "CapEff:", "0" * 16, "NoNewPrivs:", "1"]
    assert cluster.keyring.read_text() == key


def test_the_code_that_rewrites_and_removes_ceph_conf_does_not_see_cephadms(cluster, host):
    assert cluster.fsid not in {conf.fsid for conf in Host.of(host).confs()}


def test_the_container_of_another_cluster_is_not_used(host):
    assert containers.of_cluster(host.run_dir, "another") == containers.OF_HOST


def test_images_are_listed_and_changed_with_the_containers_librados_and_rbd(cluster, host):
    cluster.add_storage()
    cluster.ceph("osd pool create images 1")
    pool = next(it["poolnum"] for it in cluster.ceph("osd lspools") if it["poolname"] == "images")
    caps = "mon", "allow rw", "mgr", "allow rw", "osd", "profile rbd"
    cluster.run("ceph", "auth", "caps", "client.calamari", *caps)
    cluster.run("rbd", "create", "images/first", "--size=1M")
    target = {"pool": "images", "pool_id": pool, "namespace": "", "name": "zweite-ü"}
    args = ["create", "--pool=images", "--size=2M"]
    make = {"args": args, "target": target, "token": "t", "metadata": {}}
    done = api.rados_commands(host, cluster.fsid, "ceph", [["calamari rbd make", make]], None)
    assert done["error_status"] == ""
    reply = api.rbd_images(host, cluster.fsid, "ceph", [[pool, "images"]], None, True, [])
    rows = json.loads(zlib.decompress(reply["changed"]))
    assert {row["name"]: (row["size"] >> 20, row["used"]) for row in rows} == {
        "first": (1, 0),
        "zweite-ü": (2, 0),
    }


def test_the_log_is_followed_until_the_container_ends_and_then_nothing_is_known(cluster, host):
    lines = []
    with mon_client.connect(host, ceph_conf.of_monitor(host, cluster.fsid)) as client:
        client.follow_log(lambda line: lines.append(line.message))
        cluster.ceph("log hello")
        assert processes.wait_until(lambda: "hello" in lines, 30)
        cluster.kill("mon.a")
        assert processes.wait_until(
            lambda: client.raw({"prefix": "status"})[0] == -errno.ETIMEDOUT, 30
        )
    cluster.start("mon.a")
    assert processes.wait_until(lambda: api.get_heartbeats(host)[1], 60, 0.5)
