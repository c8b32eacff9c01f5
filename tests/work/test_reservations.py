"""A reservation on the model: when it is granted, what its verdict says, and how it ends."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from cthulhu.availability import live_state
from cthulhu.errors import Conflict

pytestmark = pytest.mark.thorough


def ended(site, path):
    site.until(lambda: site.row(path).ended_at)
    return site.row(path).status


def test_hosts_of_one_rack_go_together_and_those_of_another_wait(site):
    site.granted("n1")
    other = site.reserve("n6")
    site.granted("n2")
    assert site.row(other).state == "queued"
    assert "is reserved" in site.row(other).status
    assert site.ceph.active_manager == "mgr.n4"


@pytest.mark.parametrize(
    ("first", "second", "code"), [("n2", "n6", "I/O could stop"), ("n3", "n5", "lose quorum")]
)
def test_a_host_that_was_down_at_its_grant_stays_absent_when_it_starts(site, first, second, code):
    site.ceph.stop_host(first)
    path = site.granted(first)
    assert site.row(path).flags == [f"noout.host.{first}"]
    site.ceph.start_host(first)
    other = site.reserve(second)
    site.wait(60)
    assert site.row(other).state == "queued"
    assert code in site.row(other).status


def test_a_grant_that_is_no_longer_safe_says_so_within_15_s_and_raises_the_alert(site):
    path = site.granted("n2")
    assert site.row(path).status.startswith("n2 may go down")
    site.wait(120)
    site.ceph.stop("osd.4")
    site.ceph.stop("osd.5")
    site.wait(12)
    assert site.row(path).verdict.state == "error"
    assert "may go down" not in site.row(path).status
    assert [reason for reason in site.alerting() if "osd.4 (down)" in reason]
    assert site.work()[0].state == "needs_person"
    site.ceph.start_host("n5")
    site.ceph.start_host("n6")
    site.until(site.safe_hosts, 60)
    assert site.alerting() == []


def test_a_check_does_not_answer_from_the_last_pass(site):
    path = site.granted("n3")
    site.ceph.stop("mon.a")
    assert site.command(path, "check")["verdict"]["state"] == "error"


def test_after_a_restart_and_without_a_quorum_the_verdict_is_unknown(site):
    path = site.granted("n2")
    site.restart()
    assert site.row(path).verdict.is_unknown
    site.until(site.safe_hosts, 12)
    site.ceph.stop("mon.a")
    site.ceph.stop("mon.b")
    site.wait(8)
    assert site.row(path).verdict.is_unknown


def test_the_reboot_itself_raises_no_alert_and_does_not_cost_the_host_its_monitor(site):
    path = site.granted("n3")
    site.ceph.reboot("n3", 400)
    assert not site.reaches(site.alerting, 440)
    site.command(path, "release", finished=True)
    assert ended(site, path) == "The host is back, and its PGs have recovered"
    assert (site.ceph.removed_mons, site.ceph.marked_out) == (set(), [])


def test_pgs_that_are_moving_to_a_host_count_as_being_there(site):
    site.by_hand("osd out", ids=[5])
    site.wait(60)
    site.ceph.is_frozen = True
    site.by_hand("osd in", ids=[5])
    site.granted("n6")
    second = site.reserve("n2")
    site.wait(60)
    assert "once their backfill has ended" in site.row(second).status


@pytest.mark.refuses("host_reservation create")
def test_nodown_refuses_a_reservation_and_a_reservation_refuses_nodown(site):
    site.by_hand("osd set-group", who=["n2"], flags="nodown")
    with pytest.raises(Conflict, match="accept_risks: nodown"):
        site.reserve("n2")
    site.granted("n6")
    with pytest.raises(Conflict, match="Reservation of n6"):
        site.call("POST", "flag", flag="nodown")
    with pytest.raises(Conflict, match="accept_risks: nodown"):
        site.call("PATCH", "osd_config", nodown=True)


def test_the_advice_for_one_pool_does_not_give_up_the_others(site):
    site.by_hand("osd pool create", pool="scratch")
    site.by_hand("osd pool set", pool="scratch", var="min_size", val=3)
    site.wait(8)
    first = site.granted("n2", accept_risks=["pgs_inactive:pool scratch"])
    assert site.row(first).verdict.state == "warning"
    with pytest.raises(Conflict, match=r"accept_risks: pgs_inactive:pool scratch$"):
        site.reserve("n6")
    second = site.reserve("n6", accept_risks=["pgs_inactive:pool scratch"])
    site.wait(60)
    assert site.row(second).state == "queued"


def test_a_release_before_the_reboot_frees_no_other_host(site):
    first, second = site.granted("n2"), site.reserve("n6")
    site.command(first, "release")
    site.wait(30)
    assert site.row(first).status == "Waiting for n2 to reboot"
    site.wait(170)
    assert "run `calamari reservation release n2 --finished`" in site.row(first).status
    assert site.row(second).state == "queued"
    site.ceph.reboot("n2")
    site.until(lambda: site.row(second).state == "granted")
    assert site.row(first).state == "complete"


def test_daemons_that_an_update_has_restarted_do_not_pass_for_the_reboot_that_follows(site):
    path = site.granted("n2")
    site.ceph.reboot("n2", 1)
    site.command(path, "release")
    site.wait(80)
    assert site.row(path).state == "returning"


def test_an_expired_one_keeps_even_a_harmless_host_waiting(site):
    first = site.granted("n1", expires_in=1)
    second = site.reserve("n2")
    site.wait(40)
    assert site.row(first).is_overdue
    assert site.row(second).status == "Waiting for n1, whose reservation has expired"


def test_it_does_not_call_a_host_back_whose_osd_was_given_up(site):
    path = site.granted("n6")
    site.ceph.stop_host("n6")
    site.command(path, "release", finished=True)
    site.call("PATCH", "osd/5", **{"in": False})
    assert ended(site, path) == "The host is not back, and the cluster lacks osd.5"


def test_it_names_the_flag_that_holds_the_recovery_and_counts_as_stalled(site):
    path = site.granted("n6")
    site.by_hand("osd set", key="norecover")
    site.ceph.reboot("n6")
    site.command(path, "release", finished=True)
    site.until(lambda: any("may prevent that: norecover" in reason for reason in site.alerting()))
    assert site.work()[0].state == "needs_person"


def test_a_standby_mds_that_has_been_removed_is_not_awaited_for_ever(site):
    path = site.granted("n5")
    site.ceph.stop("mds.home.n5")
    site.command(path, "release", finished=True)
    site.wait(200)
    assert site.row(path).status == "Waiting for mds.home.n5 to be back"
    del site.ceph.hosts["n5"].daemons["mds.home.n5"]
    site.ceph.epoch += 1
    assert ended(site, path) == "The host is back without mds.home.n5"


def test_all_osds_of_a_host_that_was_down_keep_noout_when_the_first_starts(site):
    real_map = site.ceph.osd_map

    def with_osd_0_on_n2():
        found = real_map()
        first, *others = found.osd_metadata
        return replace(found, osd_metadata=[replace(first, hostname="n2"), *others])

    site.ceph.osd_map = with_osd_0_on_n2
    site.ceph.stop("osd.0")
    site.ceph.stop("osd.1")
    path = site.granted("n2")
    site.ceph.start_host("n2")
    site.command(path, "release", finished=True)
    site.wait(320)
    assert not site.ceph.marked_out
    assert site.row(path).status == "Waiting for osd.0 to be back"


def test_pgs_that_keep_peering_turn_an_unknown_verdict_into_an_error(site, monkeypatch):
    path = site.granted("n2")
    read = live_state.read

    def peering(*arguments):
        live = read(*arguments)
        return replace(live, pgs=[replace(pg, active=False) for pg in live.pgs])

    monkeypatch.setattr(live_state, "read", peering)
    site.wait(20)
    assert site.row(path).verdict.state == "unknown"
    site.wait(60)
    assert site.row(path).verdict.state == "error"
    assert site.alerting()
