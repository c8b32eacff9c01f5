"""The operations of a recovery plan obey pauses and roles, and survive crashes. The clusters are a model."""

from __future__ import annotations

import time
from datetime import datetime

import gevent
import pytest

from calamari_agent.protocol.rbd import COPIES
from cthulhu.errors import ClusterLimited, ClusterUnavailable, Conflict, Invalid, NoReply
from cthulhu.recovery import room
from cthulhu.requests.caller import Caller
from cthulhu.storage.cephfs.pools import Space
from tests.fixtures.orchestrator.model import FSID

from .model_mirror import NAMES, SECOND

pytestmark = pytest.mark.thorough


@pytest.fixture
def plan(site):
    return site.plan_recovery()


def ended(site, plan):
    site.until(lambda: not site.work("recovery"))
    return site.call("GET", plan)["operation"]


def codes(refusal):
    return [risk.code for risk in refusal.value.risks]


@pytest.mark.parametrize("seed", range(10))
def test_a_switch_never_has_two_primaries_wherever_cthulhu_crashes(site, plan):
    mirror = site.ceph.mirror

    def judge():
        assert not {*mirror.primaries(FSID)} & {*mirror.primaries(SECOND)}

    site.after_tick, site.crashes_per_write = judge, 0.1
    for target in (SECOND, FSID):
        site.command(plan, "switch", to=target)
        assert ended(site, plan)["state"] == "complete"
        assert mirror.primaries(target) == [*NAMES]


def test_a_pause_of_either_cluster_holds_a_switch_but_no_failover(site, plan):
    site.call("PATCH", f"work_pause/{SECOND}", paused=True)
    site.command(plan, "switch")
    site.wait(60)
    assert site.ceph.mirror.primaries(FSID) == [*NAMES]
    site.monitor.is_lost = True
    site.command(plan, "failover", accept_risks=["writes_lost"])
    assert ended(site, plan)["kind"] == "failover"
    assert site.ceph.mirror.primaries(SECOND) == [*NAMES]
    assert site.call("GET", f"{plan}/operations")[1]["state"] == "cancelled"


def test_a_cancelled_switch_of_a_backup_does_not_go_on_by_itself(site, plan):
    site.pause()
    site.command(plan, "switch")
    backup = site.backup()
    site.command(plan, "cancel")
    assert ended(site, plan)["state"] == "cancelled"
    site.pause(False)
    site.restore(backup)
    site.wait(60)
    assert [work.state for work in site.work("recovery")] == ["needs_person"]
    assert site.ceph.mirror.primaries(FSID) == [*NAMES]


def test_a_failover_needs_only_the_surviving_cluster(site, plan):
    site.caller = Caller("bob", clusters=frozenset([SECOND]))
    for command in ("switch", "failback", "drill", "set_up"):
        with pytest.raises(ClusterLimited):
            site.command(plan, command)
    with pytest.raises(ClusterLimited):
        site.command(plan, "failover", to=FSID, accept_risks=["writes_lost"])
    with pytest.raises(ClusterLimited):
        site.call("DELETE", plan)
    site.monitor.is_lost = True
    site.command(plan, "failover", accept_risks=["writes_lost"])
    assert ended(site, plan)["state"] == "complete"


@pytest.mark.refuses("recovery_plan failover")
def test_a_failover_is_refused_for_each_image_whose_loss_was_not_accepted(site, plan):
    with pytest.raises(Conflict) as refusal:
        site.command(plan, "failover", accept_risks=["writes_lost"])
    assert codes(refusal) == ["two_primaries"]
    site.monitor.is_lost = True
    with pytest.raises(ClusterUnavailable, match="use a failover"):
        site.command(plan, "switch")
    with pytest.raises(Conflict) as refusal:
        site.command(plan, "failover", accept_risks=["writes_lost:data/disk-a"])
    assert codes(refusal) == ["writes_lost"]
    site.command(plan, "failover", images=["data/disk-a"], accept_risks=["writes_lost:data/disk-a"])
    ended(site, plan)
    assert site.ceph.mirror.primaries(SECOND) == ["disk-a"]


