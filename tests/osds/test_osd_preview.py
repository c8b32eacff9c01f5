"""What the commands of a plan move, and what the agent's sums mean for the cluster's limits."""

from __future__ import annotations

from typing import Any

import msgspec
import pytest

from calamari_api.resources.preview import Fullest
from cthulhu.cluster.osd_map import OsdMap
from cthulhu.errors import Invalid
from cthulhu.rados.osds.preview import Changes, Sums, build_preview, changes_of
from tests.fixtures.service.world import as_osd_map, osd_map

MIB = 1024 * 1024


@pytest.fixture
def cluster() -> OsdMap:
    raw = osd_map({"a": [0, 1], "b": [2]})
    buckets = [{"id": -2, "name": "a"}, {"id": -3, "name": "b"}]
    return as_osd_map(raw | {"crush": {"buckets": buckets}, "nearfull_ratio": 0.7})


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        (("osd out", {"ids": ["0", "2"]}), Changes(weights=[(0, 0.0), (2, 0.0)])),
        (("osd in", {"ids": ["1"]}), Changes(weights=[(1, 1.0)])),
        (("osd reweight", {"id": 1, "weight": 0.5}), Changes(weights=[(1, 0.5)])),
        (
            ("osd crush reweight", {"name": "osd.1", "weight": 2.0}),
            Changes(crush_weights=[(1, 2.0)]),
        ),
        (
            ("osd crush move", {"name": "a", "args": ["rack=r"]}),
            Changes(moves=[("a", "rack", "r")]),
        ),
        (
            ("osd crush set", {"id": 0, "weight": 1.5, "args": ["host=b"]}),
            Changes(moves=[("osd.0", "host", "b")], crush_weights=[(0, 1.5)]),
        ),
        (("osd purge", {"id": 2}), Changes(weights=[(2, 0.0)], removed=["osd.2"])),
        (("osd destroy", {"id": 2}), Changes()),
        (
            ("osd crush set-device-class", {"class": "ssd", "ids": ["0"]}),
            Changes(classes=[(0, "ssd")]),
        ),
        (("osd crush rm-device-class", {"ids": ["0"]}), Changes(classes=[(0, "")])),
    ],
)
def test_a_command_is_a_change_of_the_map(
    cluster: OsdMap, command: tuple[str, dict[str, Any]], expected: Changes
) -> None:
    assert changes_of(cluster, [command]) == expected


def test_reweighting_a_bucket_is_reweighting_the_osds_below_it(cluster: OsdMap) -> None:
    found = changes_of(cluster, [("osd crush reweight-subtree", {"name": "a", "weight": 3.0})])
    assert sorted(found.crush_weights) == [(0, 3.0), (1, 3.0)]


def test_unpredictable_commands_are_refused(cluster: OsdMap) -> None:
    with pytest.raises(Invalid, match="calamari crush edit"):
        changes_of(cluster, [("calamari crush edit", {"bucket_type": {"id": -2, "type": 3}})])


def test_osds_are_named_that_get_beyond_a_limit_by_the_change(cluster: OsdMap) -> None:
    """Not those that are there already, nor those that lose something."""
    fill = {0: (60, 75), 1: (80, 95), 2: (91, 90), 3: (75, 75), 4: (10, 20)}
    osds = [[osd, 100 * MIB, was * MIB, will * MIB] for osd, (was, will) in fill.items()]
    found = build_preview(cluster, Changes(), msgspec.convert({"pgs": 8, "osds": osds}, Sums))
    assert (found.nearfull_after, found.too_full_after) == ([0], [1])
    assert found.fullest_after == Fullest(1, 80.0, 95.0)


def test_the_pools_sums_are_added_up(cluster: OsdMap) -> None:
    pool = {"remapped": 3, "bytes": 5, "undersized": 2, "below_min_size": 1}
    found = build_preview(
        cluster, Changes(), msgspec.convert({"pools": [{"id": 1} | pool, {"id": 9} | pool]}, Sums)
    )
    assert (found.pgs_remapped, found.bytes_to_move) == (6, 10)
    assert (found.pgs_undersized, found.pgs_below_min_size) == (4, 2)
    assert found.fullest_after is None
