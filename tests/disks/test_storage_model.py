"""The storage model and its guard, on what lsblk, LVM and blkid said in guests of Debian 12 and 13.

tests/disks/test_disk_guard.py records these scans, and runs the commands that follow the guard.
"""

from __future__ import annotations

import json
from pathlib import Path

import msgspec
import pytest

from calamari_agent.managing import inventory, osd_layouts
from calamari_agent.managing.disks import require_wiped
from calamari_agent.managing.storage import guard
from calamari_agent.managing.storage import scan as scanning
from calamari_agent.managing.storage.guard import Target
from calamari_agent.managing.storage.model import Storage
from calamari_agent.protocol.problems import AgentError
from cthulhu.orchestrator.drives import Device, choose
from cthulhu.orchestrator.specs import ServiceSpec

from .traps import BESIDE, DISKS, GONE_OSD, OTHER_CLUSTER, OTHER_OSD

RECORDED = Path(__file__).parents[1] / "fixtures/scans"
FSID = "0f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69"
BY_HAND, ITS_DB, DATA, FAST, SPARE = range(9, 14)


@pytest.fixture(params=sorted(path.stem.rpartition("_")[2] for path in RECORDED.glob("traps_*")))
def scan(request):
    return lambda name="traps": json.loads((RECORDED / f"{name}_{request.param}.json").read_text())


def by_id(number):
    return f"/dev/disk/by-id/ubd-disk{number}"


def verdict(scan, path, osds=None, identity=None):
    """The guard's code; None: the device may be overwritten."""
    try:
        guard.admit(guard.resolve(Storage(scan), Target(path, identity)), osds)
    except AgentError as error:
        assert error.problem["fix"]  # noqa: PT017 (the helper answers with or without an error)
        return error.problem["code"]
    return None


def probe(scan, number):
    return scan["probes"][scan["links"][by_id(number)]]


def reported(scan):
    return [msgspec.convert(inventory.describe(disk), Device) for disk in Storage(scan).disks]


def chosen(scan, **fields):
    group = {"service_type": "osd", "service_id": "a", "placement": {"hosts": ["h"]}, **fields}
    return choose(ServiceSpec.from_json(group), reported(scan)).osds


@pytest.mark.parametrize(
    ("trap", "code", "words"),
    [
        ("mounted", "disk_mounted", "the mount /srv/data"),
        ("unmounted", "disk_has_data", "a file system: xfs named backups"),
        ("two_signatures", "disk_has_data", "several signatures (ext4, xfs)"),
        ("raid_member", "disk_has_data", "a member of a RAID"),
        ("luks", "disk_has_data", "encrypted data"),
        ("swap", "disk_has_data", "swap space"),
        ("beside_a_db", "disk_in_lvm", f"the logical volume /dev/{BESIDE}/mine"),
        ("other_cluster", "disk_has_osd", f"osd.0 of cluster {OTHER_CLUSTER}"),
    ],
)
def test_each_trap_is_named_and_refused_whichever_osd_may_be_lost(scan, trap, code, words):
    path = by_id(DISKS[trap])
    assert verdict(scan(), path) is not None
    assert verdict(scan(), path, [GONE_OSD]) == code
    assert any(words in content.text for content in Storage(scan()).at(path).contents)


def test_all_true_takes_the_empty_disks_alone(scan):
    storage = Storage(scan())
    taken = [storage.at(osd.data).identity for osd in chosen(scan(), data_devices={"all": True})]
    assert taken == [f"disk{number}" for number in (DATA, FAST, SPARE)]


def test_of_a_shared_disk_only_the_osd_s_own_volume_may_be_wiped(scan):
    (part,) = Storage(scan()).parts_of(GONE_OSD)
    assert (part.path, part.is_disposable) == (f"/dev/{BESIDE}/osd-db-{GONE_OSD}", True)
    assert verdict(scan(), part.path, [GONE_OSD]) is None
    assert verdict(scan(), part.path, [OTHER_OSD]) == "disk_has_osd"