def test_a_failover_does_not_turn_to_the_active_cluster_when_the_standby_is_silent(site, plan):
    site.wait(20)
    site.second_site.is_lost = True
    with pytest.raises(ClusterUnavailable, match="images in ceph, name it in `to`"):
        site.command(plan, "failover", accept_risks=["writes_lost"])
    assert site.call("GET", f"{plan}/operations") == []
    site.command(plan, "failover", to=FSID)
    assert ended(site, plan)["status"].startswith("It has moved 0 of 0 images. The target was")


@pytest.mark.parametrize("has_returned", [False, True])
def test_a_repeated_failover_does_not_go_back_to_the_outdated_images(site, plan, has_returned):
    site.wait(20)
    site.monitor.is_lost = True
    first = site.command(plan, "failover", accept_risks=["writes_lost"])
    ended(site, plan)
    site.monitor.is_lost = not has_returned
    assert site.command(plan, "failover")["id"] == first["id"]


def test_a_slow_manager_does_not_delay_a_failover(site, plan, monkeypatch):
    def ask_slowly(commands, *more, **options):
        ((prefix, given),) = commands
        if prefix == COPIES and not given["without_manager"]:
            gevent.sleep(25)
            raise NoReply("The agent did not respond within 25 s")
        return ask(commands, *more, **options)

    site.wait(20)
    ask = site.second_site.ask
    monkeypatch.setattr(site.second_site, "ask", ask_slowly)
    site.monitor.is_lost = True
    site.wait(36)  # one judgement has timed out, and the next one waits
    began = time.time()
    site.command(plan, "failover", accept_risks=["writes_lost"])
    assert ended(site, plan)["state"] == "complete"
    assert time.time() - began < 15


def test_the_larger_loss_is_announced_for_an_image_that_cannot_be_read(site, plan):
    mirror, now = site.ceph.mirror, int(time.time())
    for copy_time in (now - 600, now - 60):
        mirror.facts = {(SECOND, name): {"copy_time": copy_time} for name in NAMES}
        site.command(plan, "check")
    site.monitor.is_lost = True
    mirror.unread[SECOND] = ["disk-a"]
    unread, read = site.command(plan, "preview", kind="failover")["images"]
    assert datetime.fromisoformat(unread["lost_since"]).timestamp() == now - 600
    assert datetime.fromisoformat(read["lost_since"]).timestamp() >= now - 60


@pytest.mark.refuses("recovery_plan cancel")
def test_a_second_cancel_leaves_images_without_a_primary_only_if_that_is_accepted(site, plan):
    site.wait(20)
    site.ceph.mirror.is_stalled = True
    site.command(plan, "switch")
    site.until(lambda: not site.ceph.mirror.primaries(FSID))
    site.second_site.is_lost = True
    site.command(plan, "cancel")
    with pytest.raises(Conflict) as refusal:
        site.command(plan, "cancel")
    assert codes(refusal) == ["io_blocked"]
    assert site.call("GET", plan)["operation"]["state"] == "cancelling"
    assert site.command(plan, "cancel", accept_risks=["io_blocked"])["state"] == "cancelled"


@pytest.mark.refuses("recovery_plan failback")
def test_a_failback_that_would_replace_the_newest_writes_is_refused(site, plan):
    site.wait(20)
    site.monitor.is_lost = True
    site.command(plan, "failover", accept_risks=["writes_lost"])
    ended(site, plan)
    site.monitor.is_lost = False
    with pytest.raises(Conflict) as refusal:
        site.command(plan, "failback", to=SECOND)
    assert codes(refusal) == ["discards_newest"]
    assert site.ceph.mirror.primaries(SECOND) == [*NAMES]


@pytest.mark.parametrize(("free", "expected"), [(150, ["io_blocked"]), (250, [])])
def test_a_failback_needs_room_for_the_kept_image_and_the_new_copy(
    site, plan, monkeypatch, free, expected
):
    site.ceph.mirror.facts = {(SECOND, "disk-a"): {"size": 100}}
    monkeypatch.setattr(room, "why_figures_are_missing", lambda *_: None)
    monkeypatch.setattr(room, "usage_of", lambda *_: Space(stored=100, max_avail=free))
    site.wait(20)
    site.monitor.is_lost = True
    site.command(plan, "failover", accept_risks=["writes_lost"])
    ended(site, plan)
    site.monitor.is_lost = False
    risks = site.command(plan, "preview", kind="failback")["risks"]
    assert [risk["code"] for risk in risks] == expected


