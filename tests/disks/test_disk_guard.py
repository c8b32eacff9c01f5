"""The agent's guard on a host full of traps, asked directly: no server filters what reaches it.

With CALAMARI_RECORD=1 it writes the scans that test_storage_model.py reads.
"""

from __future__ import annotations

import json
import os
from pathlib import Path
from uuid import uuid4

import pytest

from tests.fixtures.guests.agent import Agent
from tests.fixtures.guests.guest import Guest
from tests.fixtures.guests.machine import wait_for
from tests.fixtures.guests.site import host, network, server, suite

from . import traps

__all__ = ["host", "network", "server", "suite"]

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking(cases="*bookworm*"),
    pytest.mark.rotating("ceph18", cases="*trixie*"),
    pytest.mark.timeout(1800),
]

FSID = "0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69"
BY_HAND, ITS_DB, DATA, FAST, SPARE = range(9, 14)
UNTOUCHED = [*traps.DISKS.values(), BY_HAND, ITS_DB]
RECORDED = Path(__file__).parents[1] / "fixtures/scans"


@pytest.fixture(scope="module")
def agent(suite, network):
    host = Guest(network).create(suite).boot(range(1, 14))
    agent = Agent(host)
    traps.lay(host, FSID)
    address = f"[v2:{host.address}:3300,v1:{host.address}:6789]"
    agent.call("bootstrap", fsid=FSID, mon="a", address=address, mgr="x")
    host.run(f"systemctl disable --now calamari-{FSID}-mgr.x")  # it would only take the processor
    return agent


@pytest.fixture(scope="module")
def before(agent):
    """An OSD of ceph-volume's has the number 1, so that 0 is taken by the other cluster's alone."""
    agent.host.run("ceph osd new $(cat /proc/sys/kernel/random/uuid)")
    assert traps.prepare_by_hand(agent.host, BY_HAND, ITS_DB) == 1
    agent.host.run("ceph osd purge-new 0 --yes-i-really-mean-it")
    return traps.checksums(agent.host, UNTOUCHED)


@pytest.fixture(autouse=True)
def nothing_is_touched(agent, before):
    yield
    assert traps.checksums(agent.host, UNTOUCHED) == before


def osd(data, **more):
    return {"fsid": FSID, "uuid": str(uuid4()), "data": data, "service": "osd", **more}


def numbers(agent):
    return json.loads(agent.host.run("ceph osd ls --format json"))


def purge(agent, number):
    agent.call("remove", fsid=FSID, name=f"osd.{number}")
    agent.host.run(f"ceph osd down {number}; ceph osd purge-actual {number} --yes-i-really-mean-it")


def record(agent, name):
    if os.environ.get("CALAMARI_RECORD"):
        text = json.dumps(agent.ask("scan"), separators=(",", ":"), sort_keys=True)
        (RECORDED / f"{name}_{agent.host.suite}.json").write_text(text + "\n")


def test_no_trap_is_formatted_or_wiped(agent):
    codes = {
        "mounted": "disk_mounted", "unmounted": "disk_has_data", "two_signatures": "disk_has_data",
        "raid_member": "disk_has_data", "luks": "disk_has_data", "swap": "disk_has_data",
        "other_cluster": "disk_has_osd",
    }  # fmt: skip
    disks = {traps.DISKS[name]: code for name, code in codes.items()}
    for number, code in (disks | dict.fromkeys((BY_HAND, ITS_DB), "disk_has_osd")).items():
        path = agent.host.disk(number)
        assert agent.refused("create_osd", **osd(path)) == code
        assert agent.refused("zap", path=path) == code
    assert agent.refused("zap", path=agent.host.disk(traps.DISKS["beside_a_db"])) == "disk_in_lvm"
    for name in ("unmounted", "other_cluster"):
        db = agent.host.disk(traps.DISKS[name])
        assert agent.refused("create_osd", **osd(agent.host.disk(DATA), db=db)) == codes[name]
    assert (
        agent.refused("create_osd", **osd(agent.host.disk(DATA), uuid=traps.OTHER_OSD)) == "invalid"
    )
    assert numbers(agent) == [1]


