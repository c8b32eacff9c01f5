"""The advice names the pools, OSDs and values of its case, and gives no command that cannot work."""

from __future__ import annotations

from collections import Counter

import pytest

from calamari_api.resources.log_entry import LogEntryRow
from calamari_api.unclean_pgs import ReasonKind
from cthulhu.checkup.facts import Options, Setting
from cthulhu.checkup.scrub_intervals import mismatches
from cthulhu.monitoring.health.advice import advice_for, fitting_advice
from cthulhu.monitoring.health.explanations import explain
from cthulhu.monitoring.health.rank_errors import error_before_damage
from cthulhu.monitoring.health.scrub_advice import LATE_DEEP, KnownMismatches
from cthulhu.unclean.held import hold_reasons
from cthulhu.unclean.reason import Cause, Reason, Reasons

from .services import file_system, osds
from .test_fitting_advice import view_of

WEEK = "604800"


def view_with(pools=(), states=(), **checks):
    """Return a view of three pools of size 3 and three OSDs, with these changes to the first ones."""
    osd_map = osds()
    for pool, changes in zip(osd_map["pools"], [*pools, {}, {}, {}], strict=False):
        pool |= {"size": 3} | changes
    for osd, changes in zip(osd_map["osds"], states, strict=False):
        osd |= changes
    return view_of(file_system("active"), osd_map, **checks)


@pytest.mark.parametrize(
    ("pool", "states", "words"),
    [
        ({"pg_num": 1024}, [], "`ceph osd pool set rbd pg_num 128`."),
        ({"pg_num": 300}, [], "rbd pg_num 128`"),
        ({"pg_num": 256, "pg_autoscale_mode": "on"}, [], "Turn the autoscaler off for rbd first"),
        ({"pg_num": 256, "pg_num_target": 128}, [], "Wait: "),
        ({"pg_num": 256, "options": {"pg_num_min": 256}}, [], "raise mon_max_pg_per_osd to 272"),
        ({"pg_num": 200}, [{"in": 0}], "Bring osd.0 back in"),
    ],
)
def test_too_many_pgs_get_the_step_that_leads_below_the_limit(pool, states, words):
    view = view_with([pool], states, TOO_MANY_PGS=["too many PGs per OSD (300 > max 250)"])
    advice = fitting_advice(view, "TOO_MANY_PGS")
    assert f"rbd ({pool['pg_num']})" in advice.cause
    assert words in advice.step


def test_a_pool_of_a_full_osd_is_not_said_to_have_reached_a_quota():
    full = {"state": ["exists", "up", "full"]}
    advice = advice_for(view_with([{"flags_names": "full"}], [{}, full]), "POOL_FULL")
    assert advice.startswith("osd.1 on n1 has passed the full ratio of 95 %.")
    assert "quota" not in advice
    assert "reweight" not in advice  # each of the three OSDs needs a replica
    assert "set-full-ratio" not in advice  # the maps do not show what is safe
    assert "`calamari usage`" in advice


def test_a_pool_at_its_quota_gets_the_command_for_that_quota():
    pool = {"flags_names": "full,full_quota", "quota_max_bytes": 4096}
    advice = advice_for(view_with([pool]), "POOL_FULL")
    assert "quota of 4,096 bytes" in advice
    assert "`ceph osd pool set-quota rbd max_bytes N`, or delete" in advice


@pytest.mark.parametrize(("module", "may_go"), [("influx", True), ("devicehealth", False)])
def test_only_an_optional_module_is_to_be_disabled(module, may_go):
    view = view_with(MGR_MODULE_ERROR=[f"Module '{module}' has failed: disk I/O error"])
    assert ("module disable" in advice_for(view, "MGR_MODULE_ERROR")) is may_go


