"""Trouble is planned only if work acts on its objects, and only for as long. The cluster is the model."""

from __future__ import annotations

import time

import pytest

from .model import check

pytestmark = pytest.mark.thorough

HOST_DOWN = "begun: Redundancy is reduced: the host n3 is down"


def reboot(pager, host, seconds):
    path = pager.site.granted(host)
    pager.site.ceph.reboot(host, seconds)
    pager.site.command(path, "release")
    return path


def test_a_reserved_host_is_quiet_across_a_restart_of_the_server(pager):
    reboot(pager, "n3", 400)
    pager.wait(200)
    pager.restart()
    pager.wait(40)
    assert {problem.planned for problem in pager.problems().values()} == {
        "'Reservation of n3' by ada"
    }
    pager.wait(600)
    assert pager.heard == []


def test_the_silent_agent_of_a_reserved_host_is_planned(pager):
    pager.site.granted("n3")
    pager.site.ceph.stop_host("n3")
    pager.wait(60)
    pager.report.late.add("n3")
    pager.report.checks["CALAMARI_HOST_SILENT"] = check("1 host(s)", "n3: No report since 8:00")
    assert pager.wait(100) == []


def test_a_recovery_after_a_loss_of_contact_is_not_that_of_the_work_before(pager):
    path = reboot(pager, "n3", 100)
    pager.site.until(lambda: pager.site.row(path).state == "complete")
    pager.report.extra_states = {"active+recovering+degraded": 1}
    pager.wait(4)
    pager.lost_at = time.time()
    pager.wait(100)
    pager.lost_at = None
    assert "begun: Redundancy is reduced: 1 of 6 PGs of the pool data is degraded" in pager.wait(40)


def test_a_reserved_host_is_told_when_it_is_overdue(pager):
    pager.site.granted("n3", expires_in=300)
    pager.site.ceph.stop_host("n3")
    assert pager.wait(280) == []
    assert HOST_DOWN in pager.wait(200)


def test_a_failure_after_the_reservation_has_its_own_time(pager):
    path = reboot(pager, "n3", 100)
    pager.site.until(lambda: pager.site.row(path).state == "complete")
    pager.wait(20)
    pager.site.ceph.stop_host("n3")
    began_at = time.time()
    assert pager.wait(32) == [HOST_DOWN]
    (told,) = pager.told
    assert told.problem.since == pytest.approx(began_at, abs=5)


@pytest.mark.parametrize("seconds", [4, 60])
def test_a_disk_that_was_dead_before_its_host_was_reserved_stays_a_problem(pager, seconds):
    pager.site.ceph.broken.add("osd.2")
    pager.site.ceph.stop("osd.2")
    pager.wait(seconds)
    pager.site.granted("n3")
    pager.site.ceph.stop_host("n3")
    pager.wait(200)
    assert pager.heard == ["begun: Redundancy is reduced: osd.2 on n3 is down"]
    planned = {name: bool(problem.planned) for name, problem in pager.problems().items()}
    assert planned == {"host/n3": False, "host/n3/2": True}


def test_a_failure_that_breaks_a_grant_is_one_problem_that_mentions_the_work(pager):
    pager.site.granted("n3")
    pager.site.ceph.stop_host("n3")
    pager.wait(100)
    pager.site.ceph.stop("osd.0")
    assert [line for line in pager.wait(100) if "begun" in line] == [
        "begun: I/O is blocked: osd.0 on n1 is down"
    ]
    details = " ".join(pager.problems()["host/n1"].details)
    assert "Meanwhile, for 'Reservation of n3' by ada" in details
    assert "'Reservation of n3' by ada needs a person" in details


def test_blocked_io_is_never_planned(pager):
    pager.site.granted("n3")
    pager.site.ceph.stop_host("n3")
    pager.wait(100)
    pager.site.by_hand("osd pool set", pool="data", var="min_size", val="3")
    assert any(line.startswith("begun: I/O is blocked") for line in pager.wait(32))


def test_a_host_with_the_same_short_name_is_another_host(pager):
    pager.report.hostnames |= {"n3": "n3.dc1", "n9": "n3.dc2"}
    pager.site.granted("n3")
    (work,) = pager.site.work("host_reservation")
    reservations = pager.site.manager.maintenance.reservations
    reservations.by_id[work.object].host = "n3.dc1"
    reservations.save(reservations.by_id[work.object])
    pager.restart()
    pager.wait(20)
    pager.site.ceph.stop_host("n3")
    pager.report.down.add("osd.9")
    assert pager.wait(32) == ["begun: osd.9 on n3.dc2 is down"]


def test_only_the_flags_that_work_holds_are_left_out(pager):
    pager.site.granted("n3")
    assert pager.wait(60) == []
    pager.site.by_hand("osd set-group", flags="noout", who=["osd.0"])
    assert pager.wait(32) == ["begun: noout on osd.0 is set (OSD_FLAGS)"]


@pytest.mark.parametrize(("seconds", "messages"), [(80, 0), (200, 1)])
def test_slow_operations_after_a_restart_are_planned_unless_they_last(pager, seconds, messages):
    pager.site.command("daemon/osd.1", "restart")
    pager.wait(52)
    assert pager.has_seen_planned
    pager.slowness = [(None, "Operations are slow")]
    assert len(pager.wait(seconds - 20)) == messages


def test_a_movement_explains_latency_only_where_pgs_move(pager):
    site = pager.site
    site.call("POST", "movement", kind="change", drain=["n2"])
    site.ceph.is_frozen = True
    site.until(lambda: any(work.acts_on.pools for work in site.work("movement")))
    pager.wait(20)
    by_osd = pager.report.maps["pg_summary"].data.by_osd
    moving = next(int(osd) for osd, states in by_osd.items() if "backfilling" in str(states))
    pager.slowness = [(moving, "It is busy")]
    assert pager.wait(100) == []
    pager.slowness.append((9, "osd.9 is slow"))
    assert pager.wait(32) == ["begun: I/O is slow: osd.9 is slow"]
    pager.slowness = []
    pager.wait(200)
    pager.report.checks["SLOW_OPS"] = check(f"3 slow ops, osd.{moving} has slow ops")
    assert len(pager.wait(32)) == 1
