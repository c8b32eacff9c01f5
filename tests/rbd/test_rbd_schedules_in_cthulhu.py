"""Snapshot schedules make one snapshot for each slot, and delete only their own."""

from __future__ import annotations

import gevent
import pytest

from cthulhu.cluster.connected import ReadOnly
from cthulhu.cluster.monitor import ClusterMonitor
from cthulhu.errors import CalamariError, Conflict, MissingCap
from cthulhu.requests import driver
from cthulhu.storage.rbd import schedule_runs, schedules
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.service.world import FSID

from .scheduled_images import Scheduled, times

pytestmark = pytest.mark.thorough


@pytest.fixture
def it(tmp_path, monkeypatch, transactional_db):
    scheduled = Scheduled(tmp_path, monkeypatch)
    yield scheduled
    scheduled.stop()


def run_hourly(it, runs):
    for number in range(runs):
        it.tick(hours=min(number, 1))


def test_it_runs_daily_from_its_start_and_asks_nothing_in_between(it):
    image = it.add("a")
    row = it.create(pool="rbd", interval=86400, start="2030-01-31T03:00:00+01:00")
    assert (row["state"], row["next_run"]) == ("new", "2030-01-31T02:00:00+00:00")
    it.tick(minutes=59)
    assert it.jobs == ["ceph.rbd_images"]  # for the warning in the reply
    it.tick(seconds=65)
    assert [each["name"] for each in image["snapshots"]] == [
        f"{row['snapshot_prefix']}20300131T020000Z"
    ]
    it.jobs.clear()
    it.tick(hours=23)
    row = it.row()
    assert it.jobs == []
    assert (row["state"], row["created"], row["next_run"]) == ("ok", 1, "2030-02-01T02:00:00+00:00")


def test_in_a_read_only_cluster_it_asks_nothing_and_can_only_be_disabled(it, monkeypatch):
    it.add("a")
    it.create(pool="rbd")
    monkeypatch.setattr(ClusterMonitor, "read_only", ReadOnly("The key is read-only", "ceph …"))
    it.jobs.clear()
    run_hourly(it, 2)
    assert (it.jobs, it.row()["error"].startswith("The key is read-only")) == ([], True)
    for change in (lambda: it.create(image="rbd/a"), lambda: it.patch(keep=5)):
        with pytest.raises(MissingCap):
            change()
    assert not it.patch(enabled=False)["enabled"]


def test_only_its_own_old_snapshots_are_deleted_but_not_protected_or_cloned_ones(it):
    image = it.add("a")
    prefix = it.create(image="rbd/a", keep=4)["snapshot_prefix"]
    others = ["mine", "scheduled-000000000000-20200101T000001Z", f"{prefix}20200101T000000Z.kept"]
    for name in others:
        it.snapshot(image, name)
    run_hourly(it, 4)
    protected, cloned = image["snapshots"][3:5]
    protected["protected"] = True
    it.add(
        "clone", parent={"pool": 1, "namespace": "", "id": image["id"], "snapshot": cloned["id"]}
    )
    it.patch(keep=1, allow_deletion=True)
    it.tick(hours=1)
    assert times(image) == [*others, "31T0100", "31T0200", "31T0500"]
    assert (it.row()["deleted"], it.events()) == (2, [])


def test_a_failing_image_keeps_its_snapshots_and_stops_no_other(it):
    images = [it.add(name) for name in "abc"]
    it.create(pool="rbd", keep=1)
    it.tick()
    it.refused = {("create", "a"), ("create", "b")}
    it.tick(hours=1)
    assert [times(each) for each in images] == [["31T0100"], ["31T0100"], ["31T0200"]]
    row = it.row()
    assert (row["state"], row["created"], row["deleted"]) == ("failed", 1, 1)
    assert row["error"] == "rbd/a: Read-only file system (and 1 more images)"
    (warning,) = it.events()
    assert "rbd/b: Read-only" in warning
    it.refused = set()
    it.tick(hours=1)
    assert [times(each) for each in images] == [["31T0300"]] * 3
    assert "works again" in it.events("RECOVERY")[0]


