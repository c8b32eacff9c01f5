"""Calamari installs packages from a source of files, on a host with firewalld, nftables or ufw."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.agent_calls import FSID, Agent, offer
from tests.fixtures.systemd.guest import guest

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]

EXPORTER = {"type": "node-exporter", "id": "a", "service": "node-exporter"}
ENABLED = "find /etc/systemd/system -type l | sort"
HOLD_LOCK = (
    "import fcntl, time; lock = open('/var/lib/apt/lists/lock', 'w');"
    "fcntl.lockf(lock, fcntl.LOCK_EX); time.sleep(20)"
)
NFTABLES = """
table inet own {
    chain input {
        type filter hook input priority 0; policy drop;
        iif lo accept
        ct state established,related accept
        icmp type echo-request accept
        tcp dport { 22, 3300 } accept
        ip saddr 10.0.0.0/8 jump ceph
    }
    chain ceph { tcp dport 6800-7300 accept; }
}
"""


@pytest.fixture(scope="module")
def agent(new_path: NewPath) -> Iterator[Agent]:
    with guest(new_path("fw")) as host:
        offer(host)
        made = Agent(host)
        made.bootstrap()
        yield made


def warnings(agent: Agent) -> dict[str, str]:
    agent.guest.shell("find /var/cache/test -name blocked_ports.json -delete")  # a minute passes
    return {name: row["why"] for name, row in agent.daemons().items() if row["why"]}


def test_installing_waits_for_apt_s_lists_and_enables_and_starts_nothing(agent: Agent) -> None:
    host = agent.guest
    before = host.shell(ENABLED)
    host.run("systemd-run", "python3", "-c", HOLD_LOCK)
    found = agent.call("install", types=["nfs", "node-exporter"])["packages"]
    assert {"nfs-ganesha", "prometheus-node-exporter"} <= set(found)
    assert host.shell(ENABLED) == before
    assert host.run("pgrep", "-l", "ganesha|rpcbind|prometheus", check=False).stdout == ""
    agent.install("--reinstall", "nfs-ganesha")  # as a later update does
    assert host.shell(ENABLED) == before


def test_a_unit_that_an_older_agent_left_enabled_is_disabled(agent: Agent) -> None:
    host = agent.guest
    agent.call("create", **EXPORTER)
    before = host.shell(ENABLED)
    host.run("systemctl", "enable", "prometheus-node-exporter")
    agent.evaluate("agent_upgrade.run(settings)")
    assert host.shell(ENABLED) == before
    agent.call("remove", name="node-exporter.a")


def test_needrestart_leaves_our_daemons_alone(agent: Agent) -> None:
    host, before = agent.guest, agent.daemons()["mon.a"]["pid"]
    agent.install("needrestart")
    host.shell("cp -p /usr/bin/ceph-mon /usr/bin/new; mv /usr/bin/new /usr/bin/ceph-mon")
    assert f"calamari-{FSID}-mon.a" in host.shell("needrestart -l -r a 2>&1")  # as deferred
    assert agent.daemons()["mon.a"]["pid"] == before


def test_firewalld_is_opened_for_each_daemon_and_closed_after_it(agent: Agent) -> None:
    host = agent.guest
    agent.install("firewalld", "nftables", "netbase")
    host.shell(
        "systemctl start firewalld; firewall-cmd --permanent --add-port={3300,7000}/tcp\n"
        "firewall-cmd --reload"
    )

    def opened() -> set[str]:
        now = set(host.shell("firewall-cmd --list-ports").split())
        assert set(host.shell("firewall-cmd --permanent --list-ports").split()) == now
        return now

    assert warnings(agent)["mon.a"] == "The host's firewall (firewalld) blocks 6789/tcp"
    agent.call("create", **EXPORTER)
    agent.call("create", type="mgr", id="b", service="mgr")
    of_ceph = {"3300/tcp", "6789/tcp", "6800-7568/tcp", "9283/tcp"}
    assert opened() == {*of_ceph, "9100/tcp"}
    assert warnings(agent) == {}
    for name in ("node-exporter.a", "mgr.a"):
        agent.call("remove", name=name)
    assert opened() == of_ceph
    agent.call("remove", name="mgr.b")
    assert opened() == {"3300/tcp", "6789/tcp", "7000/tcp"}
    host.shell("systemctl disable --now firewalld")
    agent.call("create", type="mgr", id="a", service="mgr")


def test_the_ports_that_nftables_blocks_are_named(agent: Agent) -> None:
    agent.install("nftables")
    agent.guest.run("nft", "-f", "-", stdin=NFTABLES)
    assert warnings(agent) == {
        "mon.a": "The host's firewall (nftables) blocks 6789/tcp",
        "mgr.a": "The host's firewall (nftables) blocks 9283/tcp",
    }
    agent.guest.shell("nft delete table inet own")


def test_the_ports_that_ufw_blocks_are_named(agent: Agent) -> None:
    agent.install("ufw")
    assert warnings(agent) == {}
    agent.guest.shell(
        "ufw logging off; ufw allow 3300,6789/tcp; ufw allow from 10.0.0.0/8 to any port 9283\n"
        "ufw --force enable"
    )
    assert warnings(agent) == {"mgr.a": "The host's firewall (ufw) blocks 6800-7568/tcp"}
