"""The automatic pace, pass by pass. The model's cluster stands in for one whose backfills take
minutes; test_real_osds.py and bench/paced_drain.py have real OSDs."""

from __future__ import annotations

import pytest

from .passes import USUAL_MS, Drain

pytestmark = pytest.mark.thorough


@pytest.fixture
def drain(tmp_path):
    return Drain(tmp_path)


def limits(found):
    return {each.osd: each.limit for each in found.paced.shown.osds}


@pytest.mark.parametrize("allowed", [1, 2])
def test_without_clients_each_osd_gets_what_ceph_allows_and_the_longest_begins(drain, allowed):
    drain.max_backfills = allowed
    shown = drain.one_pass().paced.shown
    assert max(drain.targets().values()) == allowed
    assert (shown.limited_by, shown.osds_slowed, shown.bytes_per_second) == ("ceph", 0, None)
    assert shown.osds[0].backfills >= allowed
    assert drain.one_pass().entries == {}


def test_an_unknown_load_is_not_taken_for_no_clients(drain):
    found = drain.one_pass(has_load=False)
    assert {*limits(found).values()} == {1}
    assert found.paced.shown.limited_by == "unknown_latency"
    assert found.paced.shown.osds[0].has_clients is None


def test_with_clients_the_limits_rise_and_only_that_of_a_slow_osd_falls_again(drain):
    drain.operations, drain.max_backfills = 1000, 3
    assert {*limits(drain.one_pass()).values()} == {1}
    for _ in range(6):
        before = limits(drain.one_pass())
    slow, other, *_ = (osd for osd, limit in before.items() if limit >= 3)
    drain.slow = {slow}
    for _ in range(2):
        found = drain.one_pass()
    assert limits(found)[slow] == 1
    assert limits(found)[other] >= before[other]
    (shown,) = (each for each in found.paced.shown.osds if each.osd == slow)
    assert (shown.latency_ms, shown.usual_latency_ms) == (5 * USUAL_MS, USUAL_MS)


@pytest.mark.parametrize("writes", [0, 1000])
def test_a_latency_of_zero_is_fast_only_on_an_osd_that_writes(drain, writes):
    drain.operations, drain.writes, drain.usual_ms = 1000, writes, 0.0
    for _ in range(4):
        found = drain.one_pass()
    assert max(limits(found).values()) == (2 if writes else 1)


def test_the_next_pgs_are_released_shortly_before_the_running_ones_end(drain):
    drain.one_pass()
    for drain.misplaced in range(950, 200, -100):
        found = drain.one_pass()
        assert found.entries == {}
    assert found.paced.next_place_in == pytest.approx(25 - 8, abs=4)
    drain.misplaced = 50
    assert drain.one_pass(20).entries


def test_a_pg_that_peers_keeps_its_places_and_stops_everything_if_that_lasts(drain):
    drain.peering = set(drain.one_pass().entries)
    found = drain.one_pass()
    assert (found.hindrance, found.entries, found.has_arrived) == ("", {}, False)
    assert "to be active" in drain.one_pass(25).hindrance


@pytest.mark.parametrize("seed", range(4))
def test_the_pgs_end_where_crush_puts_them_once_the_osds_are_out(tmp_path, seed):
    drain = Drain(tmp_path, seed, rules=(0, 1 + seed))
    drain.max_backfills, cluster = 8, drain.cluster
    while not drain.one_pass(3600).has_arrived:
        assert drain.clock < 100 * 3600
        cluster.acting = cluster.up()
        assert all(cluster.is_legal(pgid, osds) for pgid, osds in cluster.acting.items())
    cluster.change(drain.late)
    assert [pgid for pgid in cluster.moving() if not cluster.rule_of(pgid).k] == []
