"""A host full of traps, used through the server: none of its disks with data is ever written to.

Each test goes on where the last ended.
"""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.fixtures.guests.machine import wait_for
from tests.fixtures.guests.site import host, network, server, suite

from . import traps

__all__ = ["host", "network", "server", "suite"]

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph18", cases="*trixie*"),
    pytest.mark.rotating(cases="*bookworm*"),
    pytest.mark.timeout(7200),
]

ADOPTED = "0a0a0a0a-0000-4000-8000-000000000000"
BY_HAND, ITS_DB, EMPTY, LATER = range(9, 13)
UNTOUCHED = [*traps.DISKS.values(), BY_HAND, ITS_DB]
BOOTSTRAP = f"""
printf '[global]\\nfsid = {ADOPTED}\\nmon host = v2:192.0.2.11:3310\\n' >/etc/ceph/ceph.conf
admin=/etc/ceph/ceph.client.admin.keyring
ceph-authtool -C $admin -g -n client.admin --cap mon 'allow *' --cap osd 'allow *' --cap mgr 'allow *'
ceph-authtool -C /tmp/keyring -g -n mon. --cap mon 'allow *' --import-keyring $admin
monmaptool --create --fsid {ADOPTED} --addv old '[v2:192.0.2.11:3310]' /tmp/monmap
ceph-mon --mkfs -i old --monmap /tmp/monmap --keyring /tmp/keyring
chown -R ceph:ceph /var/lib/ceph /var/log/ceph
systemctl enable --now ceph-mon@old ceph-mon.target ceph.target
"""
DOCUMENT = """\
name: lab
hosts: [ceph1]
mon: {count: 1}
mgr: {count: 1}
osds: [{data_devices: {all: true}, encrypted: true}]
"""


@pytest.fixture(scope="module")
def before(server, host):
    """The adopted cluster's stopped OSD is osd.0, as is the other cluster's, and the first new one."""
    host.run(BOOTSTRAP)
    traps.lay(host, ADOPTED)
    assert traps.prepare_by_hand(host, BY_HAND, ITS_DB) == 0
    traps.plug_unreadable(host)
    host.run(f"mkswap -q {host.disk(LATER)}")
    wait_for(lambda: server.get(f"cluster/{ADOPTED}/osd"))
    server.ctl("declared", "adopt", "old", "--cluster", ADOPTED)
    return traps.checksums(host, UNTOUCHED)


@pytest.fixture(scope="module")
def fsid(server, before):
    return server.apply(DOCUMENT)


@pytest.fixture(autouse=True)
def nothing_is_touched(host, before):
    yield
    assert traps.checksums(host, UNTOUCHED) == before


def disks(server, fsid):
    return {row["identity"]: row for row in server.get(f"cluster/{fsid}/disk")}


def outcome(server, reply):
    """How the call was refused, or its request has ended; empty: well."""
    if reply.status_code != 202:
        assert reply.status_code == 409, reply.text
        return reply.json()["detail"]
    path = f"request/{reply.json()['request_id']}"
    wait_for(lambda: server.get(path)["state"] == "complete", interval=0.5)
    return server.get(path)["error_message"] or ""


def test_all_true_takes_the_empty_disk_alone(server, fsid):
    rows = disks(server, fsid)
    assert [name for name, row in rows.items() if row["cluster"] == fsid] == [f"disk{EMPTY}"]
    assert not any(row["available"] for row in rows.values())
    (part,) = rows[f"disk{BY_HAND}"]["holds"]
    assert (part["cluster"], part["encrypted"], part["in_map"]) == (ADOPTED, True, True)


def test_wiping_each_disk_is_refused_with_the_reason(server, fsid):
    rows = disks(server, fsid).values()
    assert len(rows) == 14
    for row in rows:
        why = outcome(server, server.admin.post(f"cluster/{fsid}/disk/{row['id']}/zap", {}))
        print(why)
        assert f"{row['path']} holds" in why or f"{row['path']} cannot be read" in why


def test_a_failing_prepare_leaves_its_disk_empty(server, host, fsid):
    row = disks(server, fsid)[f"disk{LATER}"]
    server.admin.patch(f"cluster/{fsid}/disk/{row['id']}", {"kept_empty": True})
    host.run(f"wipefs -qa {host.disk(LATER)}")
    # The rest of swap's header is still there
    wait_for(lambda: disks(server, fsid)[f"disk{LATER}"]["rejected_reasons"] == ["Is not blank"])
    release = {"accept_risks": ["data_lost"]}
    assert outcome(server, server.admin.post(f"cluster/{fsid}/disk/{row['id']}/zap", release)) == ""
    wait_for(lambda: disks(server, fsid)[f"disk{LATER}"]["available"])
    host.run("cd /usr/bin; mv ceph-osd ceph-osd.kept; ln -s false ceph-osd")
    reply = server.admin.post(f"cluster/{fsid}/disk/{row['id']}/make_osd", {"encrypted": True})
    assert "--mkfs" in outcome(server, reply)
    host.run("cd /usr/bin; mv ceph-osd.kept ceph-osd")
    assert host.run(f"wipefs {host.disk(LATER)}") == ""


def test_a_step_that_was_planned_before_the_names_changed_is_refused(server, host, fsid):
    row = disks(server, fsid)[f"disk{LATER}"]
    path = f"cluster/{fsid}/disk/{row['id']}"
    order = list(range(1, 13))
    order[LATER - 1], order[BY_HAND - 1] = BY_HAND, LATER
    host.reboot(order)
    wait_for(lambda: disks(server, fsid).get(f"disk{BY_HAND}", {}).get("path") == row["path"])
    for command in ("zap", "make_osd"):
        reply = server.admin.post(f"{path}/{command}", {"identity": row["identity"]})
        assert "list its disks again" in outcome(server, reply)


def test_of_two_calls_at_once_for_one_disk_only_one_formats_it(server, host, fsid):
    path = f"cluster/{fsid}/disk/{disks(server, fsid)[f'disk{LATER}']['id']}/make_osd"
    with ThreadPoolExecutor(2) as pool:
        replies = list(pool.map(server.admin.post, [path] * 2, [{}, {"device_class": "hdd"}]))
    made, refused = sorted(outcome(server, reply) for reply in replies)
    assert made == ""
    assert "holds osd.1" in refused or "cannot be used" in refused
    assert [osd["id"] for osd in server.get(f"cluster/{fsid}/osd")] == [0, 1]


def test_deleting_the_cluster_wipes_its_own_disks_alone(server, host, fsid):
    server.ctl("declared", "delete", "lab", "--confirm", "lab")
    wait_for(lambda: server.get("cluster_spec/lab") is None, 1800)
    assert host.run(f"wipefs {host.disk(EMPTY)} {host.disk(LATER)}") == ""
    assert host.succeeds("test -s /var/lib/ceph/bootstrap-osd/ceph.keyring")
