"""A connection follows its cluster through changes of monitors and keys, outages and backups."""

from __future__ import annotations

import json
import os
import signal
import time
import zipfile
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from urllib.parse import quote

import pytest

from calamari_demo import ports, processes
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from calamari_demo.salt_cluster import SaltCluster
from cthulhu.base.clock import iso, now
from tests.fixtures.changes import carried_out
from tests.fixtures.connected import access_to, connected

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(400)]


@pytest.fixture(scope="module")
def other(new_path):
    """A cluster that the tests may damage. Its host has the same name as one of `ceph`."""
    band = ports.claim_band(600)
    spec = ClusterSpec(band.start, osds=1, hosts=1, pools=(PoolSpec("other", pg_num=4),))
    cluster = CephCluster.create(new_path("other"), spec)
    yield cluster
    cluster.destroy()
    band.release()


def own(site):
    return site.admin.get(f"connection/{site.fsid}").json()


def set_flag(site, value):
    carried_out(site, site.admin.patch(site.cluster_path("osd_config"), {"noscrub": value}))


def test_of_two_calls_at_once_one_connects_and_deleting_leaves_nothing(bare, other):
    body = access_to(other)
    with ThreadPoolExecutor() as pool:
        replies = pool.map(lambda _: bare.server.admin().post("connection", body), range(2))
        assert sorted(reply.status_code for reply in replies) == [201, 409]
    path = f"connection/{other.fsid}"
    bare.wait_for(lambda: bare.admin.get(path).json()["state"] == "connected", 60)
    assert bare.admin.get(path).json()["profile"] == "storage"
    assert bare.admin.delete(path).status_code == 204
    time.sleep(6)  # longer than the period of its reports
    assert [bare.admin.get(each).json() for each in ("connection", "cluster", "server")] == [[]] * 3
    assert not (bare.server.directory / "run/connections").exists()


def test_a_connection_is_not_deleted_while_a_movement_needs_it(bare, ceph):
    with connected(bare, ceph) as site:
        path, body = site.cluster_path("movement"), {"kind": "balance", "continuous": True}
        made = site.admin.post(path, body).json()
        refusal = site.admin.delete(f"connection/{ceph.fsid}")
        site.admin.post(f"{path}/{made['id']}/cancel")
        site.wait_for(lambda: site.admin.get(path).json()[0]["ended_at"], 120)
        assert (refusal.status_code, made["headline"] in refusal.json()["detail"]) == (409, True)
    assert bare.admin.get("connection").json() == []


def test_a_cluster_that_hangs_is_named_and_delays_no_other(bare, ceph, other):
    with connected(bare, ceph) as healthy, connected(bare, other) as hanging:
        assert own(hanging)["name"] == f"ceph-{other.fsid[:8]}"
        hosts = [
            each.admin.get(each.cluster_path("server")).json()[0] for each in (healthy, hanging)
        ]
        assert [len({it["fsid"] for it in host["services"]}) for host in hosts] == [1, 1]
        pids = [pid for name, pid in other.pids().items() if name.startswith("mon.")]
        try:
            for pid in pids:
                os.kill(pid, signal.SIGSTOP)
            with ThreadPoolExecutor() as pool:
                waiting = pool.submit(bare.server.admin().get, hanging.cluster_path("status"))
                for value in (True, False):
                    began = time.monotonic()
                    set_flag(healthy, value)
                    assert time.monotonic() - began < 15, "a query of the other waits for 20 s"
                assert waiting.result().status_code == 503
            codes = lambda: [each["code"] for each in own(hanging)["problems"]]  # noqa: E731
            bare.wait_for(lambda: codes() == ["monitors_unreachable"], 40)
            assert "No monitor answers" in bare.admin.get(f"cluster/{other.fsid}").json()["error"]
            assert own(healthy)["state"] == "connected"
        finally:
            for pid in pids:
                os.kill(pid, signal.SIGCONT)
            ceph.command("osd unset", key="noscrub")
        bare.wait_for(lambda: own(hanging)["state"] == "connected", 90)


def test_a_revoked_key_is_named_and_can_be_replaced(bare, other):
    with connected(bare, other) as site:
        tag = site.admin.get(f"connection/{site.fsid}").headers["ETag"]
        new = access_to(other)
        site.wait_for(lambda: own(site)["state"] == "lost", 10)
        assert own(site)["problems"][0]["code"] == "authentication_failed"
        changed = site.admin.patch(f"connection/{site.fsid}", {"key": new["key"]})
        assert changed.status_code == 200, changed
        assert site.admin.get(f"connection/{site.fsid}").headers["ETag"] != tag
        set_flag(site, True)
        set_flag(site, False)


