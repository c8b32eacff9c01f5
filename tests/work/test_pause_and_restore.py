"""One pause stops all automatic changes, and a restore leaves the cluster paused."""

from __future__ import annotations

import pytest

from tests.fixtures.orchestrator.model import FSID

pytestmark = pytest.mark.thorough


@pytest.mark.parametrize("resource", ["work_pause", "orchestrator"])
def test_nothing_is_sent_during_a_pause_and_everything_ends_after_it(site, resource):
    site.call("POST", "flag", flag="noscrub", expires_in=30)
    site.wait(8)
    site.call("PATCH", f"{resource}/{FSID}", paused=True)
    site.sent.clear()
    site.call("POST", "rolling_reboot", hosts=["n2"])
    site.call("POST", "movement", kind="change", drain=["n6"])
    site.declare({"quota_max_bytes": 1})
    site.restart()
    assert not site.reaches(site.alerting, 120)
    assert site.sent == []
    assert {row["state"] for row in site.call("GET", "work")} == {"paused"}
    site.pause(False)
    site.until(lambda: not site.work())
    assert (site.ceph.boots, site.ceph.weights[5], site.ceph.all_flags()) == ({"n2": 1}, 0, set())


def test_a_restore_resumes_no_cancelled_work_and_keeps_a_later_grant(site, capsys):
    site.ceph.is_frozen = True
    drain = "movement/" + site.call("POST", "movement", kind="change", drain=["n6"])["id"]
    old = site.granted("n2")
    site.wait(20)
    request = site.call("PATCH", "pool/1", quota_max_bytes=1)["request_id"]
    backup = site.backup()
    site.manager.requests.cancel(request)
    for path in (drain, old):
        site.command(path, "cancel")
    site.ceph.is_frozen = False
    site.granted("n4")
    site.restore(backup)
    printed = capsys.readouterr().out
    assert "In the backup: 'Draining n6'" in printed
    assert "after the backup: 'Reservation of n4'" in printed
    site.sent.clear()
    site.wait(120)
    assert (site.sent, site.safe_hosts()) == ([], [])
    assert {work.state for work in site.work()} == {"needs_person"}
    assert "a backup was restored" in site.alerting()[0]
    site.command(drain, "cancel")
    site.manager.requests.cancel(request)
    site.pause(False)
    assert not site.reaches(site.safe_hosts, 40)
    site.command(old, "cancel")
    site.wait(40)
    assert site.safe_hosts() == ["n4"]
    assert site.ceph.osd_map().crush_node_flags == {"n4": ["noout"]}
    assert (bool(site.ceph.weights[5]), site.ceph.is_balancer_on) == (True, True)


def test_the_settings_of_forgotten_work_are_restored_after_the_resume(site, capsys):
    backup = site.backup()
    site.call("POST", "movement", kind="change", drain=["n6"])
    site.until(lambda: not site.ceph.is_balancer_on)
    site.restore(backup)
    assert "Forgotten: 'Draining n6'" in capsys.readouterr().out
    assert not site.reaches(lambda: site.ceph.is_balancer_on, 80)
    site.pause(False)
    site.until(lambda: not site.work())
    assert (site.ceph.is_balancer_on, site.ceph.pool("data").pg_autoscale_mode) == (True, "on")


def test_a_movement_that_has_finished_since_the_backup_completes_again(site):
    drain = "movement/" + site.call("POST", "movement", kind="change", drain=["n6"])["id"]
    site.until(lambda: site.call("GET", drain)["stage"] == "moving")
    backup = site.backup()
    site.until(lambda: not site.work())
    site.restore(backup)
    site.pause(False)
    site.until(lambda: not site.work())
    assert (site.call("GET", drain)["stage"], site.ceph.is_balancer_on) == ("complete", True)


def test_a_maintenance_that_began_after_the_backup_is_kept_and_can_be_ended(site):
    backup = site.backup()
    site.command("host/n2", "enter_maintenance")
    site.until(lambda: 1 not in site.ceph.up_osds())
    site.restore(backup)
    site.pause(False)
    assert not site.reaches(lambda: not site.ceph.all_flags(), 80)
    site.command("host/n2", "exit_maintenance")
    site.until(lambda: not site.work())
    assert (1 in site.ceph.up_osds(), site.ceph.all_flags()) == (True, set())


def test_a_pause_takes_back_a_reservation_that_is_being_prepared(site):
    path = site.reserve("n1")
    site.until(lambda: site.row(path).state == "preparing" and site.ceph.all_flags())
    site.pause()
    site.wait(40)
    assert (site.row(path).state, site.ceph.all_flags()) == ("queued", set())
    site.pause(False)
    site.until(site.safe_hosts)


def test_a_cluster_that_is_given_up_leaves_no_work(site):
    site.granted("n2")
    site.call("POST", "rolling_reboot", hosts=["n6"])
    site.manager.orchestrator.forget_cluster(FSID)
    site.wait(20)
    assert site.call("GET", "work") == []


def test_a_flag_stops_reporting_a_lack_of_contact_when_the_cluster_answers_again(site):
    site.call("POST", "flag", flag="noscrub", expires_in=3600)
    site.wait(8)
    site.restore(site.backup())
    site.monitor.stale = True
    site.pause(False)
    site.wait(3)
    assert "no contact" in site.work()[0].status
    site.monitor.stale = False
    site.wait(3)
    assert site.work()[0].status.startswith("It expires at")
