"""What a pager hears as the model's daemons fail and return."""

from __future__ import annotations

import time

import pytest

from cthulhu.base.clock import now
from cthulhu.events.event import Severity
from cthulhu.fleet.concerns import as_concern
from cthulhu.persistence.alerts import Alert, Rule
from tests.fixtures.orchestrator.model import FSID

from .model import check

pytestmark = pytest.mark.thorough

DEAD_DISK = "Redundancy is reduced: osd.1 on n2 is down"


@pytest.fixture
def ceph(pager):
    """Its OSDs stay in while they are down."""
    pager.report.ignored = {"OSDMAP_FLAGS"}
    pager.site.ceph.cluster_flags.add("noout")
    return pager.site.ceph


@pytest.fixture
def dead_disk(pager, ceph):
    ceph.stop("osd.1")
    assert pager.wait(600) == [f"begun: {DEAD_DISK}"]


def flap(pager, seconds_down, seconds_up):
    """Take osd.9 down and up again, and return what the pager has heard meanwhile."""
    pager.report.down.add("osd.9")
    heard = pager.wait(seconds_down)
    pager.report.down.clear()
    return heard + pager.wait(seconds_up)


def test_a_dead_disk_and_its_recovery_are_one_problem(pager, ceph, dead_disk):
    ceph.is_frozen = True
    ceph.start_host("n2")
    assert pager.wait(600) == []
    title = "Redundancy is reduced: PGs are recovering after osd.1 on n2 was down"
    assert pager.problems()["host/n2"].title == title
    ceph.is_frozen = False
    assert pager.wait(200) == [f"ended: {DEAD_DISK}"]


def test_a_disk_that_is_marked_out_ends_when_its_data_has_recovered(pager):
    pager.site.ceph.is_frozen = True
    pager.site.ceph.stop("osd.1")
    assert pager.wait(600) == [f"begun: {DEAD_DISK}"]
    assert pager.site.ceph.marked_out == [1]
    pager.site.ceph.is_frozen = False
    assert pager.wait(200) == [f"ended: {DEAD_DISK}"]


def test_what_lasts_a_moment_is_not_told_unless_it_keeps_returning(pager):
    assert flap(pager, 12, 200) == []
    heard = [line for _ in range(8) for line in flap(pager, 12, 100)] + pager.wait(300)
    assert heard == ["begun: osd.9 on n9 is down", "ended: osd.9 on n9 is down"]


def test_a_dead_host_is_one_problem_with_all_that_follows(pager, ceph):
    ceph.stop_host("n3")
    assert pager.wait(100) == ["begun: Redundancy is reduced: the host n3 is down"]
    pager.report.late.add("n3")
    pager.report.checks["CEPHADM_HOST_CHECK_FAILED"] = check("1 host", "host n3 (::1) failed check")
    assert pager.wait(100) == []
    (problem,) = pager.problems().values()
    assert problem.checks > {"MON_DOWN", "MDS_INSUFFICIENT_STANDBY", "CEPHADM_HOST_CHECK_FAILED"}


def test_a_monitor_is_part_of_it_however_late_ceph_warns_of_it(pager, ceph):
    pager.report.ignored.add("MON_DOWN")
    ceph.stop_host("n3")
    assert pager.wait(140) == ["begun: Redundancy is reduced: the host n3 is down"]
    pager.report.ignored.remove("MON_DOWN")
    assert pager.wait(60) == []


def test_a_rack_is_one_problem(pager, ceph):
    ceph.stop_host("n5")
    ceph.stop_host("n6")
    assert pager.wait(60) == ["begun: Redundancy is reduced: the rack r2 is down"]


@pytest.mark.parametrize("seconds", [40, 7 * 86400])
def test_a_later_failure_on_the_same_host_has_its_own_title_and_time(pager, seconds):
    pager.report.down.add("osd.8")
    pager.wait(40)
    pager.site.clock.now += seconds
    pager.wait(40)
    pager.report.down.add("osd.9")
    began_at = time.time()
    assert pager.wait(32) == ["begun: osd.9 on n9 is down"]
    assert pager.problems()["host/n9/2"].since == pytest.approx(began_at, abs=5)


def test_the_managers_die_while_a_disk_is_dead(pager, ceph, dead_disk):
    ceph.stop("mgr.n1")
    ceph.stop("mgr.n4")
    assert pager.wait(32) == ["begun: no active mgr (MGR_DOWN)"]


def test_a_second_disk_that_blocks_io_says_so_and_ends_by_itself(pager, ceph, dead_disk):
    second = next(osd for pg in ceph.pgs.values() if 1 in pg.holders for osd in pg.holders[1:])
    title = f"I/O is blocked: osd.{second} on n{second + 1} is down"
    ceph.stop(f"osd.{second}")
    assert pager.wait(200) == [f"begun: {title}"]
    ceph.start_host(f"n{second + 1}")
    assert pager.wait(300) == [f"ended: {title}"]


