"""The analysis says "heals" only if the cluster would, and says so when it cannot know."""

from __future__ import annotations

from collections import Counter

import pytest

from cthulhu.errors import StateUnknown

from .any_cluster import IN_THE_MANUAL
from .asking import case_of, editing, loss_of, plan, survey
from .judge import OPTIONS, monitors
from .osd_map_file import EXISTS, Osd

pytestmark = pytest.mark.thorough
SIX_HOSTS = [[3] * 6]


@pytest.fixture(scope="module")
def healthy(tmp_path_factory):
    return case_of(tmp_path_factory.mktemp("healthy"), SIX_HOSTS)


@pytest.fixture(scope="module")
def stretched(tmp_path_factory):
    rule = IN_THE_MANUAL["stretch with two takes"]
    return case_of(tmp_path_factory.mktemp("stretched"), [[2] * 4, [2] * 4], rule)


def test_a_cluster_with_spare_hosts_heals(healthy):
    capacity = survey(healthy.reading()).capacity
    assert (capacity.host_verdict.state, capacity.survives_host, capacity.heals_host) == (
        "ok",
        True,
        True,
    )


@pytest.mark.parametrize("ask", [survey, lambda reading: plan(reading, drain=["host00"])])
def test_without_the_reports_of_pgs_or_osds_there_is_no_answer(healthy, ask):
    new_manager, unreported, unsized = (healthy.reading() for _ in range(3))
    new_manager.pg_ready = False
    with editing(unreported, "pgs") as pgs:
        pgs["pg_stats"][3].update(state="unknown", up=[], acting=[])
    with editing(unsized, "usage") as usage:
        usage["nodes"][2]["kb"] = 0
    reasons = "has just started", "no report of 1 PGs, such as 1.3", "size of osd.2"
    for reading, reason in zip((new_manager, unreported, unsized), reasons, strict=True):
        with pytest.raises(StateUnknown, match=reason):
            ask(reading)


@pytest.mark.parametrize("missing", ["monitors", "monitor_options"])
def test_without_the_monitors_or_their_options_healing_is_unknown(healthy, missing):
    reading = healthy.reading()
    setattr(reading, missing, None)
    capacity = survey(reading).capacity
    assert (capacity.host_verdict.state, capacity.heals_host) == ("unknown", None)


def test_the_data_of_an_osd_that_is_down_counts_once(healthy, tmp_path):
    reading = case_of(tmp_path, SIX_HOSTS, states={6: Osd(state=EXISTS)}).reading()
    before, now = survey(healthy.reading()).capacity, survey(reading).capacity
    assert (now.usable_bytes, now.safe_bytes) == (before.usable_bytes, before.safe_bytes)
    fills = [plan(each, "take_over").osds[6] for each in (healthy.reading(), reading)]
    assert fills[0] == fills[1]


def test_while_pgs_lack_an_osd_the_space_is_left_to_cephs_estimate(healthy, tmp_path):
    lost = {2: Osd(reweight=0, state=EXISTS)}
    assert survey(healthy.reading()).shares
    assert survey(case_of(tmp_path, [[1] * 3], states=lost).reading()).shares == {}


def test_omap_is_stored_data_and_an_empty_cluster_has_no_usable_figure(healthy):
    omap, empty = healthy.reading(), healthy.reading()
    with editing(omap, "pgs") as pgs:
        for pg in pgs["pg_stats"]:
            pg["stat_sum"] = {"num_bytes": 0, "num_omap_bytes": pg["stat_sum"]["num_bytes"]}
    assert survey(omap).capacity == survey(healthy.reading()).capacity
    with editing(empty, "pgs") as pgs:
        for pg in pgs["pg_stats"]:
            pg["stat_sum"] = {"num_bytes": 0}
    assert survey(empty).capacity.usable_bytes is None
    assert plan(empty, drain=["host00"]).usable_bytes_after is None


@pytest.mark.parametrize(
    "hosts",
    [
        {"a": "host01.example.com", "b": "host01", "c": "host02"},
        {"a": "control", "b": "control", "c": "host02"},
    ],
)
def test_a_host_with_two_of_three_monitors_takes_the_quorum(healthy, hosts):
    reading = healthy.reading()
    reading.monitor_hosts = hosts
    capacity = survey(reading).capacity
    assert (capacity.host_verdict.state, capacity.survives_host) == ("error", False)
    assert capacity.host_verdict.reason.startswith(f"If {hosts['b']} is lost: The monitors lose")
    assert loss_of(reading, "host02").loses_quorum is False


