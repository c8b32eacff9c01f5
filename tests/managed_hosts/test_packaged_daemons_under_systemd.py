"""An OSD that somebody else has made, in the units of Ceph's packages.

The guest has no device-mapper: its ceph-volume@ does with a plain disk what the real one does with
volumes. It mounts the tmpfs, fills it, enables ceph-osd@ until the next boot, and starts it.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.agent_calls import Agent
from tests.fixtures.systemd.guest import guest

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1800)]

UUID = "1f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a60"
DIRECTORY = "/var/lib/ceph/osd/ceph-0"
MAKE = """
key=$(ceph-authtool --gen-print-key)
echo "{{\\"cephx_secret\\": \\"$key\\"}}" | ceph osd new {uuid} -i -
mkdir -p {directory} /etc/systemd/system/ceph-volume@.service.d
mount -t tmpfs tmpfs {directory}
ln -s {disk} {directory}/block
ceph-osd --id 0 --mkfs --osd-uuid {uuid} --key "$key" --no-mon-config
umount {directory}
cat >/usr/local/bin/activate <<'END'
mountpoint -q {directory} || mount -t tmpfs tmpfs {directory}
ceph-bluestore-tool prime-osd-dir --dev {disk} --path {directory} --no-mon-config
ln -snf {disk} {directory}/block
chown -R ceph:ceph {directory} {disk} /var/log/ceph
systemctl enable --runtime ceph-osd@0
systemctl start ceph-osd@0
END
printf '[Service]\\nExecStart=\\nExecStart=/bin/sh -e /usr/local/bin/activate\\n' \
    >/etc/systemd/system/ceph-volume@.service.d/plain.conf
systemctl enable --now ceph-volume@lvm-0-{uuid}
"""
UNIT_FILES = "find /etc/systemd/system /run/systemd/system -name 'ceph-*@*' | sort"


@pytest.fixture(scope="module")
def agent(new_path: NewPath) -> Iterator[Agent]:
    with guest(new_path("pk")) as host:
        disk = host.add_disk()
        host.boot()
        made = Agent(host)
        made.bootstrap()
        host.shell(MAKE.format(uuid=UUID, directory=DIRECTORY, disk=disk))
        made.until("osd.0", lambda row: row["state"] == "running")
        yield made


def test_it_is_reported_with_its_uuid(agent: Agent) -> None:
    row = agent.daemons()["osd.0"]
    assert (row["ours"], row["controllable"], row["uuid"]) == (False, True, UUID)


def test_it_stays_stopped_over_a_boot_and_starting_it_undoes_just_that(agent: Agent) -> None:
    host = agent.guest
    before = host.shell(UNIT_FILES)
    agent.call("stop", name="osd.0")
    host.shut_down()
    host.boot()
    host.run("systemctl", "is-system-running", "--wait", check=False)
    assert host.shell(f"cat {DIRECTORY}/fsid").strip() == UUID  # ceph-volume@ has run
    assert agent.daemons()["osd.0"]["state"] == "stopped"
    agent.call("start", name="osd.0")
    assert agent.daemons()["osd.0"]["state"] == "running"
    assert host.shell(UNIT_FILES) == before


def test_it_is_an_error_when_systemd_has_given_up_and_can_be_started(agent: Agent) -> None:
    host = agent.guest
    host.shell(f"mv {DIRECTORY}/keyring /root")
    assert agent.refusal("restart", name="osd.0") == "did_not_start"
    host.wait_for(
        lambda: (
            (
                host.run("systemctl", "is-failed", "ceph-osd@0", check=False).returncode
                and "it is retried"
            )
            or None
        )
    )
    row = agent.daemons()["osd.0"]
    assert row["state"] == "error"
    assert row["why"].startswith("systemd: exit-code, status 1: ")
    host.shell(f"mv /root/keyring {DIRECTORY}")
    agent.call("start", name="osd.0")
    assert agent.daemons()["osd.0"]["state"] == "running"


def test_it_is_removed_only_after_the_cluster_has_purged_it(agent: Agent) -> None:
    host = agent.guest
    assert agent.refusal("remove", name="osd.0", uuid=UUID) == "osd_in_use"
    agent.call("stop", name="osd.0")
    host.shell("ceph osd down 0; ceph osd purge 0 --yes-i-really-mean-it")
    assert agent.refusal("remove", name="osd.0", uuid=UUID[:-1] + "1") == "other_osd"
    agent.call("remove", name="osd.0", uuid=UUID)
    assert "osd.0" not in agent.daemons()
    assert host.shell("ls /var/lib/ceph/osd") == ""
    assert host.shell(UNIT_FILES).split() == ["/etc/systemd/system/ceph-volume@.service.d"]
    assert host.shell(f"head -c 22 {host.disks[0]}") == "bluestore block device"
