"""A plan refuses what would not end as wanted, and names what it does beyond the request."""

from __future__ import annotations

from dataclasses import replace

import pytest

from calamari_api.resources.movement_plan import NewDisks
from cthulhu.errors import Invalid
from cthulhu.movement.messages import Changes

from .any_cluster import IN_THE_MANUAL, ODD
from .asking import REPLICATED, case_of, editing, plan, survey
from .judge import OSD_SIZE
from .osd_map_file import EXISTS, Osd

pytestmark = pytest.mark.thorough
FOUR_HOSTS = [[2] * 4]


def with_data_of(case, reading):
    """The maps have changed, and the data has not moved yet."""
    with editing(reading, "pgs") as pgs:
        for pg in pgs["pg_stats"]:
            pg.update(acting=case.now.up[pg["pgid"]], state="active+clean+remapped")
    return reading


@pytest.mark.parametrize("algorithm", ["straw", "list", "tree"])
def test_a_drain_to_too_few_hosts_is_refused_with_any_bucket_type(tmp_path, algorithm):
    reading = case_of(tmp_path, FOUR_HOSTS, algorithm=algorithm).reading()
    found = plan(reading, drain=["host02", "host03"], mark_out=True)
    assert ("would lose a replica" in found.refusal, found.risks) == (True, [])


def test_straws_that_the_dump_does_not_explain_make_a_change_unknown(tmp_path):
    reading = case_of(tmp_path, [[1, 2, 2, 5, 9]], algorithm="straw").reading()
    with editing(reading, "crush") as crush:
        crush["tunables"]["straw_calc_version"] = 0
    assert "straw_calc_version" in plan(reading, drain=["host00"]).refusal
    assert survey(reading).capacity.safe_bytes is None


def test_a_weight_below_a_uniform_bucket_is_refused(tmp_path):
    with pytest.raises(Invalid, match="host00 is uniform"):
        plan(case_of(tmp_path, FOUR_HOSTS, algorithm="uniform").reading(), drain=["osd.0"])


def test_a_drain_that_tiny_reweights_have_begun_is_compared_with_the_acting_sets(tmp_path):
    wide, tiny = replace(REPLICATED, size=4), dict.fromkeys((6, 7), Osd(reweight=6))
    before = case_of(tmp_path, FOUR_HOSTS, wide)
    reading = with_data_of(before, case_of(tmp_path, FOUR_HOSTS, wide, states=tiny).reading())
    assert "64 PGs of pool1 would lose a replica" in plan(reading, drain=["host03"]).refusal


def test_a_drain_that_weights_of_0_have_begun_is_refused_for_its_replicas(tmp_path):
    case = case_of(tmp_path, FOUR_HOSTS)
    reading, zeroed = case.reading(), case.now.changed(Changes(dict.fromkeys(range(4, 8), 0)))
    with editing(reading, "crush") as crush:
        crush.update(case.dump_of(zeroed.osd_map.crush))
    with editing(reading, "pgs") as pgs:
        for pg in pgs["pg_stats"]:
            pg["up"] = zeroed.up[pg["pgid"]]
    found = plan(reading, drain=["host02", "host03"])
    assert ("would lose a replica" in found.refusal, found.risks) == (True, [])


def test_a_drain_is_refused_if_crush_keeps_osds_that_are_out(tmp_path):
    reading = case_of(tmp_path, [[3] * 4], ODD["shards per host"]).reading()
    assert "PGs would stay on osd.0" in plan(reading, drain=["host00"], mark_out=True).refusal


def test_marking_an_osd_in_for_its_drain_is_a_risk(tmp_path):
    before = case_of(tmp_path, [[3] * 5])
    reading = with_data_of(before, case_of(tmp_path, [[3] * 5], states={7: Osd(0)}).reading())
    assert [risk.accept for risk in plan(reading, drain=["osd.7"]).risks] == [
        ["redundancy_lost:osd.7"]
    ]


