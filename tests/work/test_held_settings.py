"""A setting stays changed while anybody needs it, and then gets the value that people have chosen."""

from __future__ import annotations

import pytest

from cthulhu.declared.storage import controller
from cthulhu.errors import NoReply
from cthulhu.maintenance.noout import noout_for
from cthulhu.work.claims import HeldByWork
from tests.fixtures.service.world import FSID, as_osd_map, osd_map

pytestmark = pytest.mark.thorough
ON_N2 = {"flag": "noout", "scope": "host", "target": "n2"}


def cancel(site, path):
    site.command(path, "cancel")
    site.until(lambda: not site.work())


def test_a_flag_that_expires_during_a_grant_ends_with_the_reservation(site):
    site.call("POST", "flag", **ON_N2, expires_in=60)
    path = site.granted("n2")
    assert not site.reaches(lambda: not site.ceph.all_flags(), 120)
    with pytest.raises(HeldByWork, match="'Reservation of n2' by ada holds flag noout on host n2"):
        site.call("DELETE", "flag/noout.host.n2")
    cancel(site, path)
    assert site.ceph.all_flags() == set()


@pytest.mark.parametrize("is_earlier", [True, False])
def test_the_flag_of_somebody_else_stays(site, is_earlier):
    if is_earlier:
        site.by_hand("osd set-group", who=["n2"], flags="noout")
    path = site.granted("n2")
    if not is_earlier:
        site.call("POST", "flag", **ON_N2, reason="The host is reserved")
    cancel(site, path)
    assert site.ceph.all_flags() == {"noout"}


def test_single_osds_get_the_flag_once_somebody_unsets_that_of_the_bucket_as_rook_does(site):
    path = site.granted("n2")
    site.after_tick = lambda: site.by_hand("osd unset-group", who=["n2"], flags="noout")
    site.ceph.stop_host("n2")
    site.wait(260)
    assert (site.row(path).flags, site.ceph.marked_out) == (["noout.osd.1"], [])
    assert [event for event in site.events if "was unset outside Calamari" in event]


def test_the_flag_of_a_bucket_that_is_renamed_is_unset_under_its_new_name(site):
    path = site.granted("n2")
    site.command("crush_node/-11", "rename", name="n2-ssd")
    site.wait(20)
    cancel(site, path)
    assert site.ceph.all_flags() == set()
    assert not [event for event in site.events if "was unset" in event]


def test_an_osd_in_two_buckets_gets_a_flag_of_its_own():
    both = as_osd_map(osd_map({"n4": [3, 7], "n4-b": [7]}))
    assert [flag.scoped.id for flag in noout_for(both, [3, 7])] == ["noout.host.n4", "noout.osd.7"]


def test_calamari_does_not_fight_somebody_who_keeps_changing_a_setting(site):
    site.ceph.is_frozen = True
    site.call("POST", "movement", kind="change", drain=["n6"])
    site.wait(40)
    site.after_tick = lambda: site.by_hand(
        "osd pool set", pool="data", var="pg_autoscale_mode", val="on"
    )
    site.wait(300)
    assert sum(given.get("val") == "warn" for _, given in site.sent) == 3
    assert site.work("movement")[0].state == "needs_person"


def test_another_value_that_a_person_chooses_is_not_overwritten(site):
    site.call("POST", "movement", kind="change", drain=["n6"])
    site.until(lambda: site.ceph.pool("data").pg_autoscale_mode == "warn")
    with pytest.raises(HeldByWork, match="Draining n6"):
        site.call("PATCH", "pool/1", pg_autoscale_mode="on")
    site.call("PATCH", "pool/1", pg_autoscale_mode="off")
    site.until(lambda: not site.work())
    assert (site.ceph.pool("data").pg_autoscale_mode, site.ceph.is_balancer_on) == ("off", True)