def test_damage_is_listed_only_by_an_mds_that_holds_its_rank():
    serving = view_of(file_system("active"), MDS_DAMAGE=["mds.m0(mds.0): Metadata damage detected"])
    assert "`ceph tell mds.m0 damage ls`" in advice_for(serving, "MDS_DAMAGE")
    damaged = view_of(file_system("active", "damaged"), MDS_DAMAGE=["fs shared mds.1 is damaged"])
    assert "`ceph mds repaired shared:1`" in advice_for(damaged, "MDS_DAMAGE")
    damaged.why_stale = lambda _: "It is old"
    assert "damage ls" not in advice_for(damaged, "MDS_DAMAGE")


def test_the_cache_of_an_mds_in_replay_is_no_reason_to_look_for_a_client():
    view = view_of(file_system("replay"), MDS_CACHE_OVERSIZED=["mds.m0(mds.0): MDS cache is large"])
    assert "Do not restart" in advice_for(view, "MDS_CACHE_OVERSIZED")


@pytest.mark.parametrize(("minute", "quote"), [(10, "dir 0x1 object missing on disk"), (9, "")])
def test_only_an_error_from_the_time_of_the_damage_is_quoted_and_without_its_path(minute, quote):
    def line(minute, who, message):
        return LogEntryRow("", f"2027-01-01T00:{minute:02}:00+00:00", who, "cluster", "", message)

    lines = [
        line(minute, "mds.a", "dir 0x1 object missing on disk (/home/anna)"),
        line(10, "osd.1", "1.0 scrub 1 errors"),
        line(10, "mon.a", "Health check failed: 1 mds daemon damaged (MDS_DAMAGE)"),
    ]
    assert error_before_damage(lines) == quote
    assert error_before_damage(lines[:2]) == ""


def intervals(is_local=False, **by_section):
    settings = [
        Setting(who.replace("_", "."), "osd_deep_scrub_interval", value, is_local=is_local)
        for who, value in by_section.items()
    ]
    return mismatches(Options(settings, {}))


@pytest.mark.parametrize(
    ("found", "words"),
    [
        (intervals(osd="1209600"), "of 7 days, but the OSDs scrub by theirs of 14 days"),
        (intervals(mgr_x="3600"), f"`ceph config set mgr.x osd_deep_scrub_interval {WEEK}`"),
        (intervals(**{"global": "1209600"}), ""),
        (intervals(osd="3600"), ""),
        (intervals(is_local=True, osd_0="1209600"), ""),
    ],
)
def test_the_manager_is_blamed_only_for_a_shorter_interval(found, words):
    view = view_with(PG_NOT_DEEP_SCRUBBED=["pg 1.0 not deep-scrubbed since 2027-01-01"])
    view.state(KnownMismatches).by_check = found
    advice = fitting_advice(view, LATE_DEEP)
    assert words in advice.text if words else advice is None


def test_the_managers_interval_does_not_explain_a_pool_with_its_own():
    own = {"options": {"deep_scrub_interval": 10}}
    view = view_with([own], PG_NOT_DEEP_SCRUBBED=["pg 1.0 not deep-scrubbed since 2027-01-01"])
    view.state(KnownMismatches).by_check = intervals(osd="1209600")
    assert fitting_advice(view, LATE_DEEP) is None


def test_each_check_of_unclean_pgs_gets_the_reasons_of_its_own_pgs():
    three = Counter({1: 3})
    gone = Cause(ReasonKind.COPIES_GONE, "", "all copies are gone", False, "Find the old disk.")
    moving = Cause(ReasonKind.RECOVERY, "", "recovery is running", True)
    view = view_with()
    hold_reasons(view, Reasons([Reason(gone, three, inactive=three), Reason(moving, three)]))
    assert advice_for(view, "PG_AVAILABILITY") == "All copies are gone. Find the old disk."
    assert advice_for(view, "OBJECT_MISPLACED") == "Recovery is running. This ends by itself."
    assert advice_for(view, "PG_DEGRADED") == explain("PG_DEGRADED").advice