def test_a_host_is_added_without_its_dead_osd(tmp_path):
    states = {0: Osd(0, EXISTS), 1: Osd(0)}
    reading = case_of(tmp_path, [[2] * 5], states=states).reading()
    found = plan(reading, add=["host00"])
    assert (found.refusal, found.warnings) == (
        None,
        ["These are down and out, and are not added: osd.0"],
    )
    with pytest.raises(Invalid, match=r"osd\.0 is down: start it, or leave it out"):
        plan(reading, add=["osd.0", "osd.1"])


def test_pins_that_the_monitors_would_drop_are_a_risk(tmp_path):
    reading = case_of(tmp_path, [[3] * 3] * 2, ODD["two takes that choose hosts"]).reading()
    found = plan(reading, new_disks=[NewDisks("new", 3, OSD_SIZE, parent="dc0")])
    assert found.pgs_unpinned == found.pgs > 0
    assert [risk.accept for risk in found.risks] == [["unpaced:pool1"]]


def test_all_is_pinned_under_two_takes_whichever_site_has_the_primary(tmp_path):
    rule, states = (
        IN_THE_MANUAL["stretch with two takes"],
        dict.fromkeys(range(6), Osd(primary_affinity=0)),
    )
    reading = case_of(tmp_path, [[2] * 3] * 2, rule, states=states).reading()
    disks = [NewDisks(f"new{site}", 2, OSD_SIZE, parent=f"dc{site}") for site in (0, 1)]
    found = plan(reading, new_disks=disks)
    assert (found.pgs > 30, found.pgs_unpinned) == (True, 0)


def test_all_is_pinned_under_a_hybrid_rule_on_shared_hosts(tmp_path):
    found = plan(case_of(tmp_path, [[4] * 5], IN_THE_MANUAL["hybrid"]).reading(), drain=["osd.1"])
    assert (found.pgs > 0, found.pgs_unpinned) == (True, 0)


def test_a_drain_in_stretch_mode_names_the_unequal_sites(tmp_path):
    reading = case_of(tmp_path, [[3] * 3] * 2, IN_THE_MANUAL["stretch"]).reading()
    with editing(reading, "osd_map") as osd_map:
        osd_map["stretch_mode"].update(stretch_mode_enabled=True, stretch_mode_bucket=3)
    assert "different weights" in plan(reading, drain=["osd.0"]).warnings[0]


def test_balancing_names_the_osds_that_stay_above_nearfull(tmp_path):
    reading = case_of(tmp_path, [[1] * 3]).reading()
    with editing(reading, "osd_map") as osd_map:
        osd_map["nearfull_ratio"], osd_map["backfillfull_ratio"], osd_map["full_ratio"] = (
            0.4,
            0.9,
            0.95,
        )
    assert "still above nearfull_ratio: osd.0 (50%)" in plan(reading, "balance").warnings[0]


def test_no_pg_of_a_stretch_pool_is_moved_out_of_a_site_that_it_needs(tmp_path):
    """Its rule chooses hosts, so only chance has put most of its PGs into both sites."""
    reading = case_of(tmp_path, [[2] * 4, [2] * 4]).reading()
    assert plan(reading, drain=["host00"]).refusal is None
    assert plan(reading, "balance").bytes_to_move
    with editing(reading, "osd_map") as osd_map:
        osd_map["pools"][0].update(peering_crush_bucket_count=2, peering_crush_bucket_barrier=3)
    assert "would be in too few sites" in plan(reading, drain=["host00"]).refusal
    assert not plan(reading, "balance").bytes_to_move


@pytest.mark.parametrize("name", [name for name in IN_THE_MANUAL if "stretch" in name])
def test_a_stretch_pool_with_a_rule_for_its_sites_is_drained_and_balanced(tmp_path, name):
    reading = case_of(tmp_path, [[2] * 4, [2] * 4], IN_THE_MANUAL[name]).reading()
    with editing(reading, "osd_map") as osd_map:
        osd_map["pools"][0].update(peering_crush_bucket_count=2, peering_crush_bucket_barrier=3)
    assert plan(reading, drain=["host00"]).refusal is None
    assert plan(reading, "balance").bytes_to_move
