"""Each kind of OSD is created, survives a power cut, is replaced like for like, and is removed.

Each test goes on where the last ended.
"""

from __future__ import annotations

import json

import pytest

from tests.fixtures.guests.machine import wait_for
from tests.fixtures.guests.site import host, network, server, suite

__all__ = ["host", "network", "server", "suite"]

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph18", cases="*trixie*"),
    pytest.mark.rotating(cases="*bookworm*"),
    pytest.mark.timeout(7200),
]

PLAIN, ENCRYPTED, SHARING, NEIGHBOUR, DB, WAL, HALVED = range(1, 8)
NEW = 13
"""The disk that is plugged in for the encrypted one, which dies."""
SUCCESSOR = {PLAIN: 8, ENCRYPTED: NEW, SHARING: 9, HALVED: 10}
DOCUMENT = """\
name: lab
hosts: [ceph1]
mon: {count: 1}
mgr: {count: 1}
config:
  global: {osd_pool_default_size: 2, osd_pool_default_pg_autoscale_mode: "off"}
  mon: {mon_osd_reporter_subtree_level: osd}
  osd: {osd_op_num_shards: 1, osd_recovery_sleep_ssd: 0}
osds:
- {service_id: plain, data_devices: {paths: [@1]}}
- {service_id: encrypted, data_devices: {paths: [@2]}, encrypted: true}
- service_id: fast
  data_devices: {paths: [@3, @4]}
  db_devices: {paths: [@5]}
  wal_devices: {paths: [@6]}
  encrypted: true
- {service_id: halves, data_devices: {paths: [@7]}, osds_per_device: 2}
""".replace("@", "/dev/disk/by-id/ubd-disk")
OBJECTS = "for n in $(seq 16); do rados -p data get object$n -; done"
CONTENT = "".join(f"content {n}\n" for n in range(1, 17))
LONG = 1800


@pytest.fixture(scope="module")
def fsid(server, host):
    fsid = server.apply(DOCUMENT)
    wait_for(lambda: up(server, fsid) == 6)
    host.run("""
        ceph osd pool create data 16
        for n in $(seq 16); do echo content $n | rados -p data put object$n -; done""")
    return fsid


@pytest.fixture(scope="module")
def first(server, fsid):
    """Disk to the OSD that was created on it first."""
    return {disk: osds_on(server, fsid, disk)[0] for disk in (*SUCCESSOR, NEIGHBOUR)}


def up(server, fsid):
    return sum(osd["up"] for osd in server.get(f"cluster/{fsid}/osd") or ())


def up_from(host):
    """Of each OSD that is up, the epoch of the map in which it has booted."""
    osds = json.loads(host.run("ceph osd dump --format json"))["osds"]
    return {osd["osd"]: osd["up_from"] for osd in osds if osd["up"]}


def disk(server, fsid, number):
    rows = server.get(f"cluster/{fsid}/disk")
    return next((row for row in rows if row["identity"] == f"disk{number}"), None)


def osds_on(server, fsid, number):
    return sorted(each["osd"] for each in disk(server, fsid, number)["holds"])


def layout(host, osd):
    """By the kernel's word: of each device of a running OSD, what it is made of, and its GiB."""
    said = host.run(f"""
        shopt -s nullglob; cd /var/lib/ceph
        for link in osd/ceph-{osd}/block* */osd.{osd}/block; do
            echo ${{link##*/}} $(lsblk -snlo type $link) $(( ($(lsblk -bdno size $link) + 2**29) >> 30 ))
        done""")
    return {line.split()[0]: " ".join(line.split()[1:]) for line in said.splitlines()}


LAYOUTS = {
    PLAIN: {"block": "disk 12"},
    ENCRYPTED: {"block": "crypt lvm disk 12"},
    SHARING: {
        "block": "crypt lvm disk 12",
        "block.db": "crypt lvm disk 6",
        "block.wal": "crypt lvm disk 6",
    },
    HALVED: {"block": "lvm disk 6"},
}


def volumes(host, number):
    return set(
        host.run(f"pvs --noheadings -o lv_uuid {host.disk(number)} 2>/dev/null || true").split()
    )


def wait_for_removals(server, fsid):
    try:
        wait_for(lambda: server.get(f"cluster/{fsid}/osd_removal") == [], LONG, 5)
    finally:
        print(server.ctl("osd", "removals"), server.ctl("disk", "list"))


def test_each_kind_is_laid_out_as_its_drive_group_says(server, host, fsid, first):
    assert {number: layout(host, first[number]) for number in LAYOUTS} == LAYOUTS
    assert (
        osds_on(server, fsid, DB)
        == osds_on(server, fsid, WAL)
        == sorted([first[SHARING], first[NEIGHBOUR]])
    )
    assert len(osds_on(server, fsid, HALVED)) == 2
    listed = json.loads(host.run("ceph-volume lvm list --format json"))
    assert len(listed) == 5
    assert sorted(each["type"] for each in listed[str(first[SHARING])]) == ["block", "db", "wal"]


