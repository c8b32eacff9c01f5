"""A rolling reboot and the playbook patch a host whose kernel really reboots.

ceph1 is a container with the checkout's server, the monitor, the manager and one OSD. ceph2 runs in
User-Mode Linux, and has the other OSD.
"""

from __future__ import annotations

import json
import os
import platform
import shlex
import shutil
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass

import pytest

from calamari_demo import processes
from tests.fixtures.guests import minion
from tests.fixtures.guests.guest import Guest
from tests.fixtures.guests.machine import wait_for
from tests.fixtures.guests.network import ADDRESS, Network
from tests.fixtures.made_up_packages import AptRepository, Package
from tests.fixtures.packages import fetched
from tests.fixtures.playbooks import Ansible
from tests.fixtures.systemd.guest import guest
from tests.fixtures.systemd.server import PASSWORD, URL, Server

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(3600)]

DOCUMENT = """\
name: lab
hosts: [ceph1, ceph2]
mon: {placement: {hosts: [ceph1]}}
mgr: {placement: {hosts: [ceph1]}}
osds: [{data_devices: {all: true}, method: raw}]
config: {global: {osd_pool_default_size: 2}}
"""
BOOT_ID = "cat /proc/sys/kernel/random/boot_id"


@dataclass
class Site:
    server: Server
    host: Guest
    repository: AptRepository
    fsid: str

    def newest(self, resource):
        return wait_for(lambda: self.server.get(f"cluster/{self.fsid}/{resource}"))[0]

    def osd_map(self):
        return json.loads(self.server.guest.shell("ceph osd dump --format json"))


@pytest.fixture(scope="module")
def site(new_path):
    home = new_path("reboot")
    network = Network(home / "network")
    try:
        network.start()
        with guest(home / "ceph1", network=(network.namespace, ADDRESS)) as container:
            server = start_server(container)
            host = Guest(network, 2).create(platform.freedesktop_os_release()["VERSION_CODENAME"])
            host.boot([1])
            minion.add_host(server, host)
            fsid = deploy(server)
            install_python_apt(host)
            yield Site(server, host, old_packages(host), fsid)
    finally:
        processes.sweep(network.directory)
        shutil.rmtree(home, ignore_errors=True)


def start_server(container):
    container.add_disk()
    container.boot()
    container.shell(
        r"sed -i '/^\[graphite/a install_diamond = false' /opt/calamari/conf/calamari.conf"
    )
    server = Server(container)
    server.add_own_host()
    return server


def deploy(server):
    """Create the cluster with one pool, and return its fsid."""
    server.ctl("apply", "-f", "-", "--accept-risk", "formats_disks", stdin=DOCUMENT)
    wait_for(lambda: server.get("cluster_spec/lab")["state"] == "Ready", 1200)
    fsid = server.get("cluster_spec/lab")["fsid"]
    server.create_pool(fsid, "data")
    return fsid


def install_python_apt(host):
    """Install what Ansible's module `apt` needs."""
    status = host.directory / "dpkg-status"
    status.write_text(host.run("cat /var/lib/dpkg/status"))
    for package in fetched(("python3-apt",), host.suite, status).glob("*.deb"):
        host.copy_in(package, "/root/packages")
    host.run("dpkg -i /root/packages/*.deb")


def old_packages(host):
    """Install packages, of which qemu's update needs an update of Ceph."""
    repository = AptRepository(host.run)
    repository.install(Package("editor", "1"))
    repository.install(Package("ceph-library", "1", source="ceph"))
    repository.install(Package("qemu", "1", requires="ceph-library"))
    repository.offer(Package("ceph-library", "2", source="ceph"))
    repository.offer(Package("qemu", "2", requires="ceph-library"))
    return repository


@contextmanager
def expecting_patch(site, version, script):
    """Offer an update, and check afterwards that the host has it and is back from a reboot."""
    site.repository.offer(Package("editor", version, script=script))
    boot_id = site.host.run(BOOT_ID)
    yield
    osd_map = site.osd_map()
    assert [osd["up"] for osd in osd_map["osds"]] == [1, 1]
    assert osd_map["crush_node_flags"] == {}
    assert site.newest("host_reservation")["state"] == "complete"
    assert site.host.run(BOOT_ID) != boot_id
    assert site.repository.installed_version("editor") == version
    assert site.repository.installed_version("ceph-library") == "1"


def attend_one_reboot(site, has_ended):
    """Write to the pool while the host is down, boot the host, and wait for the end of the work."""
    wait_for(lambda: not site.host.running or has_ended(), 900)
    if site.host.running:
        return
    try:
        assert site.osd_map()["crush_node_flags"] == {"ceph2": ["noout"]}
        site.server.guest.shell("timeout 120 rados --pool data put object /etc/os-release")
        assert not has_ended()
    finally:
        site.host.finish_reboot()
    wait_for(lambda: not site.host.running or has_ended(), 900)
    assert site.host.running, "The host has rebooted twice"


def test_a_rolling_reboot_survives_an_update_that_restarts_the_minion(site):
    script = """
        echo started >>/root/progress
        systemctl restart salt-minion
        deb-systemd-invoke restart ssh.service
        echo finished >>/root/progress"""

    def has_ended():
        series = site.newest("rolling_reboot")
        print(series["status"])
        return series["state"] != "running"

    with expecting_patch(site, "2", script):
        site.server.ctl("reboot", "start", "--hosts", "ceph2", "--only-if-needed")
        attend_one_reboot(site, has_ended)
        series = site.newest("rolling_reboot")
        assert series["state"] == "complete", series
    assert series["hosts"][0]["rebooted"]
    assert site.host.run("cat /root/progress").split() == ["started", "finished"]
    assert not site.server.get("host/ceph2")["needs_reboot"]
    statuses = [request["status"] for request in site.server.get("request")["results"]]
    assert any("held back: qemu" in status.lower() for status in statuses), statuses


def test_the_playbook_checks_the_grant_again_and_reboots_the_host(site, tmp_path):
    login = {"name": "ansible", "username": "admin", "password": PASSWORD}
    token = site.server.admin.post("auth/token", login).json()["token"]
    environment = os.environ | {"CALAMARI_URL": URL, "CALAMARI_TOKEN": token}
    environment["PATH"] = "/usr/bin"  # whose Python has no calamari_client
    ansible = Ansible(tmp_path, environment, site.host.network.within)
    connection = {
        "ansible_connection": "ssh",
        "ansible_host": site.host.address,
        "ansible_ssh_args": shlex.join(site.host.ssh_options),
        "ansible_pipelining": True,
    }
    groups = {"all": {"hosts": {"localhost": {}}}, "ceph": {"hosts": {"ceph2": connection}}}
    inventory = tmp_path / "inventory.json"
    inventory.write_text(json.dumps(groups))
    words = ["calamari.ceph.patch", "-i", str(inventory), "-e", "calamari_cluster=lab"]
    script = "env -u APT_CONFIG apt-cache policy ceph-library >/root/policy"

    with expecting_patch(site, "3", script), ThreadPoolExecutor(1) as thread:
        playbook = thread.submit(ansible.playbook, *words)
        attend_one_reboot(site, playbook.done)
        playbook.result()
    assert "Held back: qemu" in ansible.output
    tasks = [line for line in ansible.output.splitlines() if line.startswith("TASK")]
    assert "Wait until the cluster can do without the host" in tasks[-3]
    assert "Reboot" in tasks[-2]
    # No other apt sees the pin, so an interrupted playbook cannot block an upgrade of Ceph
    assert "Candidate: 2" in site.host.run("cat /root/policy")
