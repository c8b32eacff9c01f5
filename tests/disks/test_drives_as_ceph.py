"""Which disks a drive group chooses, compared with Ceph's own choice."""

from __future__ import annotations

import copy
import random
from typing import Any

import pytest

from cthulhu.orchestrator.drives import Device, Devices, choose
from cthulhu.orchestrator.specs import DriveGroupSpec, ServiceSpec
from tests.fixtures.orchestrator.ceph_16 import DriveSelection, inventory, service_spec
from tests.fixtures.orchestrator.disks import disk
from tests.fixtures.release import only_with_ceph_16

pytestmark = pytest.mark.thorough

FILTERS: dict[str, list[Any]] = {
    "size": ["1TB", "500GB", "400GB:1TB", "1TB:", ":600GB", "447.13GB"],
    "rotational": [True, False],
    "model": ["SSD", "HUS"],
    "vendor": ["ATA", "INTEL"],
    "limit": [1, 2],
}


def selection(chance: random.Random) -> dict[str, Any]:
    names = chance.sample(list(FILTERS)[:-1], chance.randint(1, 3))
    names += ["limit"] if chance.random() < 0.3 else []
    return {name: chance.choice(FILTERS[name]) for name in names}


def group_of(spec: dict[str, Any]) -> dict[str, Any]:
    return {"service_type": "osd", "service_id": "all", "placement": {"label": "osd"}, "spec": spec}


def theirs(data: dict[str, Any], devices: list[Device]) -> DriveSelection:
    known = inventory.Devices.from_json([device.to_json() for device in devices])
    return DriveSelection(service_spec.ServiceSpec.from_json(copy.deepcopy(data)), known.devices)


def ours(data: dict[str, Any], devices: list[Device]) -> tuple[list[str], set[str | None]]:
    group = ServiceSpec.from_json(data)
    assert isinstance(group, DriveGroupSpec)
    made = choose(group, devices).osds
    return [osd.data for osd in made], {osd.db for osd in made}


@pytest.mark.parametrize("seed", range(200))
def test_the_same_disks_are_chosen(seed: int) -> None:
    chance = random.Random(seed)
    devices = [
        disk(
            f"/dev/sd{letter}",
            chance.choice([100, 447.13, 500, 931.51, 1024, 4096]),
            ssd=chance.random() < 0.4,
            model=chance.choice(["SSD 1", "HUS 72", "other"]),
            vendor=chance.choice(["ATA", "INTEL"]),
            available=chance.random() < 0.85,
        )
        for letter in "bcdefghi"
    ]
    spec = {"filter_logic": chance.choice(["AND", "OR"]), "data_devices": selection(chance)}
    if chance.random() < 0.5:
        spec["db_devices"] = selection(chance)
    data = group_of(spec)
    expected = theirs(data, devices)
    chosen, dbs = ours(data, devices)
    if "db_devices" in spec and not expected.db_devices():
        assert chosen == []  # Ceph makes OSDs without the fast disk that was asked for
        return
    assert chosen == [device.path for device in expected.data_devices()]
    assert dbs - {None} <= {device.path for device in expected.db_devices()}


def test_a_size_without_decimals_is_understood() -> None:
    device = disk("/dev/sdb")
    device.sys_api = {"human_readable_size": "4 GB"}
    data = group_of({"data_devices": {"size": "4GB"}})
    with pytest.raises(IndexError):
        theirs(data, [device])
    assert ours(data, [device])[0] == ["/dev/sdb"]


@pytest.mark.parametrize("size", ["10g:2t", "1.5 TB", "1.5TiB:2TB", "1649267441664"])
def test_sizes_are_understood_as_people_write_them(size: str) -> None:
    data = group_of({"data_devices": {"size": size}})
    with pytest.raises(Exception, match="No filters applied"):
        theirs(data, [disk("/dev/sdb", 1536)])
    assert ours(data, [disk("/dev/sdb", 1536)])[0] == ["/dev/sdb"]


def test_1010_gb_are_less_than_1_tb() -> None:
    data = group_of({"data_devices": {"size": ":1TB"}})
    assert theirs(data, [disk("/dev/sdb", 1010)]).data_devices() == []
    assert ours(data, [disk("/dev/sdb", 1010)])[0] == ["/dev/sdb"]


def test_a_model_may_be_a_pattern_as_cephs_documentation_says() -> None:
    data = group_of({"data_devices": {"model": "SDD*7"}})
    devices = [disk("/dev/sdb", model="SDD 12 7")]
    assert theirs(data, devices).data_devices() == []
    assert ours(data, devices)[0] == ["/dev/sdb"]


def test_disks_that_are_named_and_not_free_are_left_alone() -> None:
    data = group_of({"data_devices": {"paths": ["/dev/sdb", "/dev/sdz"]}})
    devices = [disk("/dev/sdb", available=False)]
    assert len(theirs(data, devices).data_devices()) == 2
    assert ours(data, devices)[0] == []


def test_disks_are_the_same_json_to_ceph() -> None:
    only_with_ceph_16()
    devices = [disk("/dev/sdc", ssd=True, device_id="A_1"), disk("/dev/sdb")]
    known = inventory.Devices.from_json(Devices(devices).to_json())
    again = Devices.from_json(known.to_json())
    assert [device.path for device in again.devices] == ["/dev/sdb", "/dev/sdc"]
    assert inventory.Devices.from_json(again.to_json()) == known
    assert again.to_json() == known.to_json()
