"""A cluster that was deployed by hand, in the units of Ceph's packages, on a managed host.

Each test builds on the last. The cluster has one host, so its maintenance has to accept an outage.
"""

from __future__ import annotations

import json
import time
from collections.abc import Iterator

import pytest

from cthulhu.orchestrator.refusal import OF_LIVE_STATE
from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.guest import guest
from tests.fixtures.systemd.server import Server

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]

FSID = "7b1c3a52-8f0e-4d57-9d0a-6a3f4be1c0de"
OSD = "/var/lib/ceph/osd/ceph-0"
DEPLOY = """
cat >/etc/ceph/ceph.conf <<END
[global]
fsid = {fsid}
mon host = {address}
osd pool default size = 1
END
admin=/etc/ceph/ceph.client.admin.keyring
ceph-authtool -C $admin -g -n client.admin --cap mon 'allow *' --cap osd 'allow *' --cap mgr 'allow *'
ceph-authtool -C /tmp/mon.keyring -g -n mon. --cap mon 'allow *' --import-keyring $admin
monmaptool --create --fsid {fsid} --addv ceph1 '[v2:{address}:3300,v1:{address}:6789]' /tmp/monmap
ceph-mon --mkfs -i ceph1 --monmap /tmp/monmap --keyring /tmp/mon.keyring
chown -R ceph:ceph /var/lib/ceph /var/log/ceph
systemctl enable --now ceph-mon@ceph1
mkdir -p /var/lib/ceph/mgr/ceph-ceph1 {osd}
ceph auth get-or-create mgr.ceph1 mon 'allow profile mgr' osd 'allow *' -o /var/lib/ceph/mgr/ceph-ceph1/keyring
uuid=$(cat /proc/sys/kernel/random/uuid)
ceph osd new $uuid
ceph auth get-or-create osd.0 mon 'allow profile osd' mgr 'allow profile osd' osd 'allow *' -o {osd}/keyring
ceph-osd -i 0 --mkfs --osd-uuid $uuid --bluestore-block-size 2G
chown -R ceph:ceph /var/lib/ceph /var/log/ceph
systemctl enable --now ceph-mgr@ceph1 ceph-osd@0
"""
STATE = """
sha256sum /etc/ceph/*
ceph auth ls -f json; ceph config dump; ceph osd crush dump
systemctl show --property MainPID ceph-mon@ceph1 ceph-mgr@ceph1 ceph-osd@0
"""
UNITS = ("ceph-mon@ceph1", "ceph-mgr@ceph1", "ceph-osd@0")


@pytest.fixture(scope="module")
def server(new_path: NewPath) -> Iterator[Server]:
    with guest(new_path("adopted")) as host:
        host.boot()
        host.shell(DEPLOY.format(fsid=FSID, address=host.address, osd=OSD))
        made = Server(host)
        made.add_own_host()

        def missing() -> str | None:
            osds = made.get(f"cluster/{FSID}/osd")
            return None if osds and osds[0]["up"] else "osd.0 is not shown as up"

        host.wait_for(missing)
        yield made


def until_daemons_are(server: Server, **states: str) -> None:
    def missing() -> str | None:
        found = {row["type"]: row["state"] for row in server.get(f"cluster/{FSID}/daemon") or ()}
        return None if found == states else str(found)

    server.guest.wait_for(missing)


def flags(server: Server) -> dict[str, list[str]]:
    return dict(json.loads(server.guest.shell("ceph osd dump -f json"))["crush_node_flags"])


def test_adopting_it_changes_neither_the_host_nor_the_cluster(server: Server) -> None:
    before = server.guest.shell(STATE)
    said = server.ctl("declared", "adopt", "old")
    assert "not managed" not in said
    server.guest.wait_for(
        lambda: None if server.get("cluster_spec/old")["state"] == "Ready" else "it is not ready"
    )
    time.sleep(35)  # longer than the reconciler's timer
    assert server.guest.shell(STATE) == before
    assert server.get(f"cluster/{FSID}/request")["results"] == []
    assert f"cluster old {FSID}" in server.ctl("status")
    assert "mon.ceph1" in server.ctl("daemon", "list", "--cluster", "old")