def test_a_connection_is_not_deleted_before_its_flag_has_expired(bare, other):
    with connected(bare, other) as site:
        flag = {"flag": "noout", "expires_in": 3600}
        carried_out(site, site.admin.post(site.cluster_path("flag"), flag))
        refusal = site.admin.delete(f"connection/{site.fsid}")
        assert refusal.status_code == 409
        assert "Unsetting flag noout at its expiry" in refusal.json()["detail"]
    assert bare.admin.get("connection").json() == []


def test_a_backup_has_the_encrypted_key_and_restores_the_connection_and_its_past(
    bare, other, tmp_path
):
    with connected(bare, other) as site:
        key = other.command("auth get", entity=own(site)["user"])[0]["key"]
        file = str(tmp_path / "backup.zip")
        finding, past = site.cluster_path("finding/single_host"), f"pool?at={quote(iso(now()))}"
        acceptance = {"reason": "a lab", "until": iso(now() + timedelta(days=1))}
        assert site.admin.post(f"{finding}/accept", acceptance).status_code == 204
        pools = site.wait_for(lambda: site.admin.rows(site.cluster_path(past)))
        site.server.ctl("backup", file)
        with zipfile.ZipFile(file) as backup:
            assert not any(key.encode() in backup.read(name) for name in backup.namelist())
        assert site.admin.delete(f"connection/{site.fsid}").status_code == 204
        site.server.stop()
        site.server.ctl("restore", file, "--yes-i-am-sure")
        site.server.start()
        site.wait_for(lambda: own(site)["state"] == "connected", 90)
        assert site.admin.get(finding).json()["accepted"]["reason"] == "a lab"
        assert site.admin.rows(site.cluster_path(past)) == pools
        set_flag(site, True)
        set_flag(site, False)


def test_agents_that_come_later_join_the_same_cluster(bare, other, new_path):
    minions = SaltCluster(new_path("later"), other.hosts, bare.salt.publish_port)
    (host,) = other.hosts
    with connected(bare, other, "read_only") as site:
        try:
            minions.configure()
            minions.start_minion(host)
            site.wait_for(lambda: site.admin.get(f"key/{host.fqdn}").status_code == 200, 60)
            site.admin.patch(f"key/{host.fqdn}", {"status": "accepted"})
            cluster = f"cluster/{site.fsid}"
            site.wait_for(lambda: site.admin.get(cluster).json()["read_only"] is None, 60)
            hosts = lambda: site.admin.get(site.cluster_path("server")).json()  # noqa: E731
            site.wait_for(
                lambda: [(it["fqdn"], it["managed"]) for it in hosts()] == [(host.fqdn, True)]
            )
            set_flag(site, True)
            set_flag(site, False)
            versions = set()
            for _ in range(24):
                reply = site.admin.get(site.cluster_path("config/mon_host"))
                versions.add(reply.headers["X-Calamari-Version"])
                time.sleep(0.5)
            assert len(versions) <= 2, "the two sources of the options replace each other"
            assert site.admin.delete(f"connection/{site.fsid}").status_code == 204
            assert site.admin.get(cluster).json()["connected"] is False
            set_flag(site, True)
            set_flag(site, False)
        finally:
            minions.stop_minion(host)
            site.admin.delete(f"key/{host.fqdn}")
            site.admin.delete(f"cluster/{site.fsid}")
            site.admin.delete(f"server/{host.fqdn}")


@pytest.mark.blocking
def test_an_image_cannot_make_the_server_read_a_file_of_its_own(bare, other):
    private = bare.server.directory / "state" / "private"
    private.write_bytes(b"x" * 4096)
    source = json.dumps({"type": "raw", "stream": {"type": "file", "file_path": str(private)}})
    rbd = ["rbd", "-c", str(other.conf)]
    processes.run(
        [*rbd, "migration", "prepare", "--import-only", "--source-spec", source, "other/a"]
    )
    processes.run([*rbd, "cp", "other/a", "other/unconfined"])
    with connected(bare, other) as site:

        def typed(line):
            return site.admin.post(site.cluster_path("cli"), {"command": line}).json()

        assert typed("rbd cp other/unconfined other/b")["status"] == 0
        assert other.fsid in typed("ceph fsid")["out"]
        refused = typed("rbd cp other/a other/c")
        assert (refused["status"] != 0, "Permission denied" in refused["err"]) == (True, True)


def test_the_monitor_that_was_given_can_leave_the_cluster(bare, other):
    with connected(bare, other) as site:
        given = f"127.0.0.1:{other.spec.base_port + 4}"
        assert site.admin.patch(f"connection/{site.fsid}", {"mon_host": given}).status_code == 200
        other.command("mon rm", name="c")
        site.wait_for(lambda: given not in own(site)["monitors"], 60)
        assert own(site)["mon_host"] == given
        site.restart("calamari-minion")
        site.restart("cthulhu")
        site.wait_for(lambda: own(site)["state"] == "connected", 90)
        set_flag(site, True)
