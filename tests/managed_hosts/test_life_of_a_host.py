"""One host without Ceph, from the agent's package to its purge. Each test goes on where the last ended."""

from __future__ import annotations

import json
from typing import Any

import pytest

from calamari_demo import processes
from cthulhu.orchestrator.refusal import OF_LIVE_STATE
from tests.fixtures.guests.guest import Guest
from tests.fixtures.guests.machine import wait_for
from tests.fixtures.guests.network import Network
from tests.fixtures.guests.server import Server
from tests.fixtures.guests.site import network, server, suite

__all__ = ["network", "server", "suite"]

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph18", cases="*trixie*"),
    pytest.mark.rotating(cases="*bookworm*"),
    pytest.mark.timeout(7200),
]

DOCUMENT = """\
name: lab
hosts: [ceph1]
mon: {count: 1}
mgr: {count: 1}
osds: [{data_devices: {all: true}, method: lvm}]
config: {global: {osd_pool_default_size: 2}}
"""
DAEMONS = ["ceph-mgr", "ceph-mon", "ceph-osd", "ceph-osd"]
CONTENT = "written before the maintenance"
POOL = {"name": "data", "pg_num": 4, "accept_risks": ["finding:min_size_too_low"]}


@pytest.fixture(scope="module")
def host(suite: str, network: Network, server: Server) -> Guest:
    guest = Guest(network)
    if not guest.directory.exists():
        server.add_host(guest.create(suite, ceph=False).boot([1, 2]))
    return guest


@pytest.fixture(scope="module")
def services_before(host: Guest) -> dict[str, str]:
    """Those that ran before Calamari installed anything."""
    names = ("ssh", "dbus", "systemd-journald", "systemd-udevd", "systemd-networkd")
    return {name: run for name, run in running(host).items() if name.split(".")[0] in names}


@pytest.fixture(scope="module")
def fsid(server: Server, services_before: dict[str, str]) -> str:
    return server.apply(DOCUMENT)


def running(host: Guest) -> dict[str, str]:
    """The id of each running service's current start, by the unit's name."""
    shown = host.run("systemctl show --property=Id,InvocationID --state=running '*.service'")
    blocks = (dict(line.split("=") for line in block.split()) for block in shown.split("\n\n"))
    return {facts["Id"]: facts["InvocationID"] for facts in blocks}


def daemons(host: Guest) -> dict[int, str]:
    rows = host.run("ps -o pid=,comm= -C ceph-mon,ceph-mgr,ceph-osd || true").splitlines()
    return {int(pid): name for pid, name in map(str.split, rows)}


def health(host: Guest) -> list[str]:
    """Ceph's complaints."""
    return list(json.loads(host.run("ceph health -f json"))["checks"])


def osd_map(host: Guest) -> dict[str, Any]:
    return json.loads(host.run("ceph osd dump -f json"))


def test_calamari_installs_ceph_and_a_document_becomes_a_healthy_cluster(server, host, fsid):
    assert host.run("dpkg-query -W -f '${db:Status-Status}' ceph-base") == "installed"
    assert sorted(daemons(host).values()) == DAEMONS
    assert len(host.run("lvs --noheadings -o lv_name").split()) == 2

    wait_for(lambda: server.admin.post(f"cluster/{fsid}/pool", POOL).status_code == 202)
    wait_for(lambda: "data" in host.run("ceph osd pool ls").split())
    host.run("rados -p data put object -", CONTENT)
    host.run("ceph osd pool application enable data rbd")
    assert processes.wait_until(lambda: not health(host), 600, 10), health(host)
    wait_for(lambda: server.get(f"cluster/{fsid}/health")["status"] == "HEALTH_OK")


def test_the_installation_has_restarted_and_enabled_nothing(host, services_before, fsid):
    now = running(host)
    assert len(services_before) >= 4
    assert {name: now.get(name) for name in services_before} == services_before
    assert [name for name in now if name.startswith(("ceph", "rbd"))] == []
    enabled = host.run("find /etc/systemd/system -type l -name '*.service' -printf '%f\\n'").split()
    assert [name for name in enabled if name.startswith(("ceph", "rbdmap"))] == []