def test_nothing_is_deleted_by_a_stale_list_or_if_a_kept_snapshot_went_meanwhile(it):
    image = it.add("a")
    it.create(image="rbd/a")
    run_hourly(it, 2)
    it.before_change = image["snapshots"].pop
    it.tick(hours=1)
    assert times(image) == ["31T0100", "31T0300"]
    it.before_change, it.unread = lambda: None, ["2/"]
    it.tick(hours=1)
    it.tick(hours=1)
    assert times(image) == ["31T0100", "31T0300", "31T0400", "31T0500"]
    (warning,) = it.events()
    assert "stale" in warning


def test_it_follows_renames_and_never_takes_another_image_or_pool_of_the_name(it):
    image = it.add("a")
    it.create(image="rbd/a")
    image["name"], other, it.pools[1] = "b", it.add("a"), "fast"
    it.report()
    it.tick()
    assert (it.row()["image"], times(image)) == ("fast/b", ["31T0100"])
    image["trash"] = {}
    it.tick(hours=1)
    assert it.row()["error"] == "Image b is in the trash, or no longer exists"
    it.pools, other["pool"] = {2: "fast"}, 2
    it.report()
    it.tick(hours=1)
    assert "Pool fast was deleted" in it.row()["error"]
    assert (times(image), times(other), len(it.events())) == (["31T0100"], [], 1)


def test_images_that_cannot_take_a_snapshot_are_skipped_and_named(it):
    it.add("good", "ns")
    it.add("damaged", error="Its header is damaged")
    it.add("migrating", migration="executing")
    it.add("copy", mirroring={"mode": "snapshot", "state": "enabled", "primary": False})
    it.add("calamari-unfinished-1")
    it.add("a/b")
    it.add("deleted", trash={})
    half = it.add("half")
    half["metadata"] = {"calamari.rollback": f"{half['id']}@s"}
    it.create(pool="rbd")
    it.tick()
    row = it.row()
    assert [name for _, name, _ in it.executed] == ["good"]
    assert (row["state"], row["problem_count"]) == ("ok", 6)
    assert row["problems"][0] == {
        "image": "rbd/damaged",
        "message": "Its header is damaged",
        "failed": False,
    }
    it.create(image="rbd/migrating")
    it.tick()
    assert it.row()["error"] == "rbd/migrating: It is being migrated"


@pytest.mark.parametrize(("namespace", "covered"), [("", "a"), ("ns", "b"), (None, "ab")])
def test_a_namespace_limits_it(it, namespace, covered):
    it.add("a")
    it.add("b", "ns")
    it.create(pool="rbd", namespace=namespace)
    it.tick()
    assert "".join(name for _, name, _ in it.executed) == covered


def test_one_run_makes_up_for_downtime_and_none_for_a_pause(it):
    image = it.add("a")
    it.create(pool="rbd", keep=9)
    it.tick()
    before = it.row()
    it.restart()
    assert it.row() == before
    it.tick(hours=5, minutes=30)
    it.tick(minutes=1)
    assert it.patch(enabled=False)["next_run"] is None
    it.tick(hours=3)
    assert it.patch(enabled=True)["next_run"] == "2030-01-31T10:00:00+00:00"
    it.tick()
    assert times(image) == ["31T0100", "31T0600"]


def test_a_crash_makes_no_second_snapshot(it, monkeypatch):
    monkeypatch.setattr(driver, "RETRY", 0.001)
    monkeypatch.setattr(driver, "RETURN_TIMEOUT", 0.02)
    image = it.add("a")
    it.create(pool="rbd", keep=1)
    it.tick()
    it.is_silent = True
    it.tick(wait=False, hours=1)
    wait_for(lambda: len(it.executed) == 3)
    it.is_silent = False
    it.restart()
    it.tick(minutes=1)
    assert (times(image), len(it.executed), it.row()["state"]) == (["31T0200"], 3, "ok")


def test_a_run_waits_for_a_cluster_that_does_not_answer_and_warns_once(it):
    image = it.add("a")
    it.cannot_list = True
    it.create(pool="rbd", interval=86400)
    it.tick()
    assert (it.row()["state"], it.events()) == ("new", [])
    it.tick(minutes=5)
    it.tick(minutes=5)
    assert (it.row()["state"], len(it.events())) == ("failed", 1)
    it.cannot_list = False
    it.tick(minutes=1)
    assert (times(image), it.row()["state"]) == (["31T0100"], "ok")