def test_a_zap_fails_while_a_new_scan_still_finds_what_it_was_to_wipe(scan):
    storage = Storage(scan())
    shared = storage.at(by_id(DISKS["beside_a_db"]))
    for uuid in (GONE_OSD, None):
        with pytest.raises(AgentError, match="a new scan still finds"):
            require_wiped(shared, uuid)
    require_wiped(shared, OTHER_OSD)
    require_wiped(storage.at(by_id(SPARE)), None)


def test_no_volume_is_added_beside_those_of_another_cluster(scan):
    storage = Storage(scan())
    guard.admit_volume(storage.at(by_id(DISKS["beside_a_db"])), FSID)
    with pytest.raises(AgentError, match=OTHER_CLUSTER):
        guard.admit_volume(storage.at(by_id(DISKS["other_cluster"])), FSID)


def test_ceph_volume_s_encrypted_osd_is_known_with_its_db_on_a_partition(scan):
    storage = Storage(scan())
    (osd,) = [content.osd for content in storage.at(by_id(BY_HAND)).contents if content.osd]
    assert (osd.fsid, osd.id, osd.encrypted) == (FSID, 1, True)
    parts = {part.osd.role: part for part in storage.parts_of(osd.uuid)}
    assert parts.keys() == {"block", "db"}
    # Ceph 16 takes the partition as it is, Ceph 18 puts a volume on it
    assert f"disk{ITS_DB}-part1" in [each.identity for each in (parts["db"], *parts["db"].parents)]
    assert verdict(scan(), by_id(ITS_DB), [osd.uuid]) == "disk_partitioned"
    assert "secret=AQ" not in json.dumps(scan())


def test_a_layout_is_remembered_when_its_disks_are_gone(scan):
    seen = osd_layouts.update({}, Storage(scan()))
    without = scan()
    without["lsblk"] = [
        row for row in without["lsblk"] if row["name"] != without["links"][by_id(BY_HAND)]
    ]
    layouts = [layout for layout, _ in osd_layouts.update(seen, Storage(without)).values()]
    (layout,) = [each for each in layouts if each.get("data") == f"disk{BY_HAND}"]
    assert (layout["method"], layout["encrypted"], layout["slots"]) == ("lvm", True, 1)
    assert layout["db"]["identity"] == f"disk{ITS_DB}-part1"


def test_a_disk_that_gave_errors_is_refused(scan):
    assert verdict(scan(), "/dev/sda", []) == "disk_unreadable"


@pytest.mark.parametrize(
    "answer",
    [
        {"status": 110, "out": "", "err": "blkid timed out after 30 s"},
        {"status": 2, "out": "", "err": "blkid is not installed on this host"},
        {"status": 4, "out": "", "err": ""},
        {"status": -9, "out": "", "err": ""},
    ],
)
def test_only_blkid_s_nothing_found_means_empty(scan, answer):
    found = scan()
    assert verdict(found, by_id(DATA)) is None
    probe(found, DATA)["blkid"] = answer
    assert verdict(found, by_id(DATA)) == "disk_unreadable"


def test_a_disk_is_not_empty_when_wipefs_fails(scan):
    found = scan()
    probe(found, DATA)["wipefs"] = {"status": 1, "out": "", "err": ""}
    assert verdict(found, by_id(DATA)) == "disk_unreadable"


def test_a_disk_that_was_not_read_or_whose_volumes_lvm_hides_is_refused(scan):
    assert verdict({**scan(), "probes": {}}, by_id(DATA)) == "disk_has_data"
    hidden = {**scan(), "pvs": [], "lvs": []}
    assert verdict(hidden, by_id(DISKS["other_cluster"]), [OTHER_OSD]) == "disk_in_lvm"


def test_a_copy_of_bluestore_s_label_makes_a_disk_an_osd_s_but_not_amid_other_data(scan):
    found = scan()
    for number in (DATA, DISKS["unmounted"]):
        probe(found, number)["labels"] = {
            str(1 << 30): {"osd_uuid": GONE_OSD, "description": "main"}
        }
    assert verdict(found, by_id(DATA)) == "disk_has_osd"
    assert verdict(found, by_id(DATA), [GONE_OSD]) is None
    assert verdict(found, by_id(DISKS["unmounted"]), [GONE_OSD]) == "disk_has_data"