def test_an_osd_of_the_map_is_not_wiped_even_by_its_uuid(agent):
    for number in (BY_HAND, ITS_DB):
        disk = agent.disk(agent.host.disk(number))
        (uuid,) = {each["osd"]["uuid"] for each in disk["holds"] if each["osd"]}
        assert agent.refused("zap", path=disk["path"], uuid=uuid) == "disk_has_osd"


def test_a_disk_that_cannot_be_read_is_not_empty(agent):
    path = traps.plug_unreadable(agent.host)
    assert agent.refused("create_osd", **osd(path)) == "disk_unreadable"
    assert agent.refused("zap", path=path) == "disk_unreadable"
    record(agent, "traps")


def test_a_disk_that_a_program_writes_to_is_not_empty(agent):
    path = agent.host.disk(DATA)
    agent.host.run(f"systemd-run --unit vm sh -c 'exec sleep infinity 3<>{path}'")
    assert agent.refused("create_osd", **osd(path)) == "disk_in_use"
    agent.host.run("systemctl stop vm")
    assert numbers(agent) == [1]


def test_a_failing_prepare_takes_back_its_own_volumes_alone(agent):
    host = agent.host
    wanted = osd(host.disk(DATA), db=host.disk(FAST), db_size=1 << 30, encrypted=True)
    host.run("mount --bind /bin/false /usr/bin/ceph-osd")
    try:
        assert agent.refused("create_osd", **wanted) == "program_failed"
    finally:
        host.run("umount /usr/bin/ceph-osd")
    assert agent.refused("create_osd", **{**wanted, "db_size": 99 << 30}) == "disk_full"
    assert numbers(agent) == [1]
    assert wanted["uuid"] not in host.run("ceph config-key ls; ceph auth ls; lvs -o lv_tags")
    assert agent.disk(host.disk(DATA))["available"]
    assert agent.disk(host.disk(FAST))["available"]


def test_a_partition_and_a_logical_volume_become_an_osd_and_stay_afterwards(agent):
    host = agent.host
    host.run(f"""
        printf 'label: gpt\\n,6G\\n,2G\\n' | sfdisk -q {host.disk(DATA)}; udevadm settle
        mkfs.xfs -q $(realpath {host.disk(DATA)})2
        vgcreate -q fast {host.disk(FAST)}; lvcreate -q -L 2G -n db fast; udevadm settle""")
    partition = host.run(
        f"echo /dev/disk/by-partuuid/$(lsblk -no partuuid $(realpath {host.disk(DATA)})1)"
    ).strip()
    wanted = osd(partition, db="/dev/fast/db", encrypted=True)
    assert agent.call("create_osd", **wanted) == agent.call("create_osd", **wanted) == {"id": 0}
    listed = json.loads(host.run("ceph-volume lvm list --format json"))["0"]
    assert {each["type"] for each in listed if each["tags"]["ceph.osd_fsid"] == wanted["uuid"]} == {
        "block",
        "db",
    }
    record(agent, "volumes")
    assert agent.refused("zap", path=partition) == "disk_in_use"
    purge(agent, 0)
    assert "crypt" not in host.run("lsblk -o type")
    assert agent.refused("zap", path=host.disk(DATA)) == "disk_partitioned"
    agent.call("zap", path=host.disk(DATA), uuid=wanted["uuid"])
    agent.call("zap", path="/dev/mapper/fast-db")
    assert agent.disk(partition)["available"]
    assert agent.disk("/dev/fast/db")["available"]
    assert host.run(
        f"lvs --noheadings -o lv_tags fast; blkid -po value -s TYPE $(realpath {host.disk(DATA)})2"
    ).split() == ["xfs"]
    host.run(
        f"vgremove -qy fast; wipefs -qa $(realpath {host.disk(DATA)})2 {host.disk(DATA)} {host.disk(FAST)}"
    )
    for disk in map(host.disk, (DATA, FAST)):
        assert agent.refused("create_osd", **osd(disk)) == "disk_has_data"
        agent.call("zap", path=disk, identity=agent.disk(disk)["identity"], release=True)


