"""The constructors take the arguments of both generations of Ceph's interface."""

from __future__ import annotations

import pytest

from cthulhu.orchestrator.specs import (
    DeviceSelection,
    DriveGroupSpec,
    HostSpec,
    MDSSpec,
    NFSServiceSpec,
    PlacementSpec,
    RGWSpec,
    ServiceSpec,
    SpecInvalid,
)

HERE = PlacementSpec(count=1)


def test_a_type_with_options_is_made_by_its_own_class() -> None:
    assert type(ServiceSpec("rgw", "a")) is type(RGWSpec("rgw", "a")) is RGWSpec
    assert type(ServiceSpec("mon")) is ServiceSpec


def test_a_placement_by_position() -> None:
    now = PlacementSpec("rgw", None, None, 2)
    assert (now.label, now.count_per_host) == ("rgw", 2)
    then = PlacementSpec("rgw", None, 3, "data*")
    assert (then.count, then.host_pattern) == (3, "data*")


def test_a_service_by_position() -> None:
    now = ServiceSpec("mon", None, HERE, None, {"a b": "c"}, True)
    assert (now.config, now.unmanaged) == ({"a_b": "c"}, True)
    assert ServiceSpec("mon", None, HERE, None, True).unmanaged
    assert MDSSpec("mds", "cephfs", HERE).placement == HERE


def test_a_gateway_by_position() -> None:
    now = RGWSpec("rgw", "a", HERE, "r", "z", 8080, ["cert"], "beast", False, True)
    assert (now.rgw_frontend_port, now.rgw_frontend_type, now.ssl) == (8080, "beast", True)
    then = RGWSpec("rgw", None, HERE, "r", "z", "sub", 8080, ["cert"], ["key"], True, True)
    assert (then.service_id, then.rgw_frontend_port) == ("r.z.sub", 8080)
    assert then.rgw_frontend_ssl_certificate == ["cert", "key"]
    assert then.ssl
    assert then.unmanaged


def test_nfs_by_position() -> None:
    assert NFSServiceSpec("nfs", "a", HERE, True).unmanaged
    then = NFSServiceSpec("nfs", "a", "pool", "space", HERE, True)
    assert (then.pool, then.namespace, then.placement, then.unmanaged) == (
        "pool",
        "space",
        HERE,
        True,
    )


def test_a_drive_group_by_position() -> None:
    disks = DeviceSelection(rotational=True)
    assert DriveGroupSpec(HERE, "a", disks).data_devices == disks
    assert DriveGroupSpec("data*", disks).placement == PlacementSpec(host_pattern="data*")
    assert DriveGroupSpec(host_pattern="n1", data_devices=disks).placement.host_pattern == "n1"
    by_service = ServiceSpec("osd", "a", HERE)
    assert (type(by_service), by_service.service_id, by_service.placement) == (
        DriveGroupSpec,
        "a",
        HERE,
    )


def test_a_host_by_position() -> None:
    host = HostSpec("n1", "10.0.0.1", ["mon"], "offline")
    assert (host.addr, host.labels, host.status) == ("10.0.0.1", ["mon"], "offline")


def test_texts_of_a_command_line_become_numbers_and_switches() -> None:
    group = DriveGroupSpec(osds_per_device="2", encrypted="true")
    assert (group.osds_per_device, group.encrypted) == (2, True)


def test_a_count_of_the_service_is_that_of_its_placement() -> None:
    assert ServiceSpec("mon", count=3).placement == PlacementSpec(count=3)
    with pytest.raises(SpecInvalid, match="Keep one"):
        ServiceSpec("mon", placement=PlacementSpec(count=2), count=3)


def test_what_fits_no_order_is_refused() -> None:
    with pytest.raises(SpecInvalid, match="count"):
        PlacementSpec(None, None, "many")
    with pytest.raises(TypeError):
        HostSpec("n1", hostname="n2")
