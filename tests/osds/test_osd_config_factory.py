"""The OSD flags of a cluster: shown as booleans, set and unset where they differ."""

from __future__ import annotations

from typing import Any

import msgspec
import pytest

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.errors import CalamariError
from cthulhu.requests.expectations import all_hold
from cthulhu.resources.osd_config import FLAGS, RESOURCE, OsdConfigRequestFactory
from tests.fixtures.service.checked_factory import Checked
from tests.fixtures.service.maps_only import Maps
from tests.fixtures.service.world import as_osd_map, osd_map


def with_flags(flags: str) -> dict[str, Any]:
    return osd_map({"a": [0]}) | {"flags": flags}


@pytest.fixture
def cluster() -> Maps:
    return Maps()


@pytest.fixture
def factory(cluster: Maps) -> Checked:
    cluster.receive(
        SyncType.OSD_MAP, with_flags("noout,sortbitwise,recovery_deletes,pauserd,pausewr")
    )
    return Checked("osd_config", OsdConfigRequestFactory(cluster.view))


def test_every_flag_is_shown(cluster: Maps, factory: Checked) -> None:
    row = msgspec.to_builtins(RESOURCE.rows(cluster.view))
    assert list(row) == list(FLAGS)
    assert {name for name, value in row.items() if value} == {"pause", "noout"}


def test_half_a_pause_is_none(cluster: Maps) -> None:
    cluster.receive(SyncType.OSD_MAP, with_flags("pauserd"))
    assert RESOURCE.rows(cluster.view).pause is False


def test_only_flags_that_differ_are_changed(factory: Checked) -> None:
    plan = factory.update(None, {"pause": False, "noout": True, "nodeep-scrub": True})
    assert plan is not None
    assert plan.commands == [
        ("osd unset", {"key": "pause"}),
        ("osd set", {"key": "nodeep-scrub"}),
    ]
    assert plan.headline == "Modifying OSD config ceph (pause=False, nodeep-scrub=True)"
    assert plan.kind == "osd_map"
    assert all_hold(plan.expect, as_osd_map(with_flags("noout,nodeep-scrub")))
    assert not all_hold(plan.expect, as_osd_map(with_flags("noout,nodeep-scrub,pauserd")))
    assert not all_hold(plan.expect, as_osd_map(with_flags("noout")))


@pytest.mark.parametrize("attributes", [{}, {"pause": True}, {"noout": True, "noup": False}])
def test_what_is_so_already_needs_no_request(factory: Checked, attributes: dict[str, Any]) -> None:
    assert factory.update(None, attributes) is None


@pytest.mark.parametrize("attributes", [{"full": True}, {"noout": 2}, {"noout": "maybe"}])
def test_a_body_that_is_not_a_set_of_flags_names_the_field(
    factory: Checked, attributes: dict[str, Any]
) -> None:
    with pytest.raises(CalamariError) as caught:
        factory.update(None, attributes)
    assert caught.value.code == "invalid"  # the web process answers 403, as the original did
    assert caught.value.field == next(iter(attributes))
