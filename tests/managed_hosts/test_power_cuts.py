"""What a step has written is on disk when it succeeds: the power is cut right after each kind.

The agent is asked directly. Each test goes on where the last ended.
"""

from __future__ import annotations

import json

import pytest

from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.guests.agent import Agent
from tests.fixtures.guests.guest import Guest
from tests.fixtures.guests.machine import wait_for
from tests.fixtures.guests.site import host, network, server, suite

__all__ = ["host", "network", "server", "suite"]

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking(cases="*bookworm*"),
    pytest.mark.rotating("ceph18", cases="*trixie*"),
    pytest.mark.timeout(1800),
]

FSID = "0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69"
RAW, ENCRYPTED = (f"{digit}f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a60" for digit in "12")
START_OSD = "/var/lib/calamari-agent/start_osd.py"
# Otherwise the kernel would write everything within 30 s, and a slow test would prove nothing
ONLY_ON_REQUEST = "sysctl -q vm.dirty_writeback_centisecs=0; mount -o remount,commit=3600 /"
# Without what the daemons write while they run, the links to disks, and the tmpfs of an OSD on LVM
FILES = """
    find /etc/ceph /etc/systemd/system /etc/logrotate.d /var/lib/calamari-agent /var/lib/ceph -xdev \\
        -name store.db -prune -o -name crash -prune -o -name external_log_to \\
        -o -name block -o -type l -print -o -type f -exec md5sum {} + | sort"""


@pytest.fixture(scope="module")
def agent(suite, network):
    agent = Agent(Guest(network).create(suite).boot([1, 2]))
    agent.host.run(f"sync; {ONLY_ON_REQUEST}")
    return agent


def cut_after(agent, function, **arguments):
    """The host comes back with the files that the step has left."""
    host = agent.host
    answer = agent.call(function, **arguments)
    written = host.run(FILES)
    host.cut_power()
    found = host.boot().run(f"{ONLY_ON_REQUEST}\n{FILES}")
    assert set(found.splitlines()) == set(written.splitlines())
    return answer


def states(agent):
    return {f"{it['type']}.{it['id']}": it["state"] for it in agent.ask("report")["daemons"]}


def is_active(host, osd):
    """By its own word: the OSD map may be from before the cut."""
    return host.succeeds(f"ceph daemon /run/ceph/{FSID}/osd.{osd}.asok status | grep -w active")


def test_a_new_cluster(agent):
    address = f"[v2:{agent.host.address}:3300,v1:{agent.host.address}:6789]"
    cut_after(agent, "bootstrap", fsid=FSID, mon="a", address=address, mgr="x")
    wait_for(lambda: states(agent) == {"mon.a": "running", "mgr.x": "running"})


def test_a_stopped_daemon(agent):
    cut_after(agent, "stop", fsid=FSID, name="mgr.x")
    assert states(agent)["mgr.x"] == "stopped"


def test_a_raw_osd(agent):
    wanted = {"fsid": FSID, "uuid": RAW, "data": agent.host.disk(1), "service": "osd"}
    assert cut_after(agent, "create_osd", **wanted) == {"id": 0}
    wait_for(lambda: is_active(agent.host, 0))


def test_an_osd_that_a_cut_has_broken_under_an_older_agent_starts_after_its_update(agent):
    host, unit = agent.host, f"calamari-{FSID}-osd.0"
    then = json.loads((REPOSITORY / "tests/releases/9941781/managed/host.json").read_text())
    host.write(START_OSD, then["files"][START_OSD]["text"])
    host.run(f"""
        systemctl stop {unit}; cd /var/lib/ceph/{FSID}/osd.0
        truncate -s 0 type fsid ceph_fsid whoami ready; systemctl start {unit}""")
    wait_for(lambda: states(agent)["osd.0"] == "error")
    agent.ask("upgrade")
    wait_for(lambda: is_active(host, 0))


def test_a_removed_daemon(agent):
    cut_after(agent, "remove", fsid=FSID, name="osd.0")
    assert "osd.0" not in states(agent)


def test_a_wiped_disk(agent):
    agent.host.run("ceph osd down 0; ceph osd purge-actual 0 --yes-i-really-mean-it")
    cut_after(agent, "zap", path=agent.host.disk(1), uuid=RAW)
    assert agent.disk(agent.host.disk(1))["available"]


def test_a_new_daemon(agent):
    cut_after(agent, "create", fsid=FSID, type="mds", id="a", service="mds.a")
    wait_for(lambda: states(agent)["mds.a"] == "running")


def test_an_encrypted_osd_on_lvm(agent):
    wanted = {"fsid": FSID, "uuid": ENCRYPTED, "data": agent.host.disk(2), "service": "osd"}
    assert cut_after(agent, "create_osd", **wanted, encrypted=True) == {"id": 0}
    wait_for(lambda: is_active(agent.host, 0))
