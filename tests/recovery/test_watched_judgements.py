"""The age of a directory or zone is never younger than what the readings prove."""

from __future__ import annotations

import pytest

from calamari_agent.protocol.problems import CommandError
from calamari_agent.s3 import data_markers
from cthulhu.errors import Invalid
from cthulhu.recovery import directories, watched, zones
from cthulhu.recovery.directories import Mirroring, Side, Snapshot
from cthulhu.recovery.plan import RecoveryPlan
from cthulhu.recovery.zone_progress import Feed, Heads, Progress, Shard, Source

NOW, TARGET_AGE, WINDOW = 10_000.0, 900, 30
LOST = Side(error="berlin cannot be read")


def side(*snapshots: Snapshot) -> Side:
    return Side({"/p": snapshots})


def judge_directory(source: Side, target: Side, last: float = 0.0, **more):
    copy_time, verdict = directories.judge(
        Mirroring(source, target, **more), "/p", last, TARGET_AGE, NOW
    )
    return copy_time, verdict.state, verdict.reason


def test_a_copy_is_as_old_as_its_original_however_late_it_arrived():
    source = side(Snapshot(2, 5000), Snapshot(3, 9900))
    found = judge_directory(source, side(Snapshot(7, 9950, source_id=2)), states={"/p": "stalled"})
    assert found[:2] == (5000, "warning")
    assert found[2].endswith("No cephfs-mirror daemon is running")


def test_a_snapshot_that_cephfs_mirror_has_not_made_is_no_copy():
    found = judge_directory(side(Snapshot(2, 9900)), side(Snapshot(2, 9900)), last=9000)
    assert found == (0, "warning", "No snapshot of it is in both clusters")


def test_a_recent_copy_of_a_directory_that_was_removed_from_mirroring_is_a_warning():
    sides = side(Snapshot(2, 9900)), side(Snapshot(7, 9950, source_id=2))
    assert judge_directory(*sides, states={"/p": "mapped"}) == (9900, "ok", "")
    assert judge_directory(*sides, states={"/p": None}) == (9900, "warning", "It is not mirrored")
    assert judge_directory(*sides, why_no_states="no manager") == (9900, "unknown", "no manager")


@pytest.mark.parametrize(
    ("source", "target", "state"),
    [
        (LOST, side(Snapshot(7, 9950, source_id=3)), "unknown"),
        (LOST, side(Snapshot(7, 5050, source_id=2), Snapshot(8, 9950)), "warning"),
        (side(Snapshot(2, 5000), Snapshot(3, 9900)), LOST, "unknown"),
        (side(Snapshot(2, 5000)), LOST, "warning"),
        (LOST, LOST, "unknown"),
    ],
)
def test_one_side_alone_can_prove_only_that_a_directory_is_late(source, target, state):
    assert judge_directory(source, target, last=5000)[:2] == (5000, state)


def feed(*shards: Shard, state: str = "sync") -> Feed:
    return Feed("data", Source("1", "berlin", "europe"), state, len(shards), [*shards])


def compare(progress: Progress, position: Feed, heads: list[str], at: float) -> None:
    progress.note_heads(Heads(heads, window=WINDOW), at)
    progress.note_markers(position)


def judge_zone(position: Feed, progress: Progress, last: float = 0.0, error: str = ""):
    lag = zones.lag_of(position, progress, error)
    copy_time, verdict = zones.judge([lag], last, TARGET_AGE, NOW)
    return copy_time, verdict.state


@pytest.mark.parametrize(
    ("position", "why"),
    [
        (feed(state="init"), "has never begun"),
        (feed(), "has never begun"),
        (feed(Shard(0, ""), state="building-full-sync-maps"), "has not finished"),
        (feed(Shard(0, "5"), Shard(1, "bucket", is_incremental=False)), "has not finished"),
    ],
)
def test_a_zone_has_no_copy_before_its_first_sync_has_finished(position, why):
    copy_time, verdict = zones.judge([zones.Lag(incomplete=position.why_incomplete)], 9990, 60, NOW)
    assert (copy_time, verdict.state) == (0, "warning")
    assert verdict.reason.endswith(why)