def test_two_paths_to_one_disk_are_used_only_as_a_multipath_disk(agent):
    host = agent.host
    host.run("systemctl stop multipathd.socket multipathd")
    first, _ = traps.plug_two_paths(host)
    wanted = osd(host.disk(DATA), db=first, start=False)
    assert agent.refused("create_osd", **wanted) == "disk_ambiguous"
    host.run(f"modprobe -a dm_multipath dm_service_time; multipath {first}; udevadm settle")
    assert agent.call("create_osd", **wanted) == {"id": 0}
    record(agent, "multipath")
    purge(agent, 0)
    disk = agent.disk(first)
    assert disk["path"].startswith("/dev/mapper/")
    agent.call("zap", path=disk["path"], identity=disk["identity"])
    agent.call("zap", path=wanted["data"])
    assert host.run(f"wipefs {disk['path']}; multipath -F; modprobe -r scsi_debug") == ""


def test_an_osd_without_lvm_runs_on_the_multipath_disk_and_not_on_its_path(agent):
    host = agent.host
    host.run(f"""
        modprobe -a dm_multipath dm_service_time; path=$(realpath {host.disk(DATA)})
        dmsetup create one --uuid mpath-one \\
          --table "0 $(blockdev --getsz $path) multipath 0 0 1 1 service-time 0 1 1 $path 1" """)
    assert agent.call("create_osd", **osd(host.disk(DATA))) == {"id": 0}
    assert (
        len(set(host.run(f"realpath /var/lib/ceph/{FSID}/osd.0/block /dev/mapper/one").split()))
        == 1
    )
    purge(agent, 0)
    agent.call("zap", path="/dev/mapper/one")
    assert host.run(f"dmsetup remove --retry one; wipefs {host.disk(DATA)}") == ""


def test_what_is_killed_in_its_middle_completes_when_it_is_asked_again(agent):
    host = agent.host
    wanted = osd(host.disk(DATA), db=host.disk(FAST), db_size=1 << 30, encrypted=True, start=False)

    def killed_after(program, function, **arguments):
        host.write(
            "/root/killing/" + program, f'#!/bin/sh\n/usr/sbin/{program} "$@"\nkill -9 $PPID\n'
        )
        with pytest.raises(Exception, match=r"137|255"):
            agent.ask(function, before="chmod +x killing/*; PATH=/root/killing:$PATH", **arguments)
        host.run("rm -r /root/killing")

    for program in ("vgcreate", "lvcreate", "cryptsetup"):
        killed_after(program, "create_osd", **wanted)
    assert agent.call("create_osd", **wanted) == {"id": 0}
    assert numbers(agent) == [0, 1]
    assert host.run("lvs -o lv_name").count(wanted["uuid"]) == 2
    purge(agent, 0)
    for number in (DATA, FAST):
        killed_after("lvremove", "zap", path=host.disk(number), uuid=wanted["uuid"])
        agent.call("zap", path=host.disk(number), uuid=wanted["uuid"])
        assert agent.disk(host.disk(number))["available"]


def test_a_name_that_means_another_disk_after_a_boot_is_refused(agent):
    host = agent.host
    gone = osd(host.disk(DATA), start=False)
    purge(agent, agent.call("create_osd", **gone)["id"])
    to_wipe, to_format = agent.disk(host.disk(DATA)), agent.disk(host.disk(FAST))
    order = list(range(1, 14))
    for one, other in ((DATA, BY_HAND), (FAST, SPARE)):
        order[one - 1], order[other - 1] = other, one
    host.reboot(order)
    wait_for(lambda: host.succeeds("ceph --connect-timeout 20 osd ls"))
    assert (
        agent.refused("zap", path=to_wipe["path"], identity=to_wipe["identity"]) == "disk_changed"
    )
    assert agent.refused("zap", path=to_wipe["path"], uuid=gone["uuid"]) == "disk_changed"
    planned = osd(to_format["path"], identities={to_format["path"]: to_format["identity"]})
    assert agent.refused("create_osd", **planned) == "disk_changed"
    agent.call("zap", path=host.disk(DATA), identity=to_wipe["identity"])


def test_nothing_is_wiped_while_the_monitors_cannot_be_asked(agent):
    gone = osd(agent.host.disk(DATA), start=False)
    purge(agent, agent.call("create_osd", **gone)["id"])
    agent.call("stop", fsid=FSID, name="mon.a")
    assert agent.refused("zap", path=gone["data"], uuid=gone["uuid"]) == "disk_has_osd"
    agent.call("start", fsid=FSID, name="mon.a")
    agent.call("zap", path=gone["data"], uuid=gone["uuid"])