def test_they_come_back_after_a_power_cut_with_renamed_disks(server, host, fsid, first):
    before = up_from(host)
    host.cut_power()
    host.boot([NEW, *(number for number in range(12, 0, -1) if number != ENCRYPTED)])
    alive = before.keys() - {first[ENCRYPTED]}
    # The map shows an OSD as up until somebody misses it: each must have a new `up_from`
    wait_for(
        lambda: {n for n, epoch in up_from(host).items() if epoch > before[n]} == alive, 900, 10
    )
    wait_for(lambda: disk(server, fsid, NEW) and up(server, fsid) == 5)
    assert host.run(OBJECTS) == CONTENT
    assert disk(server, fsid, PLAIN)["path"] == "/dev/ubdm"
    assert host.succeeds(f"test -s /var/lib/ceph/osd/ceph-{first[SHARING]}/fsid")


def test_each_kind_is_replaced_like_for_like(server, host, fsid, first):
    before = {number: volumes(host, number) for number in (DB, WAL, HALVED)}
    server.ctl("osd", "replace", *(str(first[number]) for number in SUCCESSOR))
    for old, new in SUCCESSOR.items():
        server.ctl("osd", "new-disk", str(first[old]), host.disk(new))
    wait_for_removals(server, fsid)
    assert {number: layout(host, first[number]) for number in LAYOUTS} == LAYOUTS
    for old, new in SUCCESSOR.items():
        assert first[old] in osds_on(server, fsid, new)
    for number in (DB, WAL):
        assert (len(volumes(host, number)), len(volumes(host, number) & before[number])) == (2, 1)
    assert volumes(host, HALVED) == before[HALVED]
    assert host.run(OBJECTS) == CONTENT


def test_the_old_disk_is_wiped_on_request_but_not_one_that_is_shared_with_an_osd(
    server, host, fsid
):
    reply = server.admin.post(f"cluster/{fsid}/disk/{disk(server, fsid, HALVED)['id']}/zap", {})
    assert reply.status_code == 409
    server.admin.patch(
        f"cluster/{fsid}/disk/{disk(server, fsid, SHARING)['id']}", {"kept_empty": True}
    )
    server.ctl("disk", "zap", "ceph1", host.disk(SHARING))
    wait_for(lambda: disk(server, fsid, SHARING)["available"])
    assert host.run(f"wipefs {host.disk(SHARING)}") == ""


def test_each_kind_is_removed_and_wiped_and_its_neighbours_keep_their_data(
    server, host, fsid, first
):
    going = {osd for number in SUCCESSOR.values() for osd in osds_on(server, fsid, number)}
    server.ctl("osd", "remove", "--zap", *map(str, going))
    wait_for_removals(server, fsid)
    for number in SUCCESSOR.values():
        assert disk(server, fsid, number)["available"]
        assert host.run(f"wipefs {host.disk(number)}") == ""
    assert osds_on(server, fsid, DB) == osds_on(server, fsid, WAL) == [first[NEIGHBOUR]]
    left = [row["id"] for row in server.get(f"cluster/{fsid}/daemon") if row["type"] == "osd"]
    assert len(left) == 2
    assert host.run("lsblk -lo type").count("crypt") == 3
    server.wait_until_ready("lab", LONG)
    for name in left:
        host.run(f"""
            systemctl stop calamari-{fsid}-{name}
            ceph-bluestore-tool fsck --deep 1 --path /var/lib/ceph/osd/ceph-{name.removeprefix("osd.")}
            systemctl start calamari-{fsid}-{name}""")
    assert host.run(OBJECTS) == CONTENT


def test_the_host_is_clean_after_the_cluster_is_deleted(server, host, fsid):
    server.ctl("declared", "delete", "lab", "--confirm", "lab")
    wait_for(lambda: server.get("cluster_spec/lab") is None, LONG)
    assert host.run("wipefs /dev/disk/by-id/ubd-disk*; pvs; dmsetup ls --exec echo") in (
        "",
        "No devices found\n",
    )
    assert host.run("systemctl list-units --all --no-legend 'calamari-*' 'ceph-*@*'") == ""
    assert host.run("grep ceph /proc/mounts || true") == ""
    left = host.run(f"""
        find /etc/ceph /var/lib/ceph /var/log/ceph -type f ! -name rbdmap
        find /var/lib/ceph/osd -mindepth 1
        find /etc /var/lib/calamari-agent /run/ceph -name '*{fsid}*' || true""")
    assert left == ""