def test_a_site_is_unknown_while_monitors_may_be_in_it(stretched):
    reading = stretched.reading()
    assert (loss_of(reading, "dc0").verdict.state, loss_of(reading, "dc0").loses_quorum) == (
        "unknown",
        None,
    )
    reading.monitor_hosts = {"a": "host00", "b": "host01", "c": "host10"}
    assert [loss_of(reading, site).loses_quorum for site in ("dc0", "dc1")] == [True, False]


def test_a_stretch_pool_blocks_without_a_site_unless_stretch_mode_gives_that_up(stretched):
    reading = stretched.reading()
    sites = {"a": "{datacenter=dc0}", "b": "{datacenter=dc1}", "c": "{datacenter=dc2}"}
    reading.monitors, reading.monitor_hosts = monitors(*sites, **sites), {"c": "host12"}
    with editing(reading, "osd_map") as osd_map:
        osd_map["pools"][0].update(peering_crush_bucket_count=2, peering_crush_bucket_barrier=3)
    assert loss_of(reading, "dc0").pgs_unavailable == 64
    assert loss_of(reading, "host00").pgs_unavailable == 0
    with editing(reading, "osd_map") as osd_map:
        osd_map["stretch_mode"]["stretch_mode_enabled"] = True
    row = loss_of(reading, "dc0")
    assert (row.pgs_unavailable, row.pgs_degraded, row.verdict.state) == (0, 64, "warning")


@pytest.mark.parametrize(
    ("options", "flags", "reason"),
    [
        ({"mon_osd_min_in_ratio": "0.9"}, {}, "mon_osd_min_in_ratio (0.9)"),
        ({"mon_osd_down_out_subtree_limit": "host"}, {}, "all of host00 is down"),
        ({"mon_osd_down_out_interval": "0"}, {}, "mon_osd_down_out_interval is 0"),
        ({}, {"flags": "noout"}, "noout"),
        ({}, {"crush_node_flags": {"host00": ["noout"]}}, "noout"),
        ({}, {"device_class_flags": {"ssd": ["noout"]}}, "noout"),
    ],
)
def test_it_does_not_heal_by_itself_if_the_osds_stay_in(healthy, options, flags, reason):
    reading = healthy.reading()
    reading.monitor_options = OPTIONS | options
    with editing(reading, "osd_map") as osd_map:
        osd_map.update(flags)
    row = loss_of(reading, "host00")
    assert (row.verdict.state, row.is_marked_out, row.pgs_cannot_heal) == ("warning", False, 0)
    assert reason in row.verdict.reason


def test_the_default_ratio_keeps_the_last_osds_of_a_big_host_in(tmp_path):
    rows = survey(case_of(tmp_path, [[12, 8, 8, 8]]).reading()).domains
    assert [row.is_marked_out for row in rows] == [False, True, True, True]


def test_a_pool_that_cannot_be_calculated_has_no_figures_of_its_recovery(healthy):
    reading = healthy.reading()
    with editing(reading, "crush") as crush:
        crush["rules"][0]["steps"].insert(1, {"op": "choose_anew", "num": 0, "type": "host"})
    found = survey(reading)
    assert (found.capacity.host_verdict.state, found.capacity.safe_bytes) == ("unknown", None)
    assert {(row.pgs_cannot_heal, row.is_too_full) for row in found.domains} == {(None, None)}
    assert "has the step choose_anew" in plan(reading, drain=["host00"]).refusal


def _usable_with_padding(case, share: float, factor: float) -> int:
    """Return the usable bytes if the OSDs hold this share of the case's data, padded like that."""
    reading = case.reading()
    with editing(reading, "pgs") as pgs:
        allocated = Counter()
        for pg in pgs["pg_stats"]:
            size = pg["stat_sum"]["num_bytes"] * share
            pg["stat_sum"].update(num_bytes=round(size / factor), num_omap_bytes=0)
            allocated[int(pg["pgid"].partition(".")[0])] += round(size * len(pg["up"]))
        pgs["pool_stats"] = [
            {"poolid": pool, "store_stats": {"allocated": size}} for pool, size in allocated.items()
        ]
    return survey(reading).capacity.usable_bytes


@pytest.mark.parametrize(("share", "remaining"), [(0.0001, 1), (1, 0.25)])
def test_padding_shrinks_the_usable_space_only_if_much_data_has_it(healthy, share, remaining):
    padded, plain = (_usable_with_padding(healthy, share, factor) for factor in (4, 1))
    assert padded / plain == pytest.approx(remaining, rel=0.02)
