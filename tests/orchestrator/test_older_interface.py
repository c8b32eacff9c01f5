"""Callers of Ceph 13's interface are served by today's."""

from __future__ import annotations

import pytest

from cthulhu.orchestrator.interface import OrchestratorValidationError
from cthulhu.orchestrator.interface.older import (
    InventoryFilter,
    OlderOrchestrator,
    OsdCreationSpec,
    StatelessServiceSpec,
)

from .small import SmallOrchestrator


@pytest.fixture
def now() -> SmallOrchestrator:
    return SmallOrchestrator()


@pytest.fixture
def then(now: SmallOrchestrator) -> OlderOrchestrator:
    return OlderOrchestrator(now)


def test_a_node_has_devices(then: OlderOrchestrator) -> None:
    read = then.get_inventory(InventoryFilter(nodes=["n1"]))
    assert read.is_read
    assert read.should_wait
    assert then.wait([read])
    assert read.result is not None
    (node,) = read.result
    (device,) = node.devices
    assert (node.name, device.id, device.type, device.available) == ("n1", "/dev/sdb", "hdd", True)


def test_a_write_is_complete_when_it_is_effective(
    now: SmallOrchestrator, then: OlderOrchestrator
) -> None:
    write = then.add_stateless_service("mds", StatelessServiceSpec("cephfs", max_size=2))
    assert not then.wait([write])
    assert write.is_persistent
    assert not write.should_wait
    assert not write.is_effective
    now.progress = 1
    assert then.wait([write])
    assert now.wishes[0].to_json()["placement"] == {"count": 2}


def test_osds_are_replaced_with_their_ids(now: SmallOrchestrator, then: OlderOrchestrator) -> None:
    spec = OsdCreationSpec(
        "n1", ["/dev/sdc", "/dev/sdb"], osd_id_claims={"/dev/sdb": 3, "/dev/sdc": 5}
    )
    then.wait([then.replace_osds(spec)])
    (group,) = now.wishes
    group.validate()
    assert group.osd_id_claims == {"n1": ["3", "5"]}
    assert group.placement.pretty_str() == "n1"
    with pytest.raises(OrchestratorValidationError):
        then.replace_osds(OsdCreationSpec("n1", ["/dev/sdb"]))


def test_only_osds_of_the_node_are_removed(now: SmallOrchestrator, then: OlderOrchestrator) -> None:
    right, wrong = then.remove_osds("n1", ["3"]), then.remove_osds("n1", ["4"])
    for _ in range(2):
        then.wait([right, wrong])
    assert right.is_persistent
    assert wrong.is_errored
    assert now.wishes == ["3"]


def test_availability_is_told_in_two_words(then: OlderOrchestrator) -> None:
    assert then.available() == (True, "")


def test_daemons_are_locations(then: OlderOrchestrator) -> None:
    read = then.describe_service("osd", None, "n1")
    then.wait([read])
    assert read.result is not None
    assert [(where.nodename, where.daemon_name) for where in read.result.locations] == [("n1", "3")]
