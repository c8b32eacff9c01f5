"""Four hosts are rebooted under writes, by a server that has only a key of the profile `manage`.

The daemons are real, but share this machine: a "reboot" stops and starts those of one host.
"""

from __future__ import annotations

import json
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from random import Random

import pytest
import rados

from calamari_demo import ports
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from tests.fixtures.connected import connected
from tests.fixtures.playbooks import Ansible, environment_for
from tests.movement.filled import Filled

from .writing_client import INACTIVE

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1200)]
HOSTS = [f"node{number}" for number in range(1, 5)]
REBOOT = """
import pathlib, sys, time
from calamari_demo.ceph_cluster import CephCluster
ceph = CephCluster.open(pathlib.Path(sys.argv[1]))
own = [name for name in ceph.daemons() if ceph.host_of(name).name == sys.argv[2]]
for name in sorted(own, reverse=True):
    ceph.stop_daemon(name)
time.sleep(3)
for name in own:
    ceph.start_daemon(name)
"""


@pytest.fixture(scope="module")
def cluster(new_path):
    band = ports.claim_band(600)
    spec = ClusterSpec(band.start, 3, 4, 4, pools=(PoolSpec("replicated", 16, "test"),))
    ceph = CephCluster.create(new_path("four"), spec)
    try:
        ceph.add_mgr()
        ceph.command("osd pool create", pool="erasure", pg_num=16, pool_type="erasure")
        ceph.command("osd pool application enable", pool="erasure", app="test")
        ceph.wait_for_health()
        with rados.Rados(conffile=str(ceph.conf)) as client:

            def command(prefix, **given):
                text = json.dumps({"prefix": prefix, "format": "json", **given})
                send = client.mgr_command if prefix.startswith("pg ") else client.mon_command
                return {"pg_stats": []} | json.loads(send(text, b"")[1] or "{}")

            yield Filled(ceph, command, client)
    finally:
        ceph.stop(signal.SIGKILL)
        ceph.destroy()
        band.release()


@pytest.fixture(scope="module")
def site(bare, cluster):
    with connected(bare, cluster.ceph, "manage") as stack:
        yield stack


def reboot_of(cluster, host):
    return [sys.executable, "-c", REBOOT, str(cluster.ceph.directory), host]


@contextmanager
def without_outage(cluster):
    with cluster.watching() as samples, cluster.writing() as writes:
        yield
    states = {state for _, seen in samples for state in seen}
    print(f"{len(samples)} samples, {len(writes)} writes, the slowest in {max(writes):.1f} s")
    assert "undersized" in states
    assert states.isdisjoint(INACTIVE)
    assert cluster.damaged() == []
    assert cluster.command("osd dump")["crush_node_flags"] == {}


def post(site, path="", **body):
    reply = site.admin.post(site.cluster_path(f"host_reservation{path}"), body)
    assert reply.status_code in (200, 201), reply
    return reply.json()["id"]


def rows(site):
    """By id; empty while cthulhu is down."""
    reply = site.admin.get(site.cluster_path("host_reservation"))
    return {row["id"]: row for row in reply.json()} if reply.status_code == 200 else {}


def until(site, name, words):
    def text():
        return " ".join(map(str, rows(site).get(name, {}).values()))

    try:
        site.wait_for(lambda: words in text(), 240, 0.5)
    finally:
        print(text())


@pytest.mark.blocking("ceph20")
def test_the_playbook_reboots_every_host(site, cluster, tmp_path):
    task = {"ansible.builtin.command": {"argv": reboot_of(cluster, "{{ inventory_hostname }}")}}
    # Ansible's own search can find a shim of pyenv that does not run
    task["vars"] = {"ansible_python_interpreter": sys.executable}
    (tasks := tmp_path / "reboot.yml").write_text(json.dumps([task]))
    variables = f"calamari_cluster={site.fsid} calamari_hosts=all calamari_tasks={tasks}"
    ansible = Ansible(tmp_path, environment_for(site))
    with without_outage(cluster):
        assert ansible.playbook("calamari.ceph.patch", "-i", ",".join(HOSTS), "-e", variables) == 12


@pytest.mark.blocking("ceph20")
def test_a_command_that_ends_before_the_reboot_lets_no_other_host_go(site, cluster):
    argv = [sys.executable, "-m", "calamari_client", "host", "with", "node4"]
    argv += ["--", "sh", "-c", '[ "$0 $1" = "-- --json" ] && exit 255', "--", "--json"]
    known = rows(site).keys()
    with without_outage(cluster), subprocess.Popen(argv, env=environment_for(site)) as script:
        try:
            (first,) = site.wait_for(lambda: rows(site).keys() - known)
            until(site, first, "Waiting for node4 to reboot")
            second = post(site, host="node3")
            until(site, second, "osd.3 (node4 is reserved)")
            post(site, f"/{second}/release")
            subprocess.run(reboot_of(cluster, "node4"), check=True)
            assert script.wait(240) == 0
        finally:
            script.kill()
    assert [rows(site)[name]["state"] for name in (first, second)] == ["complete", "cancelled"]


def test_an_expired_one_raises_an_alert_and_keeps_its_connection(site, cluster):
    typo = site.admin.post(site.cluster_path("host_reservation"), {"host": "nod3"})
    assert (typo.status_code, "node1, node2" in typo.text) == (400, True)
    name = post(site, host="node3", expires_in=1)
    site.wait_for(lambda: "Reserved host is overdue" in site.admin.get("alert").text, 120)
    assert site.admin.delete(f"connection/{site.fsid}").status_code == 409
    post(site, f"/{name}/extend", expires_in=600)
    assert not rows(site)[name]["is_overdue"]
    post(site, f"/{name}/cancel")
    until(site, name, " cancelled ")
    assert cluster.command("osd dump")["crush_node_flags"] == {}


@pytest.mark.parametrize("seed", range(10))
def test_two_callers_take_turns_although_an_osd_stays_down_and_cthulhu_is_killed(
    site, cluster, seed
):
    """Any two of these hosts together would stop the erasure-coded pool."""
    chance, ceph = Random(seed), cluster.ceph
    path, callers = site.cluster_path("host_reservation"), [site.server.admin() for _ in range(2)]

    def kill():
        time.sleep(chance.uniform(0, 3))
        site.restart("cthulhu", signal.SIGKILL)

    with without_outage(cluster), ThreadPoolExecutor(2) as threads:
        hosts = chance.sample(HOSTS, 2)
        made = threads.map(lambda api, host: api.post(path, {"host": host}), callers, hosts)
        names = {reply.json()["id"] for reply in made}
        kill()
        (first,) = site.wait_for(
            lambda: [row for row in rows(site).values() if row["state"] == "granted"], 120
        )
        (second,), osd = names - {first["id"]}, f"osd.{HOSTS.index(first['host'])}"
        assert f"mgr.{cluster.command('mgr stat')['active_name']}" not in first["daemons"]
        for daemon in (restarted := [name for name in first["daemons"] if "mon" not in name]):
            ceph.stop_daemon(daemon)
        post(site, f"/{first['id']}/release", finished=True)
        kill()
        until(site, first["id"], f"{osd} to be back")
        assert rows(site)[second]["state"] == "queued"
        for daemon in restarted:
            ceph.start_daemon(daemon)
        until(site, second, " granted ")
        assert rows(site)[first["id"]]["state"] == "complete"
        post(site, f"/{second}/cancel")
        until(site, second, " cancelled ")
