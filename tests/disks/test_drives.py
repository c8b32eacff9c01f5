"""What becomes of a host's disks, and what is said about the others."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.orchestrator.drives import Device, OsdOnDisk, choose
from cthulhu.orchestrator.reports import HostReport
from cthulhu.orchestrator.specs import DeviceSelection, DriveGroupSpec, PlacementSpec
from tests.fixtures.orchestrator.disks import GB, disk

HDDS = [disk(f"/dev/sd{letter}") for letter in "bcde"]
SSD, BIGGER = disk("/dev/nvme0n1", 400, ssd=True), disk("/dev/nvme1n1", 800, ssd=True)


def group(**fields: Any) -> DriveGroupSpec:
    fields = {"data_devices": DeviceSelection(rotational=True), **fields}
    spec = DriveGroupSpec(placement=PlacementSpec(host_pattern="*"), service_id="all", **fields)
    spec.validate()
    return spec


FAST = {"db_devices": DeviceSelection(rotational=False)}


def shared(path: str, *osds: int) -> Device:
    """A fast disk that has the metadata of these OSDs of the group."""
    lvs = [{"type": "db", "osd_id": str(osd), "osdspec_affinity": "all"} for osd in osds]
    return disk(path, 400, ssd=True, available=False, ceph_device=True, lvs=lvs)


def used(path: str, osd: int) -> Device:
    reasons = ["Has BlueStore device label"]
    on_it = OsdOnDisk(fsid="f", id=osd)
    return disk(path, available=False, rejected_reasons=reasons, osd=on_it)


def test_each_disk_is_an_osd_and_the_others_are_explained() -> None:
    choice = choose(
        group(), [*HDDS[:2], SSD, disk("/dev/sda", available=False, rejected_reasons=["locked"])]
    )
    assert [osd.data for osd in choice.osds] == ["/dev/sdb", "/dev/sdc"]
    assert choice.notes == (
        "/dev/nvme0n1: its type is ssd, not hdd",
        "/dev/sda: it is not free (locked)",
    )


def test_fast_disks_fill_up_evenly() -> None:
    choice = choose(group(**FAST), [*HDDS, SSD, BIGGER])
    assert [osd.db for osd in choice.osds] == [SSD.path, BIGGER.path, SSD.path, BIGGER.path]
    (size,) = {osd.db_size for osd in choice.osds}
    assert size == pytest.approx(200 * GB, rel=0.001)


def test_no_more_osds_share_a_fast_disk_than_it_has_slots() -> None:
    choice = choose(group(**FAST, db_slots=3, block_db_size="60GB"), [*HDDS, SSD])
    assert [osd.db_size for osd in choice.osds] == [60 * GB] * 3
    assert choice.notes == ("/dev/sde: no room for it on a disk of db_devices",)


def test_as_many_as_the_size_allows_share_a_fast_disk() -> None:
    assert len(choose(group(**FAST, block_db_size="150G"), [*HDDS, SSD]).osds) == 2


def test_an_osd_that_should_have_a_fast_disk_is_not_made_without() -> None:
    choice = choose(group(**FAST), HDDS[:1])
    assert choice == ((), ("/dev/sdb: no room for it on a disk of db_devices",))


def test_a_new_disk_joins_the_others_on_their_fast_disk() -> None:
    devices = [HDDS[0], used("/dev/sdc", 1), used("/dev/sdd", 2), shared("/dev/nvme0n1", 1, 2)]
    (osd,) = choose(group(**FAST, db_slots=3), devices, osds=[1, 2]).osds
    assert (osd.data, osd.db) == ("/dev/sdb", "/dev/nvme0n1")
    assert osd.db_size == pytest.approx(400 / 3 * GB, rel=0.001)


def test_a_fast_disk_without_room_takes_nobody_else() -> None:
    full = shared("/dev/nvme0n1", 1, 2)
    full.rejected_reasons = ["Insufficient space (<10 extents) on vgs"]
    assert choose(group(**FAST), [HDDS[0], full], osds=[1, 2]).osds == ()


def test_a_fast_disk_of_another_group_is_left_alone() -> None:
    other = shared("/dev/nvme0n1", 7)
    assert other.lvs is not None
    other.lvs[0]["osdspec_affinity"] = "other"
    assert choose(group(**FAST, db_slots=3), [HDDS[0], other], osds=[1]).osds == ()


def test_raw_osds_have_a_fast_disk_to_themselves() -> None:
    choice = choose(group(**FAST, method="raw"), [*HDDS[:3], SSD, BIGGER])
    assert [osd.db for osd in choice.osds] == [SSD.path, BIGGER.path]
    assert choice.notes == ("/dev/sdd: no room for it on a disk of db_devices",)


def test_the_limit_counts_what_is_there_already() -> None:
    two = group(data_devices=DeviceSelection(rotational=True, limit=2))
    choice = choose(two, [*HDDS[:3], used("/dev/sdf", 4)], osds=[4])
    assert [osd.data for osd in choice.osds] == ["/dev/sdb"]
    assert choice.notes[0] == "/dev/sdc: the limit of 2 disks is reached"
    assert choice.notes[-1] == "/dev/sdf: osd.4 is on it"


def test_applied_again_nothing_happens() -> None:
    assert choose(group(), [used("/dev/sdb", 1)], osds=[1]).osds == ()


def test_new_osds_take_over_the_ids_of_destroyed_ones() -> None:
    choice = choose(group(), HDDS, claims=[7, 9])
    assert [osd.id for osd in choice.osds] == [7, 9, None, None]


def test_a_disk_can_have_several_osds() -> None:
    two = group(osds_per_device=2, **FAST)
    first, second = choose(two, [HDDS[0], SSD]).osds
    assert first == second
    assert (first.data, first.slots, first.db) == ("/dev/sdb", 2, SSD.path)
    begun = disk("/dev/sdb", available=False, lvs=[{"type": "block", "osd_id": "5"}])
    assert choose(two, [begun, shared(SSD.path, 5)], osds=[5]).osds == (second,)


def test_how_osds_are_made_is_passed_on() -> None:
    fields = {"encrypted": True, "crush_device_class": "slow", "method": "lvm"}
    (osd,) = choose(group(**fields), HDDS[:1]).osds
    assert osd.arguments() == {
        "data": "/dev/sdb",
        "encrypted": True,
        "device_class": "slow",
        "method": "lvm",
    }


@pytest.mark.parametrize("path", ["/dev/sdb", "/dev/disk/by-id/ata-WDC_1"])
def test_a_disk_is_found_by_its_path_and_by_its_id(path: str) -> None:
    chosen = group(data_devices=DeviceSelection(paths=[path, "/dev/sdx"]))
    choice = choose(chosen, [disk("/dev/sdb", device_id="WDC_1"), HDDS[1]])
    assert [osd.data for osd in choice.osds] == ["/dev/sdb"]
    assert choice.notes == (
        "/dev/sdc: it is not among the paths",
        "/dev/sdx: the host reports no such disk",
    )


def test_a_disk_is_never_used_twice() -> None:
    both = group(
        data_devices=DeviceSelection(all=True), db_devices=DeviceSelection(rotational=False)
    )
    assert choose(both, [SSD]).osds == ()
    assert [
        osd.data for osd in choose(group(data_devices=DeviceSelection(all=True)), [SSD]).osds
    ] == [SSD.path]


def taken(disks: list[Device], **selection: Any) -> list[str]:
    return [
        osd.data for osd in choose(group(data_devices=DeviceSelection(**selection)), disks).osds
    ]


@pytest.mark.parametrize("selection", [{"all": True}, {"size": "1G:"}])
def test_memory_and_network_devices_are_taken_only_by_their_paths(selection: Any) -> None:
    disks = [disk("/dev/nbd0"), disk("/dev/sdb"), disk("/dev/zram0")]
    assert taken(disks, **selection) == ["/dev/sdb"]
    assert taken(disks, paths=["/dev/nbd0"]) == ["/dev/nbd0"]


def test_any_link_partition_or_volume_that_the_host_reports_can_be_named() -> None:
    links = [
        "/dev/disk/by-id/nvme-ACME_FAST2T_SN0001",
        "/dev/disk/by-id/scsi-0QEMU_QEMU_HARDDISK_drive-scsi1",
        "/dev/disk/by-id/wwn-0x5000000000000001",
        "/dev/disk/by-path/pci-0000:03:00.0-sas-phy2-lun-0",
    ]
    disks = [disk(each.path, names=[link]) for each, link in zip(HDDS, links, strict=True)]
    volumes = [disk("/dev/sdf1"), disk("/dev/sdf2"), disk("/dev/vg0/osd0")]
    disks.append(disk("/dev/sdf", available=False, volumes=volumes))
    assert taken(disks, paths=links) == [each.path for each in HDDS]
    assert taken(disks, paths=["/dev/vg0/osd0", "/dev/sdf1"]) == ["/dev/sdf1", "/dev/vg0/osd0"]


@pytest.mark.parametrize(("identity", "words"), [("", "agent is updated"), ("a", "no such disk")])
def test_a_link_that_is_not_reported_is_explained(identity: str, words: str) -> None:
    named = group(data_devices=DeviceSelection(paths=["/dev/disk/by-id/wwn-0x1"]))
    assert choose(named, [disk("/dev/sdb", identity=identity)]).notes[0].endswith(words)


@pytest.mark.parametrize("reports_links", [True, False])
def test_a_serial_number_that_two_namespaces_share_selects_neither(reports_links: bool) -> None:
    link = "/dev/disk/by-id/nvme-FAST2T_SN1"
    disks = [disk(f"/dev/nvme0n{number}", device_id="FAST2T_SN1") for number in (1, 2)]
    if reports_links:
        disks[0].names, disks[1].names = [link, f"{link}_1"], [f"{link}_2"]
        assert taken(disks, paths=[link, f"{link}_2"]) == ["/dev/nvme0n2"]
    choice = choose(group(data_devices=DeviceSelection(paths=[link])), disks)
    assert choice.osds == ()
    assert choice.notes[0].endswith("is ambiguous: it can mean /dev/nvme0n1 or /dev/nvme0n2")
    assert HostReport("n1", disks=tuple(disks)).device(link) is None


def test_the_class_of_a_path_overrides_that_of_the_group() -> None:
    paths = [{"path": "/dev/sdb", "crush_device_class": "archive"}, {"path": "/dev/sdc"}]
    mixed = group(data_devices={"paths": paths}, crush_device_class="slow")
    assert [osd.device_class for osd in choose(mixed, HDDS).osds] == ["archive", "slow"]
    assert mixed.to_json()["spec"]["data_devices"] == {"paths": [paths[0], "/dev/sdc"]}
    assert DriveGroupSpec.from_json(mixed.to_json()) == mixed


@pytest.mark.parametrize(
    ("fields", "words"),
    [
        ({"wal_devices": {"rotational": False}}, "wal_devices has taken /dev/nvme0n1. Leave"),
        ({"data_devices": {"all": True}}, "data_devices has taken /dev/nvme0n1. Narrow"),
    ],
)
def test_a_filter_that_takes_the_only_db_disk_is_named(fields: Any, words: str) -> None:
    choice = choose(group(**FAST, **fields), [HDDS[0], SSD])
    assert choice.osds == ()
    assert words in choice.notes[-1]


def test_an_osd_whose_disk_is_gone_counts_towards_the_limit() -> None:
    assert choose(group(data_devices={"all": True, "limit": 1}), HDDS, osds=[4]).osds == ()
