"""A movement that spares the clients finds each OSD's share for backfills. The model's cluster stands
in for one whose backfills take minutes; test_spared_clients.py has real OSDs."""

from __future__ import annotations

from itertools import pairwise
from random import Random

import pytest

from cthulhu.movement.latency_controller import LEAST_PERCENT, UNLIMITED, ShareController

from .passes import Drain

pytestmark = pytest.mark.thorough


class SparingDrain(Drain):
    """Ceph gets every limit that a pass asks for."""

    def __init__(self, directory):
        super().__init__(directory)
        self.limited, self.operations = [], 1000

    def spared(self, passes=1):
        for _ in range(passes):
            spared = self.one_pass().paced.spared
            self.limited = [osd for osd, share in spared.percent.items() if share < UNLIMITED]
        return spared


@pytest.fixture
def drain(tmp_path):
    return SparingDrain(tmp_path)


def test_the_first_backfills_begin_at_the_least_share_on_their_own_osds_only(drain):
    spared = drain.spared()
    up, acting = drain.cluster.up(), drain.cluster.acting
    of_moving = {osd for pg in up if up[pg] != acting[pg] for osd in (*up[pg], *acting[pg])}
    assert {*drain.targets()} <= spared.percent.keys() <= of_moving
    assert {*spared.percent.values()} == {LEAST_PERCENT}
    assert spared.percent.keys() <= {*spared.involved}


def test_a_share_rises_until_it_is_lifted_but_not_on_an_osd_whose_clients_feel_it(drain):
    drain.spared()
    slow, other, *_ = drain.targets()
    drain.slow = {slow}
    assert drain.spared(6).percent[other] > LEAST_PERCENT
    spared = drain.spared(12)
    assert (spared.percent[slow], spared.percent.get(other, UNLIMITED)) == (
        LEAST_PERCENT,
        UNLIMITED,
    )
    assert LEAST_PERCENT in spared.of_targets.values()


def test_a_usual_latency_from_a_bad_moment_does_not_let_the_share_rise_for_ever(drain):
    drain.usual_ms = 200
    drain.spared()
    osd = min(drain.targets())
    drain.usual_ms = 10
    drain.spared(10)
    drain.usual_ms = 100
    assert drain.spared(10).percent[osd] == LEAST_PERCENT


def test_without_clients_there_is_no_limit_and_a_short_lull_does_not_lift_one(drain):
    drain.operations = 0
    assert drain.spared().percent == {}
    drain.operations = 1000
    limited = drain.spared().percent
    drain.operations = 0
    assert drain.spared(2).percent == limited != {}
    assert drain.spared().percent == {}


def test_a_movement_that_does_not_spare_the_clients_asks_for_no_limit(drain):
    drain.limited = None
    assert drain.one_pass().paced.spared is None


def test_a_share_that_has_been_found_is_seldom_written_again():
    chance, controller, shares = Random(1), ShareController(), []
    for seconds in range(0, 24 * 3600, 10):
        controller.follow(controller.percent > chance.gauss(35, 5), True, seconds)
        shares.append(controller.percent)
    assert sum(before != after for before, after in pairwise(shares)) < 24 * 20
    assert LEAST_PERCENT + 4 < sum(shares) / len(shares) < 35