def test_a_device_must_be_the_one_that_was_planned_and_allowed(scan):
    assert verdict(scan(), by_id(DATA), identity=f"disk{DATA}") is None
    assert verdict(scan(), by_id(DATA), identity=f"disk{FAST}") == "disk_changed"
    assert verdict(scan(), by_id(DATA), identity="") == "disk_changed"
    assert verdict({**scan(), "allowed": []}, by_id(DATA)) == "disk_not_allowed"
    assert verdict(scan(), "/dev/sdz") == "disk_not_found"


def test_without_a_serial_number_an_identity_ends_with_the_boot(scan):
    before, after = (Storage({**scan(), "boot": boot}).at("/dev/ubda") for boot in "12")
    assert before.identity != after.identity


def test_two_disks_with_one_serial_number_are_both_refused(scan):
    found = scan()
    found["facts"][found["links"][by_id(FAST)]]["ID_SERIAL"] = f"disk{DATA}"
    assert verdict(found, by_id(DATA)) == verdict(found, by_id(FAST)) == "disk_ambiguous"
    assert len(chosen(found, data_devices={"all": True})) == 1


def test_a_multipath_disk_is_one_disk_by_any_of_its_names(scan):
    disks = [disk for disk in reported(scan("multipath")) if "scsi_debug" in disk.identity]
    assert [(disk.sys_api["type"], disk.osd_parts[0].role) for disk in disks] == [("mpath", "db")]
    assert {"/dev/sda", "/dev/sdb"} < set(disks[0].names)
    assert any(name.startswith("/dev/disk/by-id/wwn-") for name in disks[0].names)
    assert verdict(scan("multipath"), "/dev/sdb", [disks[0].osd_parts[0].uuid]) is None


def test_a_partition_and_a_volume_of_the_user_are_wiped_without_their_disks(scan):
    storage = Storage(scan("volumes"))
    db = storage.at("/dev/fast/db")
    assert (db.osd.role, db.is_disposable) == ("db", False)
    for part in storage.parts_of(db.osd.uuid):
        assert verdict(scan("volumes"), part.path, [db.osd.uuid]) is None
    assert verdict(scan("volumes"), by_id(DATA), [db.osd.uuid]) == "disk_partitioned"
    assert verdict(scan("volumes"), by_id(FAST), [db.osd.uuid]) == "disk_in_lvm"


@pytest.mark.parametrize("name", ["{}/mine", "/dev/{}/mine"])
def test_paths_name_a_logical_volume(scan, name):
    db = {"paths": [name.format(BESIDE)]}
    (new,) = chosen(scan(), data_devices={"paths": [by_id(DATA), by_id(FAST)]}, db_devices=db)
    assert new.db == f"/dev/{BESIDE}/mine"


def test_a_logical_volume_takes_the_data_of_one_osd(scan):
    (new,) = chosen(scan(), data_devices={"paths": [f"{BESIDE}/mine"]}, osds_per_device=2)
    assert (new.data, new.slots) == (f"/dev/{BESIDE}/mine", 1)


def test_memory_and_network_devices_are_not_listed(monkeypatch):
    monkeypatch.setattr("os.path.exists", lambda _: True)
    names = ["/dev/nbd0", "/dev/rbd0", "/dev/sdb", "/dev/zram0"]
    rows = [{"kname": name, "type": "disk", "size": 1 << 40} for name in names]
    assert [row["kname"] for row in rows if scanning._is_disk(None, row)] == ["/dev/sdb"]


def test_data_without_a_signature_is_overwritten_only_by_its_release(scan):
    used = scan()
    probe(used, SPARE)["data_at"] = 0
    assert verdict(used, by_id(SPARE)) == "disk_has_data"
    (disk,) = [each for each in reported(used) if each.needs_release]
    assert (disk.available, disk.identity) == (False, f"disk{SPARE}")
    assert disk.path not in [osd.data for osd in chosen(used, data_devices={"all": True})]
    guard.admit_released(Storage(used).at(by_id(SPARE)))
    for number in DISKS.values():
        with pytest.raises(AgentError):
            guard.admit_released(Storage(used).at(by_id(number)))