def test_maintenance_is_refused_while_a_daemon_runs_outside_of_any_unit(server: Server) -> None:
    host = server.guest
    host.shell("""
        ceph auth get-or-create mgr.x mon 'allow profile mgr' osd 'allow *' -o /root/x.keyring
        systemd-run --unit by-hand ceph-mgr -f -i x --keyring /root/x.keyring --mgr-data /root
    """)
    host.wait_for(lambda: None if server.get(f"cluster/{FSID}/daemon/mgr.x") else "no mgr.x")
    reply = server.admin.post("host/ceph1/enter_maintenance", {"force": True})
    host.shell("systemctl stop by-hand")
    assert (reply.status_code, reply.json()["code"]) == (409, "not_controllable")
    host.wait_for(lambda: "mgr.x runs" if server.get(f"cluster/{FSID}/daemon/mgr.x") else None)


def test_maintenance_stops_its_daemons_also_over_a_reboot(server: Server) -> None:
    host = server.guest
    assert "would lose quorum" in server.admin.post("host/ceph1/enter_maintenance").text
    server.ctl(
        "host", "enter-maintenance", "ceph1", *(f"--accept-risk={code}" for code in OF_LIVE_STATE)
    )
    until_daemons_are(server, mon="stopped", mgr="stopped", osd="stopped")
    host.shut_down()
    host.boot()
    server.wait_until_it_serves()
    assert (
        host.run("systemctl", "is-active", *UNITS, check=False).stdout.split() == ["inactive"] * 3
    )


def test_noout_stays_until_the_osd_is_back(server: Server) -> None:
    host = server.guest
    host.shell(f"mv {OSD}/keyring /root/osd.keyring")
    server.ctl("host", "exit-maintenance", "ceph1")
    until_daemons_are(server, mon="running", mgr="running", osd="error")
    host.wait_for(
        lambda: (
            None if "until osd.0 is up" in (why := server.get("host/ceph1")["why"]) else f"'{why}'"
        )
    )
    assert flags(server) == {"ceph1": ["noout"]}
    host.shell(f"mv /root/osd.keyring {OSD}/keyring")
    server.ctl("daemon", "start", "osd.0")
    host.wait_for(lambda: str(found) if (found := flags(server)) else None)
    assert json.loads(host.shell("ceph osd stat -f json"))["num_up_osds"] == 1


def test_a_noout_of_the_operator_outlasts_a_maintenance(server: Server) -> None:
    host = server.guest
    host.shell("ceph osd set-group noout ceph1")
    host.wait_for(
        lambda: None if server.get(f"cluster/{FSID}/flag/noout.host.ceph1") else "no flag"
    )
    server.ctl(
        "host", "enter-maintenance", "ceph1", *(f"--accept-risk={code}" for code in OF_LIVE_STATE)
    )
    until_daemons_are(server, mon="stopped", mgr="stopped", osd="stopped")
    server.ctl("host", "exit-maintenance", "ceph1")
    until_daemons_are(server, mon="running", mgr="running", osd="running")
    time.sleep(35)  # longer than the reconciler's timer
    assert flags(server) == {"ceph1": ["noout"]}


@pytest.mark.parametrize(("port", "stays"), [(3300, True), (3399, False)])
def test_a_host_that_gets_its_keys_keeps_a_ceph_conf_that_works(
    server: Server, port: int, stays: bool
) -> None:
    host, pki = server.guest, "/etc/salt/pki/minion"

    def call(function: str, **arguments: object) -> dict:
        words = [f"ceph_daemon.{function}", json.dumps({"fsid": FSID, **arguments})]
        answer = json.loads(host.run("salt-call", "--out=json", *words).stdout)["local"]
        assert not answer["error"], answer
        return answer["results"][0]

    given = call("give_access", host="ceph1", public_key=host.shell(f"cat {pki}/minion.pub"))
    line = f"mon host = v2:{host.address}:{port}"
    host.shell(f"sed -i 's/^mon.host.*/{line}/' /etc/ceph/ceph.conf")
    call("take_access", **given)
    assert (line in host.shell("cat /etc/ceph/ceph.conf")) is stays
    host.shell("ceph --connect-timeout 60 status")
