"""The sections of "Add or drain a host" and "A disk has failed" that need managed hosts.

They share one cluster, which gains n4, has the disk of n4 replaced, and loses n1.
"""

from __future__ import annotations

import json
from functools import partial
from pathlib import Path

import pytest

from calamari_demo.rack.initial_cluster import missing
from tests.fixtures.deployed import SERVICES
from tests.fixtures.rack import Managed, own_rack

from .guide import Guide, following

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(3000)]

HOSTS, DISK = "add-or-drain-a-host.md", "failed-disk.md"
ADMIN_KEYRING = "/etc/ceph/ceph.client.admin.keyring"
CREATE_IMAGE = """ceph osd pool create vms 32 --autoscale-mode=off
rbd pool init vms
rbd create vms/db --size 64M"""
WRITE_IMAGE = "rbd bench vms/db --io-type=write --io-size=4M --io-total=64M"


class Site:
    """A cluster with an OSD on each of n1, n2 and n3, and an image."""

    def __init__(self, managed: Managed, home: Path) -> None:
        self.managed = managed
        self.hosts = managed.rack.hosts
        self.admin_host = self.hosts["n1"]
        self.section = partial(following, home=home, server=managed.server)
        managed.server.ctl("host", "add", "n1", "n2", "n3")
        managed.server.ctl("cluster", "create", "n1", "--join", "n2", "n3")
        (cluster,) = managed.wait_for(lambda: managed.admin.get("cluster").json(), 120)
        self.fsid = cluster["id"]
        # On a busy machine, one slow write would otherwise leave a health warning for a day
        self.admin_host.run(
            "ceph", "config", "set", "osd", "bluestore_slow_ops_warn_lifetime", "60"
        )
        managed.server.ctl("service", "apply", "-f", "-", stdin=json.dumps(SERVICES[0]))
        self.wait_until_settled(osds=3)
        self.admin_host.run("sh", "-ec", f"{CREATE_IMAGE}\n{WRITE_IMAGE}", timeout=300)

    def ceph(self, *words: str):
        return json.loads(self.admin_host.run("ceph", *words, "--format", "json").stdout)

    def wait_until_settled(self, osds: int) -> None:
        self.managed.wait_for(lambda: not missing(self.managed.admin, self.fsid, osds), 600, 2)

    def wait_for_stage(self, stage: str) -> None:
        def newest() -> str:
            return self.managed.admin.get(f"cluster/{self.fsid}/movement").json()[0]["stage"]

        self.managed.wait_for(lambda: newest() == stage, 600, 2, why=stage)

    def fail_disk(self) -> None:
        """Pull the disk of n4, whose OSD then ends at its next write."""
        self.hosts["n4"].pull_disk(*self.hosts["n4"].disks)
        self.admin_host.run("sh", "-c", WRITE_IMAGE, timeout=300)

    def show_disk_as(self, guide: Guide, name: str) -> None:
        """The disk of n4 is a loop device, whose number differs from run to run."""
        (loop,) = (Path(path).name for path in self.hosts["n4"].disks)
        guide.shown_as[f"{loop}  "] = name.ljust(len(loop) + 2)
        guide.shown_as[loop] = name


def test_a_host_is_added_its_disk_is_replaced_and_another_host_is_removed(new_path, tmp_path):
    with own_rack(new_path("guides")) as managed:
        site = Site(managed, tmp_path)
        add_host(site)
        replace_disk(site)
        remove_host(site)
        replace_disk_without_recovery(site)


def add_host(site: Site) -> None:
    with site.section(HOSTS, section="Deploy a host with cephadm or Calamari") as guide:
        site.show_disk_as(guide, "sdb")
        assert guide.type("calamari movement change --new-osds 1").status == 0
        site.wait_for_stage("awaiting_osds")
        guide.run("calamari host add", "added n4")
        guide.run("calamari disk list", r"^n4 .* osd\.3", keep="^(HOST|n4)", within=300)
    site.wait_for_stage("complete")
    site.wait_until_settled(osds=4)
    assert site.ceph("pg", "ls-by-osd", "3")["pg_stats"]


def replace_disk(site: Site) -> None:
    host, old = site.hosts["n4"], site.ceph("osd", "dump")["osds"][3]["uuid"]
    with site.section(DISK, section="Find the disk") as guide:
        site.show_disk_as(guide, "sdb")
        site.fail_disk()
        guide.run(
            "calamari status",
            r"(?s)osd\.3 on n4 is down.*^PGs +(\d+ active[\w+]*(, )?)+$",
            keep="^(Attention|OSDs|PGs)",
            within=180,
        )
        guide.run(
            "calamari osd metadata", r"(?s)devices: sdb.*hostname: n4", keep="^(device|hostname)"
        )

    with site.section(DISK, section="If Calamari or cephadm deploys the OSDs") as guide:
        guide.run("calamari osd replace", "osd.3 on n4: draining", keep="draining")
        guide.run("calamari osd removals", "waiting_for_disk", within=600)
        assert "destroyed" in site.ceph("osd", "dump")["osds"][3]["state"]
        host.add_disk()
        site.show_disk_as(guide, "sdf")
        guide.run("calamari disk list", r"^n4 +/dev/sdf .* osd\.3", keep="^(HOST|n4)", within=300)

    with site.section(DISK, section="How to tell that it worked") as guide:
        site.wait_until_settled(osds=4)
        guide.run(
            "calamari status",
            r"(?s)HEALTH_OK.*4 of 4 up, 4 in.*^PGs +\d+ active\+clean$",
            keep="^(Health|OSDs|PGs)",
            within=300,
        )
    new = site.ceph("osd", "dump")["osds"][3]
    assert (new["up"], new["in"]) == (1, 1)
    assert new["uuid"] != old


def remove_host(site: Site) -> None:
    with site.section(HOSTS, section="Remove a host with cephadm or Calamari") as guide:
        assert guide.type("calamari movement change --drain n1").status == 0
        site.wait_for_stage("complete")
        keyring = site.admin_host.run("cat", ADMIN_KEYRING).stdout
        site.admin_host = site.hosts["n2"]
        site.admin_host.run("sh", "-c", f"umask 077; cat >{ADMIN_KEYRING}", stdin=keyring)
        guide.run("calamari host drain", "n1 is drained", keep="drain", timeout=900)
        guide.run("calamari host remove", "removing n1")
        guide.run("calamari crush node remove", "Completed", keep="Completed")
    site.managed.wait_for(lambda: site.managed.admin.get("host/n1").status_code == 404, 120)
    assert site.hosts["n1"].run("test", "-e", ADMIN_KEYRING, check=False).returncode == 1
    site.wait_until_settled(osds=3)
    assert "n1" not in {node["name"] for node in site.ceph("osd", "tree")["nodes"]}
    assert len(site.ceph("quorum_status")["quorum_names"]) == 3


def replace_disk_without_recovery(site: Site) -> None:
    """The three hosts that are left have no other place for the data."""
    ctl = site.managed.server.ctl
    site.fail_disk()
    ctl("osd", "replace", "3")
    ctl("osd", "removals", "update", "3", "--accept-risk", "not_safe_to_destroy")
    site.managed.wait_for(lambda: "waiting_for_disk" in ctl("osd", "removals").stdout, 300, 3)
    site.hosts["n4"].add_disk()
    site.managed.wait_for(lambda: site.ceph("osd", "stat")["num_up_osds"] == 3, 300, 3)
    site.wait_until_settled(osds=3)