def test_runs_do_not_pile_up_behind_a_request_that_never_ends(it):
    it.add("a")
    it.create(pool="rbd", interval=300)
    it.is_silent = True
    for _ in range(5):
        it.tick(wait=False, minutes=5)
        gevent.sleep(0.01)
    assert (it.row()["state"], it.jobs.count("ceph.rados_commands")) == ("running", 1)
    it.tick(hours=1)
    assert "did not finish" in it.row()["error"]
    assert it.row()["next_run"] == "2030-01-31T02:30:00+00:00"


def test_many_images_share_few_requests_of_which_two_run_at_a_time(it, monkeypatch):
    monkeypatch.setattr(schedule_runs, "MAX_COMMANDS", 20)
    images, running = [it.add(f"i{number}") for number in range(50)], []
    for _ in range(4):
        it.create(pool="rbd")
    it.before_change = lambda: running.append(len(it.manager.requests.under_way(FSID)))
    it.tick()
    assert (len(running), max(running)) == (4 * 3, 2)
    assert {len(each["snapshots"]) for each in images} == {4}


def test_deleting_a_schedule_ends_its_run_and_leaves_its_snapshots(it, monkeypatch):
    monkeypatch.setattr(schedule_runs, "MAX_COMMANDS", 1)
    images = [it.add(name) for name in "ab"]
    it.create(pool="rbd")
    it.before_change = lambda: it.service.write("DELETE", it.path, FSID)
    it.tick()
    it.restart()
    it.tick(hours=1)
    assert [times(each) for each in images] == [["31T0100"], []]
    assert it.service.get("rbd_schedule", FSID) == []


def test_a_forgotten_cluster_keeps_its_schedules(it):
    image = it.add("a")
    it.create(pool="rbd")
    it.service.write("DELETE", f"cluster/{FSID}")
    it.tick(hours=1)
    it.restart()
    it.tick()
    assert (times(image), it.events()) == (["31T0200"], [])


@pytest.mark.refuses("rbd_schedule update")
def test_whatever_deletes_snapshots_earlier_must_be_allowed(it):
    it.create(pool="rbd", keep=5, start="2030-01-01T00:30:00Z")
    for change in ({"keep": 4}, {"interval": 3599}, {"start": "2030-01-31T01:01:00Z"}):
        with pytest.raises(Conflict) as refusal:
            it.patch(**change)
        assert ([risk.code for risk in refusal.value.risks], it.row()["keep"]) == (["data_lost"], 5)
    assert it.patch(keep=4, accept_risks=["data_lost"])["keep"] == 4
    assert it.patch(keep=6, interval=3600, start="2030-01-01T00:45:00Z")["keep"] == 6
    assert it.patch(keep=1, interval=300, allow_deletion=True)["keep"] == 1


def test_bad_input_is_refused_with_its_field(it, monkeypatch):
    monkeypatch.setattr(schedules, "MAX_SCHEDULES", 0)
    for body, expected in (
        ({}, (400, "image")),
        ({"pool": "rbd", "image": "rbd/a"}, (400, "image")),
        ({"image": "rbd/none"}, (404, "image")),
        ({"pool": "none"}, (404, "pool")),
        ({"pool": "rbd", "namespace": "none"}, (404, "namespace")),
        ({"pool": "rbd", "interval": 299}, (400, "interval")),
        ({"pool": "rbd", "keep": 0}, (400, "keep")),
        ({"pool": "rbd", "keep": True}, (400, "keep")),
        ({"pool": "rbd", "enabled": "maybe"}, (400, "enabled")),
        ({"pool": "rbd", "start": "2030-01-31T02:00"}, (400, "start")),
        ({"pool": "rbd", "start": "9999-12-31T23:00-05:00"}, (400, "start")),
        ({"pool": "rbd"}, (409, None)),
    ):
        with pytest.raises(CalamariError) as refusal:
            it.create(**body)
        assert (refusal.value.status, refusal.value.field) == expected