def test_an_idle_zone_is_current_but_for_what_may_not_be_logged_yet():
    position, progress = feed(Shard(0, "5", applied_at=100), Shard(1, "")), Progress()
    compare(progress, position, ["5", ""], NOW)
    assert judge_zone(position, progress) == (NOW - WINDOW, "ok")


def test_a_busy_zone_that_is_always_behind_has_what_the_last_reading_saw():
    progress = Progress()
    compare(progress, feed(Shard(0, "1"), Shard(1, "1")), ["2", "1"], NOW - 60)
    position = feed(Shard(0, "2"), Shard(1, "1"))
    compare(progress, position, ["2", "2"], NOW)
    assert judge_zone(position, progress) == (NOW - 60 - WINDOW, "ok")


def test_the_first_missing_entry_gives_the_age_and_is_looked_up_once():
    shard, progress = Shard(0, ""), Progress()
    compare(progress, feed(shard), ["9"], NOW)
    assert judge_zone(feed(shard), progress) == (0, "unknown")
    assert progress.to_look_up(feed(shard), NOW - 450) == [shard]
    progress.note_next_entry(shard, 7000)
    assert judge_zone(feed(shard), progress) == (7000 - WINDOW, "warning")
    assert progress.to_look_up(feed(shard), NOW - 450) == []


def test_a_shard_that_retries_gets_no_younger_although_its_marker_moves():
    progress = Progress()
    compare(progress, feed(Shard(0, "1")), ["1"], 5000)
    position = feed(Shard(0, "9", applied_at=NOW, retries=1))
    compare(progress, position, ["9"], NOW)
    assert judge_zone(position, progress) == (5000 - WINDOW, "warning")
    assert judge_zone(position, Progress()) == (0, "warning")


@pytest.mark.parametrize(("head", "state"), [("1", "unknown"), ("2", "warning")])
def test_without_the_primary_a_zone_is_late_if_it_is_known_to_lack_a_change(head, state):
    position, progress = feed(Shard(0, "1", applied_at=4000)), Progress()
    compare(progress, position, [head], 5000)
    assert judge_zone(position, progress, last=4500, error="lost") == (4500, state)


def test_the_status_objects_of_ceph_20_are_read_as_radosgw_admin_prints_them():
    info = bytes.fromhex("02010e000000020004000000cb35b49f5c8e786e")
    marker = "00000000000000000000:00000000000000000512"
    shard = bytes.fromhex("01014b000000010029000000") + marker.encode()
    shard += bytes(20) + bytes.fromhex("3f0d3a6b586c001d")
    assert data_markers.decode_info(info) == ("sync", 4)
    assert data_markers.decode_marker(shard) == {
        "is_incremental": True,
        "marker": marker,
        "applied_at": pytest.approx(1798966591.486567, abs=1e-5),
    }
    for unreadable in (shard[:-1], b"\x03\x02" + shard[2:]):
        with pytest.raises(CommandError):
            data_markers.decode_marker(unreadable)


@pytest.mark.parametrize(
    "names", [["home"], ["home:p"], [":/p"], ["home:/../p"], ["a:/p/.snap/x"], ["a:/p", "a:/p/"]]
)
def test_a_malformed_directory_is_refused(names):
    with pytest.raises(Invalid) as refusal:
        watched.check_names(names, [])
    assert refusal.value.field == "directories"


@pytest.mark.parametrize("names", [[""], ["--help"], ["a\nb"], ["a", "a"]])
def test_a_malformed_zone_is_refused(names):
    with pytest.raises(Invalid) as refusal:
        watched.check_names(["home:/", "home:/a b:c"], names)
    assert refusal.value.field == "zones"


def test_a_plan_without_directories_and_zones_asks_no_cluster(caplog):
    sites = {"fsid": "1", "secondary": "2", "active": "1", "cluster_names": {}}
    plan = RecoveryPlan(id="1", created_at=0, name="vms", target_age=60, drill_budget=0, **sites)
    assert watched.read_directories(plan, None, None) == []
    assert watched.read_zones(plan, None, None) == []
    assert not caplog.records
