"""What a movement concludes from Ceph's report of the PGs, when its own plan is empty. The reports
are made up, because Ceph gives them only if the model has made a mistake."""

from __future__ import annotations

import json
import zlib

import pytest

from cthulhu.movement.messages import Changes, Release
from cthulhu.movement.model import arrival
from cthulhu.movement.model.jobs import layout_of
from tests.fixtures.optional import needs_programs
from tests.fixtures.seeds import seeded

from .generated import generate

pytestmark = needs_programs("crushtool", "osdmaptool")


@pytest.fixture(scope="module")
def reading(tmp_path_factory):
    """CRUSH has found only two OSDs for PG 0.0, so Ceph keeps its third replica on osd.1."""
    made = generate(tmp_path_factory.mktemp("arrival"), seeded("arrival"), rules=[0]).reading()
    pgs = json.loads(zlib.decompress(made.pgs))
    for pg in pgs["pg_stats"]:
        pg["up"] = pg["acting"] = [10, 20, 25]
    pgs["pg_stats"][0] |= {"state": "active+clean+remapped", "up": [10, 20], "acting": [10, 20, 1]}
    made.pgs = zlib.compress(json.dumps(pgs).encode())
    return made


def job(**goal) -> Release:
    return Release(balances=False, budget=None, late=Changes(), per_osd=1, most=0, plan="", **goal)


@pytest.mark.parametrize(
    ("goal", "expected"),
    [
        ({"drained": [1, 2]}, "are still on osd.1, because CRUSH finds no other place for them"),
        ({"drained": [25]}, "are still on osd.25, because the OSD map still puts them there"),
        ({"pools": [0]}, "(such as 0.0) stay on OSDs that the new rule has not chosen"),
    ],
)
def test_pgs_that_are_not_where_they_were_wanted_are_named(reading, goal, expected):
    assert arrival.shortfall(layout_of(reading), job(**goal)).endswith(expected)


def test_what_the_goal_does_not_concern_is_only_a_remark(reading):
    layout, goal = layout_of(reading), job(drained=[2], added=[3, 10])
    assert arrival.shortfall(layout, goal) == ""
    assert arrival.remarks(layout, goal) == [
        "1 PGs of pool0 (such as 0.0) stay remapped, because CRUSH finds too few OSDs for them",
        "CRUSH puts no PG on osd.3",
    ]
