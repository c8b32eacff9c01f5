"""An OSD that is being replaced counts for its service, and gets the service's spare disk."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from cthulhu.orchestrator.reports import identity_of
from cthulhu.orchestrator.steps.osd_disks import service_on
from tests.fixtures.orchestrator.disks import disk
from tests.fixtures.orchestrator.model import Model, empty_disk

BOOT, NEXT_BOOT = (f"boot-{digit * 36}" for digit in "12")


def with_spares(disks=2, limit=1, **selection):
    """The first `limit` disks of n1 are OSDs of `osd.a`."""
    model = Model(1, disks).bootstrapped()
    selection = {"rotational": True, "limit": limit, **selection}
    model.apply({"service_name": "osd.a", "host_pattern": "*", "data_devices": selection})
    model.settle()
    assert len(model.osds) == limit
    return model, model.hosts["n1"]


def begin(model, number=0, **how):
    return model.remove_osd(number, **{"replace": True, "service": "osd.a", "layout": {}, **how})


def created(model):
    return [each.removeprefix("Creating ") for each in model.settle() if "Creating" in each]


@pytest.mark.parametrize("old_disk", ["stays", "is pulled", "is zapped"])
def test_the_spare_is_kept_while_the_osd_drains_and_then_takes_its_id(old_disk):
    model, host = with_spares(disks=3)
    model.safe = False
    removal = begin(model, zap=old_disk == "is zapped")
    host.desired.kept_empty = [removal.disk] if removal.zap else []
    if old_disk == "is pulled":
        del host.disks[0]
    assert created(model) == []
    model.safe = True
    assert created(model) == ["osd.0 on n1:/dev/sdc"]
    assert (list(model.osds), model.removals) == ([0], {})


def test_a_disk_that_is_added_comes_before_the_spare():
    model, host = with_spares()
    begin(model)
    host.disks.append(empty_disk("/dev/sdx"))
    assert created(model) == ["osd.0 on n1:/dev/sdx"]


def test_two_replacements_get_a_spare_each():
    model, _ = with_spares(disks=4, limit=2)
    begin(model, 0)
    begin(model, 1)
    assert created(model) == ["osd.0 on n1:/dev/sdd", "osd.1 on n1:/dev/sde"]


def test_a_disk_that_was_chosen_for_one_replacement_is_not_taken_by_another():
    model, host = with_spares(disks=2, limit=2)
    begin(model, 0)
    begin(model, 1, new_disk="/dev/sdx")
    host.disks.append(empty_disk("/dev/sdx"))
    assert created(model) == ["osd.1 on n1:/dev/sdx"]


def test_a_disk_that_is_no_longer_kept_empty_goes_to_the_replacement_and_to_no_other_service():
    model, host = with_spares()
    host.desired.kept_empty = ["/dev/sdc"]
    model.apply({"service_name": "osd.b", "host_pattern": "*", "data_devices": {"all": True}})
    model.safe = False
    begin(model)
    host.desired.kept_empty = []
    assert created(model) == []
    model.safe = True
    assert created(model) == ["osd.0 on n1:/dev/sdc"]


@pytest.mark.parametrize("why", ["kept empty", "another type", "unmanaged", "format 2"])
def test_a_disk_that_the_service_would_not_take_is_not_formatted(why):
    model, host = with_spares()
    begin(model, layout=None if why == "format 2" else {})
    if why == "kept empty":
        host.desired.kept_empty = [identity_of(host.disks[1])]
    elif why == "another type":
        host.disks[1] = disk("/dev/sdc", ssd=True)
    elif why == "unmanaged":
        model.services["osd.a"].spec["unmanaged"] = True
    assert created(model) == []
    assert [wait.why for wait in model.waits] == ["osd.0 waits for a new disk in n1"]


@pytest.mark.parametrize(
    ("before", "now", "expected"),
    [
        ("", ["", ""], ["/dev/sdc"]),
        ("old", ["old", "spare"], ["/dev/sdc"]),
        ("old", ["spare", "old"], ["/dev/sdb"]),
        (f"{BOOT}-sdb", [f"{BOOT}-sdb", f"{BOOT}-sdc"], ["/dev/sdc"]),
        (f"{BOOT}-sdb", [f"{NEXT_BOOT}-sdb", f"{NEXT_BOOT}-sdc"], []),
    ],
)
def test_the_old_disk_is_no_spare_when_it_is_wiped_and_renamed(before, now, expected):
    model, host = with_spares()
    begin(model, zap=True, layout={"data": before})
    host.disks = [
        replace(empty_disk(each.path), identity=identity)
        for each, identity in zip(host.disks, now, strict=True)
    ]
    assert created(model)[:1] == [f"osd.0 on n1:{path}" for path in expected]


def test_an_osd_that_is_removed_for_good_counts_until_it_is_gone():
    model, _ = with_spares()
    model.safe = False
    begin(model, replace=False)
    assert created(model) == []
    model.safe = True
    assert created(model) == ["an OSD on n1:/dev/sdc"]


def test_an_osd_of_cephadm_belongs_to_the_service_that_its_volume_names():
    snapshot = with_spares()[0].snapshot()
    for name, service in (("a", "osd.a"), ("gone", "osd")):
        used = disk("/dev/sdb", lvs=[{"osd_fsid": "u", "osdspec_affinity": name}])
        assert service_on(snapshot, used, "u") == service