def test_the_older_of_two_dead_disks_ends_by_itself(pager, ceph, dead_disk):
    ceph.stop("osd.0")
    assert len(pager.wait(600)) == 1
    ceph.start_host("n2")
    assert pager.wait(300) == [f"ended: {DEAD_DISK}"]


def test_a_pool_that_wants_too_many_replicas_is_no_effect_of_a_dead_disk(pager, ceph, dead_disk):
    pager.site.by_hand("osd pool set", pool="data", var="size", val="4")
    assert pager.wait(32) == [
        "begun: Redundancy is reduced: 6 of 6 PGs of the pool data are degraded,"
        " because its rule can place only 3 of 4 replicas"
    ]
    ceph.stop("osd.2")
    ceph.stop("osd.3")
    assert pager.wait(60) == ["begun: I/O is blocked: the rack r1 is down"]


def test_blocked_io_is_not_laid_on_a_disk_that_has_just_come_back(pager, ceph, dead_disk):
    ceph.start_host("n2")
    pager.wait(20)
    for osd in (2, 3, 4):
        ceph.stop(f"osd.{osd}")
    assert sorted(pager.wait(60)) == [
        "begun: I/O is blocked: osd.4 on n5 is down",
        "begun: I/O is blocked: the rack r1 is down",
    ]


def test_the_checks_of_the_mgr_module_are_signs_of_the_same_outage(pager, ceph):
    ceph.stop_host("n3")
    pager.wait(60)
    pager.report.late.add("n3")
    pager.report.checks["CALAMARI_HOST_SILENT"] = check("1 host(s)", "n3: No report since 8:00")
    pager.report.checks["CALAMARI_FAILED_DAEMON"] = check("1 daemon(s)", "osd.2 on n3: It failed")
    assert pager.wait(100) == []


def test_a_pool_at_its_quota_is_no_effect_of_a_dead_disk(pager, ceph, dead_disk):
    ceph.pools[1].flags_names = "full,full_quota"
    pager.report.checks["POOL_FULL"] = check("1 pool(s) full", "pool 'data' is full (quota)")
    assert pager.wait(32) == ["begun: I/O is blocked: the pool data has reached its quota"]


def test_the_alert_of_a_pool_at_its_quota_is_no_second_message(pager, ceph):
    pool = ceph.pools[1]
    pool.flags_names, pool.quota_max_bytes = "full,full_quota", 1000
    pager.report.checks["POOL_FULL"] = check("1 pool(s) full", "pool 'data' is full (quota)")
    measure = {"scope": "pool", "measure": "quota_fill", "condition": "above", "threshold": 0.9}
    rule = Rule(
        id=1, name="Near", severity=Severity.WARNING, lasting=0, fsid=None, enabled=True, **measure
    )
    alert = Alert(rule=1, fsid=FSID, object=str(pool.id), since=now(), value=1.0, seen=now())
    pager.alerts = [(rule, alert)]
    (line,) = pager.wait(600)
    assert line.startswith("begun: I/O is blocked")


def test_a_critical_alert_is_not_blocked_io(pager, dead_disk):
    measure = {"scope": "osd", "measure": "latency", "condition": "above", "threshold": 0.1}
    rule = Rule(
        id=1, name="Slow", severity=Severity.CRITICAL, lasting=0, fsid=None, enabled=True, **measure
    )
    pager.alerts = [
        (rule, Alert(rule=1, fsid=FSID, object="3", since=now(), value=2.0, seen=now()))
    ]
    (line,) = pager.wait(32)
    assert line.startswith("begun: Slow: OSD ceph.3")
    assert {as_concern(problem).topic for problem in pager.problems().values()} == {
        "outage",
        "alert",
    }


def test_an_object_that_drops_out_of_a_truncated_list_is_not_resolved(pager):
    def too_full(pool):
        lines = [f"pg {pool}.{number:x} is backfill_toofull" for number in range(50)]
        pager.report.checks["PG_BACKFILL_FULL"] = check("99 pgs backfill_toofull", *lines)
        return [line.partition(":")[0] for line in pager.wait(200)]

    assert too_full(1) + too_full(99) + too_full(1) == ["begun", "begun"]


def test_late_scrubs_of_both_kinds_and_all_pools_are_one_problem(pager):
    pager.report.checks["PG_NOT_DEEP_SCRUBBED"] = check("1 pgs not deep-scrubbed", "pg 1.0 not")
    assert len(pager.wait(600)) == 1
    pager.report.checks["PG_NOT_SCRUBBED"] = check("1 pgs not scrubbed", "pg 99.0 not")
    pager.wait(60)
    (problem,) = pager.problems().values()
    assert problem.checks == {"PG_NOT_DEEP_SCRUBBED", "PG_NOT_SCRUBBED"}