def test_the_images_of_a_namespace_that_the_plan_lacks_are_not_overlooked(site, plan):
    def verdict():
        checks = site.command(plan, "check")["checks"]
        return next(check["verdict"] for check in checks if check["name"] == "not_mirrored")

    site.ceph.mirror.others = [{"pool": 1, "namespace": "tenant", "id": "c", "name": "disk"}]
    assert verdict()["state"] == "warning"
    assert verdict()["reason"].endswith("exclude data/tenant/*")
    site.call("PATCH", plan, excluded=["data/tenant/*"])
    assert verdict()["state"] == "ok"


def test_a_client_that_appears_later_holds_all_images_back(site, plan):
    site.pause()
    site.command(plan, "switch")
    site.ceph.mirror.clients = ["10.0.0.5:0/1"]
    site.pause(False)
    site.wait(40)
    (work,) = site.work("recovery")
    assert (work.state, site.ceph.mirror.primaries(FSID)) == ("needs_person", [*NAMES])
    assert "Stop the clients of data/disk-a" in work.status
    site.ceph.mirror.clients = []
    assert ended(site, plan)["state"] == "complete"


def test_repeated_failures_halt_it_until_it_is_resumed(site, plan):
    site.failing = {"calamari rbd mirror change_many"}
    site.command(plan, "switch")
    site.until(lambda: site.call("GET", plan)["operation"]["state"] == "halted")
    site.failing = set()
    site.command(plan, "resume")
    assert ended(site, plan)["state"] == "complete"


@pytest.mark.parametrize(
    ("change", "error", "field"),
    [
        ({"secondary": FSID}, Invalid, "secondary"),
        ({"primary": "5c3aa5c4-d5d4-4d0a-b8a0-b2a6f3a5d009"}, Invalid, "primary"),
        ({"namespaces": []}, Invalid, "namespaces"),
        ({"namespaces": ["a/b/c"]}, Invalid, "namespaces"),
        ({"namespaces": ["data"]}, Conflict, "namespaces"),
        ({"name": "dr"}, Conflict, "name"),
    ],
)
def test_a_bad_plan_is_refused_with_its_field(site, plan, change, error, field):
    body = {"name": "more", "primary": FSID, "secondary": SECOND, "namespaces": ["other"]}
    with pytest.raises(error) as refusal:
        site.call("POST", "recovery_plan", **body | change)
    assert refusal.value.field == field
    assert [row["id"] for row in site.call("GET", "recovery_plan")] == ["dr"]


@pytest.mark.parametrize("lost", ["monitor", "second_site"])
def test_no_verdict_is_ok_while_either_cluster_is_lost(site, plan, lost):
    def states():
        row = site.call("GET", plan)
        judged = [row, *row["checks"], *site.call("GET", f"{plan}/images")]
        return {part["verdict"]["state"] for part in judged}

    site.command(plan, "check")
    assert "ok" in states()
    getattr(site, lost).is_lost = True
    assert "ok" not in states()
    site.command(plan, "check")
    assert "ok" not in states()


def test_the_plan_shows_the_new_primaries_as_soon_as_a_switch_has_ended(site, plan):
    site.command(plan, "switch")
    ended(site, plan)
    assert [row["primary_in"] for row in site.call("GET", f"{plan}/images")] == [[SECOND]] * 2
    assert site.call("GET", plan)["active"] == SECOND


def test_a_failback_goes_to_the_cluster_that_was_lost_even_if_that_is_the_secondary(site, plan):
    site.command(plan, "switch")
    ended(site, plan)
    site.wait(20)
    site.second_site.is_lost = True
    site.command(plan, "failover", accept_risks=["writes_lost"])
    ended(site, plan)
    site.second_site.is_lost = False
    preview = site.command(plan, "preview", kind="failback")
    assert (preview["to"], preview["risks"]) == (SECOND, [])