def test_graphs_arrive_by_themselves(server, host, fsid):
    def values(target: str) -> list[float]:
        found = server.get(f"/graphite/render?format=json&from=-30min&target={target}")
        return [value for series in found for value, _ in series["datapoints"] if value]

    assert wait_for(lambda: values("servers.ceph1_example_com.memory.MemTotal"))[-1] > 4 << 30
    assert wait_for(lambda: values(f"ceph.cluster.{fsid}.osd.1.osd.stat_bytes"))[-1] > 11 << 30
    wait_for(lambda: values(f"ceph.cluster.{fsid}.osds.up")[-1:] == [2])
    link = server.get(f"server/{host.fqdn}/doctor")["links"][-1]
    assert (link["name"], link["state"]) == ("metrics", "ok"), link


def test_logrotate_rotates_the_logs_and_the_daemons_write_to_the_new_ones(host, fsid):
    before, logs = daemons(host), f"/var/log/ceph/{fsid}"
    assert host.run("systemctl is-enabled logrotate.timer") == "enabled\n"
    # By the unit, whose sandbox the daily run has too. A log is due a day after it was first seen.
    host.run("""
        systemctl start logrotate
        sed -i -E "s/ [0-9:-]+$/ $(date -d '2 days ago' +%Y-%-m-%-d-0:0:0)/; 1s/.*/logrotate state -- version 2/" \\
            /var/lib/logrotate/status
        systemctl start logrotate
    """)

    def open_logs(pid: int) -> list[str]:
        return host.run(f"find /proc/{pid}/fd -lname '{logs}/*' -printf '%l\\n'").splitlines()

    rotated = host.run(f"ls {logs}/*.log.1.gz").split()
    for pid, name in before.items():
        wait_for(lambda pid=pid: (now := open_logs(pid)) and all(p.endswith(".log") for p in now))
        assert any(f"{path}.1.gz" in rotated for path in open_logs(pid)), (name, rotated)
    assert daemons(host) == before


def test_daemons_stay_stopped_over_a_reboot_in_maintenance_and_start_after_it(server, host, fsid):
    epoch = osd_map(host)["epoch"]
    server.ctl(
        "host", "enter-maintenance", "ceph1", *(f"--accept-risk={code}" for code in OF_LIVE_STATE)
    )
    wait_for(lambda: not daemons(host))

    host.reboot([2, 1])
    assert daemons(host) == {}

    server.ctl("host", "exit-maintenance", "ceph1")
    wait_for(lambda: "ceph-mon" in daemons(host).values())
    without_noout = wait_for(lambda: not (now := osd_map(host))["crush_node_flags"] and now)
    assert [osd["up"] and osd["up_from"] > epoch for osd in without_noout["osds"]] == [True, True]
    wait_for(lambda: sorted(daemons(host).values()) == DAEMONS)  # the manager starts last
    assert host.run("rados -p data get object -") == CONTENT
    server.wait_until_ready("lab")


def test_the_cluster_outlives_a_purge_of_the_agent(host, fsid):
    before = daemons(host)
    host.write("/etc/salt/minion.d/mine.conf", "log_level: info\n")
    host.run("DEBIAN_FRONTEND=noninteractive apt-get -qq -y purge calamari-agent")
    assert host.run("find /etc/salt ! -type d").split() == ["/etc/salt/minion.d/mine.conf"]
    assert not host.succeeds("test -e /opt/calamari-agent -o -e /opt/calamari-diamond")
    assert "calamari-diamond.service" not in running(host)
    assert daemons(host) == before

    host.reboot()
    assert host.run("timeout 900 rados -p data get object -", timeout=1000) == CONTENT


def test_a_purge_of_the_server_keeps_the_files_of_the_administrator(server):
    mine = "/etc/calamari/tls/server.key /etc/calamari/tls/server.crt /etc/salt/master.d/interface.conf"
    before = server.run(f"rm /etc/salt/master.d/tests.conf; sha256sum {mine}")
    server.run("DEBIAN_FRONTEND=noninteractive apt-get -qq -y purge calamari-server")
    assert server.run(f"sha256sum {mine}") == before
    assert set(server.run("find /etc/calamari /etc/salt ! -type d").split()) == set(mine.split())
    server.run("nginx -t")
    assert not server.succeeds("test -e /opt/calamari -o -e /var/lib/calamari || id calamari")