def test_the_crash_of_a_daemon_that_is_down_is_part_of_its_outage(pager, dead_disk):
    pager.report.checks["RECENT_CRASH"] = check("1 crash", "osd.1 crashed on host n2 at 2027")
    assert pager.wait(60) == []
    assert "RECENT_CRASH" in pager.problems()["host/n2"].checks


def test_the_crash_of_a_daemon_on_a_reserved_host_is_heard(pager):
    pager.site.granted("n2", expires_in=86400)
    pager.site.ceph.stop_host("n2")
    assert pager.wait(60) == []
    pager.report.checks["RECENT_CRASH"] = check("1 crash", "osd.1 crashed on host n2 at 2027")
    assert pager.wait(32) == ["begun: 1 crash (RECENT_CRASH)"]


def test_nothing_else_ends_while_the_cluster_is_out_of_contact(pager, ceph, dead_disk):
    pager.lost_at = time.time()
    ceph.start_host("n2")
    assert pager.wait(900) == ["begun: The cluster is out of contact"]
    pager.lost_at = None
    assert pager.wait(32) == ["ended: The cluster is out of contact"]
    assert pager.wait(100) == [f"ended: {DEAD_DISK}"]


def test_a_restart_changes_nothing(pager, ceph, dead_disk):
    pager.report.checks["OSD_NEARFULL"] = check("1 nearfull", "osd.3 is near full")
    pager.wait(600)
    pager.report.checks["OSD_NEARFULL"] = check("2", "osd.3 is near full", "osd.4 is near full")
    pager.wait(600)
    before = {name: problem.row() for name, problem in pager.problems().items()}
    pager.is_running = False
    pager.wait(600)
    pager.restart()
    assert pager.wait(600) == []
    assert {name: problem.row() for name, problem in pager.problems().items()} == before


def test_a_flapping_osd_stays_one_problem_across_a_restart(pager):
    assert flap(pager, 40, 60) + flap(pager, 40, 100) == ["begun: osd.9 on n9 is down"]
    pager.restart()
    assert pager.wait(60) + flap(pager, 40, 60) == []
    assert pager.wait(300) == ["ended: osd.9 on n9 is down"]


def test_a_disk_that_returns_and_fails_again_while_the_server_is_down_is_news(
    pager, ceph, dead_disk
):
    pager.is_running = False
    ceph.start_host("n2")
    pager.wait(300)
    ceph.stop("osd.1")
    pager.wait(20)
    pager.restart()
    assert sorted(pager.wait(32)) == [f"begun: {DEAD_DISK}", f"ended: {DEAD_DISK}"]


@pytest.mark.parametrize("seconds_between_restarts", [8, 100])
def test_the_second_loss_of_a_cluster_is_news_across_restarts(pager, seconds_between_restarts):
    pager.lost_at = time.time()
    heard = pager.wait(100)
    pager.lost_at = None
    for _ in range(5):
        pager.restart()
        heard += pager.wait(seconds_between_restarts)
    pager.lost_at = time.time()
    heard += pager.wait(60)
    assert [line.partition(":")[0] for line in heard] == ["begun", "ended", "begun"]


def test_the_problems_that_2_4_0_has_sent_go_on_after_the_upgrade(pager, ceph):
    def told(name, topic, subject):
        fields = {"name": name, "fsid": FSID, "topic": topic, "title": name, "since": time.time()}
        return {"problem": {**fields, "subjects": [subject]}, "sent_at": 0, "subjects": [subject]}

    pager.is_running = False
    ceph.stop("osd.1")
    pager.report.checks["OSD_NEARFULL"] = check("1 nearfull", "osd.3 is near full")
    pager.told = [
        told("host/n2", "outage", "osd.1"),
        told("check/OSD_NEARFULL", "health", "check OSD_NEARFULL"),
    ]
    pager.wait(60)
    pager.restart()
    assert not [line for line in pager.wait(400) if not line.startswith("worse")]
    assert pager.problems().keys() == {"host/n2", "check/OSD_NEARFULL"}


def test_a_dead_disk_ends_when_it_is_purged_with_its_degraded_pool(pager, ceph, dead_disk):
    ceph.pools.clear()
    ceph.pgs.clear()
    pager.wait(8)
    del ceph.osds[1], ceph.hosts["n2"].daemons["osd.1"]
    pager.look_for(156)
    assert pager.heard[1:] == [f"ended: {DEAD_DISK}"]