def test_drift_repair_leaves_what_an_upgrade_and_a_movement_hold_and_repairs_the_rest(site):
    pool = {"pg_autoscale_mode": "on", "crush_rule": "rack", "quota_max_bytes": 9}
    site.declare(pool, {"max_mds": 2})
    site.ceph.is_rank_stuck = True
    site.upgrade()
    site.until(lambda: site.ceph.max_mds == 1)
    site.ceph.is_frozen = True
    site.call(
        "POST",
        "movement",
        kind="change",
        rules=[{"pool": "data", "rule": "host"}],
        accept_risks=["redundancy_lost"],
    )
    site.wait(60)
    site.sent.clear()
    site.by_hand("osd pool set-quota", pool="data", val=5)
    site.wait(200)
    assert [command for command, _ in site.sent] == ["osd pool set-quota"]
    assert "which holds" in site.work("declared_storage")[0].status
    site.ceph.is_rank_stuck = site.ceph.is_frozen = False
    site.until(lambda: [work.state for work in site.work()] == ["needs_person"])
    site.wait(70)
    assert (site.ceph.max_mds, site.ceph.pool("data").pg_autoscale_mode) == (2, "on")
    assert 'crush_rule from "host" to "rack". Calamari does not take' in site.work()[0].status


def test_a_raised_quota_stays_while_the_rest_of_its_pool_is_repaired(site):
    site.declare({"pg_autoscale_mode": "on", "quota_max_bytes": 9})
    site.until(lambda: site.ceph.pool("data").quota_max_bytes == 9)
    site.by_hand("osd pool set-quota", pool="data", val=99)
    site.by_hand("osd pool set", pool="data", var="pg_autoscale_mode", val="off")
    site.restart()
    site.wait(200)
    pool = site.ceph.pool("data")
    assert (pool.quota_max_bytes, pool.pg_autoscale_mode) == (99, "on")
    assert site.work()[0].status.endswith("accept these risks: io_blocked")


def test_a_pool_is_compared_each_minute_although_the_other_storage_is_slow_to_read(
    site, monkeypatch
):
    def slowly(*given):
        controller.gevent.sleep(10)
        return survey(*given)

    survey = controller.survey
    monkeypatch.setattr(controller, "survey", slowly)
    site.declare({"pg_autoscale_mode": "on"})
    site.wait(100)
    site.by_hand("osd pool set", pool="data", var="pg_autoscale_mode", val="off")
    site.until(lambda: site.ceph.pool("data").pg_autoscale_mode == "on", 120)


def test_a_repair_that_cannot_be_checked_for_long_needs_a_person_until_it_can(site):
    def unanswered(_):
        raise NoReply("No reply")

    site.declare({"pg_autoscale_mode": "on"})
    site.wait(10)
    rules = site.manager.orchestrator.guard.rules
    rules.append(unanswered)
    site.by_hand("osd pool set", pool="data", var="pg_autoscale_mode", val="off")
    site.wait(300)
    assert [work.state for work in site.work()] == ["waiting"]
    site.until(lambda: site.work()[0].state == "needs_person")
    assert site.work()[0].status.endswith("accept these risks: cannot_check")
    rules.remove(unanswered)
    site.until(lambda: site.ceph.pool("data").pg_autoscale_mode == "on" and not site.work())


@pytest.mark.parametrize("is_stopped", [False, True])
def test_an_upgrade_gives_the_autoscaler_back_although_the_server_restarts(site, is_stopped):
    site.ceph.is_rank_stuck = True
    site.upgrade()
    site.until(lambda: site.ceph.max_mds == 1)
    site.restart()
    site.wait(60)
    assert site.ceph.pool("data").pg_autoscale_mode == "warn"
    if is_stopped:
        site.command(f"orchestrator/{FSID}", "stop_upgrade")
        site.restart()
    site.ceph.is_rank_stuck = False
    site.ceph.epoch += 1
    site.until(lambda: not site.work())
    assert site.ceph.pool("data").pg_autoscale_mode == "on"
