"""A rolling reboot of four managed hosts under writes, with the real apt and a local repository.

The hosts have no kernel of their own. Their `reboot` is a stand-in that leaves a file, upon which the
test cuts the host's power and boots it again.
"""

from __future__ import annotations

import json
import signal
import time
from collections import Counter

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.deployed import declare
from tests.fixtures.playbooks import COLLECTIONS
from tests.fixtures.rack import own_rack

from .writing_client import writing

pytestmark = [pytest.mark.slow, pytest.mark.timeout(1800)]
PREPARE = r"""
printf '#!/bin/sh\ntouch /run/rebooting\n' >/usr/local/sbin/reboot
chmod +x /usr/local/sbin/reboot
mkdir -p /srv/repo/build/DEBIAN && cd /srv/repo
for source in ceph other; do for version in 1 2; do
  printf 'Package: of-%s\nSource: %s\nVersion: %s\nArchitecture: all\nMaintainer: none\nDescription: a\n' \
    $source $source $version >build/DEBIAN/control
  dpkg-deb -b build $source$version.deb
done
cat build/DEBIAN/control >>Packages
printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' ${source}2.deb $(stat -c%s ${source}2.deb) \
  "$(sha256sum ${source}2.deb)" >>Packages
done
dpkg -i ceph1.deb other1.deb
echo 'deb [trusted=yes] file:/srv/repo ./' >sources.list
echo 'Dir::Etc { SourceList "/srv/repo/sources.list"; SourceParts "/dev/null"; };' \
  >/etc/apt/apt.conf.d/99local
touch /run/reboot-required
"""


@pytest.mark.blocking("ceph20")
def test_each_host_is_updated_and_reboots_once_although_cthulhu_is_killed(new_path: NewPath):
    with own_rack(new_path("own"), hosts=5, disks=1) as managed:
        _, *names = hosts = managed.rack.hosts  # the client runs on the first
        for name in names:
            hosts[name].run("sh", "-ec", PREPARE)
        osds = [{"data_devices": {"all": True}}]
        lab = declare(managed, "lab", hosts=[*hosts], mon={"count": 3}, mgr={"count": 2}, osds=osds)
        lab.wait_until(lambda: lab.declared()["state"] == "Ready", lab.declared, 1200)
        lab.says("osd pool create erasure 16 erasure --autoscale-mode=off")
        assert [row["name"] for row in lab.get("host") if row["needs_reboot"]] == names
        reboots, row = Counter(), {"state": "running"}
        with writing(lab, also=("erasure",)) as client:
            managed.server.ctl("reboot", "start", "--hosts", ",".join(names))
            assert lab.admin.post(lab.path("rolling_reboot"), {}).status_code == 409
            while row["state"] == "running":
                time.sleep(1)
                for name in names:
                    if not hosts[name].run("test", "-e", "/run/rebooting", check=False).returncode:
                        reboots[name] += 1
                        hosts[name].power_off()
                        managed.restart("cthulhu", signal.SIGKILL)
                        hosts[name].boot()
                reply = lab.admin.get(lab.path("rolling_reboot"))
                if reply.status_code == 200 and row != (row := reply.json()[0]):
                    print(time.strftime("%X"), row["status"], flush=True)
        print(client, managed.server.ctl("reboot", "show").stdout)
        assert (row["state"], reboots) == ("complete", Counter(names)), row
        assert (client["errors"], client["inactive"]) == ([], {})
        assert lab.ceph("osd", "dump")["crush_node_flags"] == {}
        assert not any(row["needs_reboot"] for row in lab.get("host"))
        for name in names:
            listed = hosts[name].run("dpkg-query", "-W", "of-ceph", "of-other").stdout
            assert listed.split() == ["of-ceph", "1", "of-other", "2"]


@pytest.mark.rotating
def test_the_playbooks_update_holds_ceph_back_too(new_path: NewPath):
    """Ansible runs on the host itself, which it cannot reboot."""
    tasks = COLLECTIONS / "ansible_collections/calamari/ceph/playbooks/tasks/apt.yml"
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [{"import_tasks": str(tasks)}]}
    with own_rack(new_path("one"), hosts=1) as managed:
        host = managed.rack.hosts["n1"]
        host.run("sh", "-ec", PREPARE)
        host.run("tee", "/tmp/play.yml", stdin=json.dumps([play]))
        host.run("sh", "-c", "ansible-playbook --skip-tags reboot /tmp/play.yml 2>&1", timeout=300)
        listed = host.run("dpkg-query", "-W", "of-ceph", "of-other").stdout
        assert listed.split() == ["of-ceph", "1", "of-other", "2"]
        assert "calamari" not in host.run("ls", "/etc/apt/preferences.d").stdout
