"""What a request about CRUSH expects to see is plain data, and is seen in the map."""

from __future__ import annotations

from typing import Any

import msgspec
import pytest

from cthulhu.cluster.osd_map import OsdMap
from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import Conflict, Invalid
from cthulhu.requests.crush_expectations import (
    CrushBucketGone,
    CrushBucketIs,
    CrushRuleGone,
    CrushRuleIs,
    CrushTextIs,
    CrushTunablesAre,
    CrushWeightsAre,
    DeviceClassIs,
)
from cthulhu.requests.expectations import Expectation
from cthulhu.resources.crush_tunables import CrushTunablesRequestFactory
from cthulhu.resources.device_class import DeviceClassRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.fixtures.service.crush_world import ONE, a_map
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import as_osd_map

TEXT_DIGEST = "b10a8db164e0754105b7a99be72e3fe5"
"""MD5 of `Hello World`."""
FAST = [[9, 5, 0], [12, 1, 0], [1, -11, 0], [3, 0, 0], [4, 0, 0]]

HOLDS: list[Any] = [
    CrushBucketIs("a"),
    CrushBucketIs("a", "host", [(1, -1), (0, ONE)], [-2]),
    CrushBucketIs("a", items=[(0, ONE - 2), (1, ONE + 2)]),
    CrushBucketIs("lonely", parents=[]),
    CrushBucketGone(-99),
    CrushWeightsAre(-1, ONE),
    CrushRuleIs(name="fast", steps=FAST, min_size=3, max_size=6),
    CrushRuleIs(id=4, name="fast"),
    CrushRuleGone("nosuch"),
    CrushTunablesAre({"choose_total_tries": 50, "profile": "jewel"}),
    CrushTextIs(TEXT_DIGEST),
    DeviceClassIs("hdd", [0, 1, 3]),
    DeviceClassIs("nvme", []),
]
DOES_NOT_HOLD: list[Any] = [
    CrushBucketIs("nosuch"),
    CrushBucketIs("default~ssd"),
    CrushBucketIs("osd.1"),
    CrushBucketIs("a", "rack"),
    CrushBucketIs("a", items=[(0, -1)]),
    CrushBucketIs("a", items=[(0, ONE), (1, ONE + 9)]),
    CrushBucketIs("a", parents=[]),
    CrushBucketGone(-4),
    CrushWeightsAre(-2, 2 * ONE),
    CrushWeightsAre(-99, ONE),
    CrushRuleIs(name="fast", steps=FAST[:-1]),
    CrushRuleIs(name="fast", max_size=7),
    CrushRuleIs(id=4, name="slow"),
    CrushRuleIs(id=5),
    CrushRuleGone("fast"),
    CrushTunablesAre({"choose_total_tries": 51}),
    CrushTextIs("0"),
    DeviceClassIs("hdd", [0, 1]),
    DeviceClassIs("nvme", [0]),
]


@pytest.fixture(scope="module")
def osd_map() -> OsdMap:
    return as_osd_map(a_map(crush_map_text="Hello World"))


@pytest.mark.parametrize("expectation", HOLDS, ids=repr)
def test_what_is_so_holds(osd_map: OsdMap, expectation: Expectation) -> None:
    assert expectation.holds(osd_map)


@pytest.mark.parametrize("expectation", DOES_NOT_HOLD, ids=repr)
def test_what_is_not_so_does_not(osd_map: OsdMap, expectation: Expectation) -> None:
    assert not expectation.holds(osd_map)


def test_the_journal_gives_back_what_it_was_given() -> None:
    every = HOLDS + DOES_NOT_HOLD
    stored = msgspec.json.decode(msgspec.json.encode(msgspec.to_builtins(every)))
    assert msgspec.convert(stored, list[Expectation]) == every


def maps() -> Maps:
    found = Maps()
    found.receive(SyncType.OSD_MAP, a_map())
    return found


def test_tunables_become_a_profile_or_single_values() -> None:
    factory = Checked("crush_tunables", CrushTunablesRequestFactory(maps().view))
    for nothing in ({}, {"choose_total_tries": 50}, {"profile": "jewel"}, {"profile": "optimal"}):
        assert factory.update(None, nothing) is None
    plan = factory.update(None, {"choose_total_tries": 60, "chooseleaf_vary_r": 1})
    assert plan is not None
    edit = {"tunables": {"choose_total_tries": 60}}
    assert plan.commands == [("calamari crush edit", edit)]
    plan = factory.update(None, {"profile": "hammer"})
    assert plan is not None
    assert plan.commands == [("osd crush tunables", {"profile": "hammer"})]
    assert plan.expect == [CrushTunablesAre({"profile": "hammer"})]
    with pytest.raises(Invalid):
        factory.update(None, {"profile": "hammer", "choose_total_tries": 60})


def test_a_device_class_in_use_is_not_taken_from_its_osds() -> None:
    factory = Checked("device_class", DeviceClassRequestFactory(maps().view))
    with pytest.raises(Conflict, match="3 OSDs"):
        factory.delete("hdd")
    with pytest.raises(Conflict, match="used by: fast"):
        factory.delete("ssd")
    plan = factory.delete("nvme")
    assert plan is not None
    assert plan.commands == [("osd crush class rm", {"class": "nvme"})]
    assert factory.update("hdd", {"name": "hdd"}) is None
