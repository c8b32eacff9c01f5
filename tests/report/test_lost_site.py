"""The report has each loss of contact, the time before the connection, and a failover's loss."""

from __future__ import annotations

import pytest

from calamari_api.resources.recovery_plan import Kind, Stage
from calamari_client.report_text import report_text
from cthulhu.base.clock import from_epoch, iso
from cthulhu.persistence.models import ReportPartRecord
from cthulhu.recovery.operation import Operation, Turn
from cthulhu.wire import HIDDEN_SCOPES
from tests.fixtures.service.world import FSID

pytestmark = pytest.mark.thorough


def stay_silent(scripted, seconds):
    scripted.manager.gateway._error = None  # no salt-gateway runs here
    for _ in range(seconds // 5):
        scripted.now += 5
        scripted.manager.problems.look()


def come_back(scripted):
    scripted.beat(5)
    scripted.manager.problems.look()
    scripted.manager.reports.record()


def losses(scripted, **query):
    rows = scripted.row(**query)["contact_losses"]
    return [(row["started_at"], row["ended_at"]) for row in rows]


def span(since, seconds):
    return iso(from_epoch(since)), iso(from_epoch(since + seconds))


def test_each_loss_lasts_from_heartbeat_to_heartbeat_even_if_no_pass_saw_it(scripted):
    expected = []
    for seconds in (300, 100):
        scripted.beat(60)
        expected.append(span(scripted.now, seconds + 5))
        stay_silent(scripted, seconds)
        come_back(scripted)
    assert losses(scripted) == losses(scripted, **{HIDDEN_SCOPES: "task"}) == expected
    assert "Losses of contact:  2" in report_text([scripted.row()])


def test_a_loss_across_a_restart_is_one_and_a_stopped_server_is_none(scripted):
    scripted.beat(60)
    lost_at = scripted.now
    scripted.manager.cluster(FSID).save()
    stay_silent(scripted, 100)
    scripted.manager.reports.record()
    assert losses(scripted) == [(iso(from_epoch(lost_at)), None)]
    scripted.restart()
    scripted.manager.reports.record()
    stay_silent(scripted, 100)
    come_back(scripted)
    scripted.restart()
    scripted.now += 600
    scripted.manager.reports.record()
    come_back(scripted)
    assert losses(scripted) == [span(lost_at, 205)]


def test_the_time_before_the_connection_is_a_part_of_the_unobserved_time(scripted):
    scripted.beat(60)
    scripted.manager.reports.record()
    scripted.restart()
    scripted.jump(scripted.now + 120)
    row = scripted.row()
    assert (row["before_connection_seconds"], row["unobserved_seconds"]) == (3600, 3720)
    assert "Unobserved:         2.0 min\n  Before connection:  60.0 min" in report_text([row])
    earlier = scripted.row(scripted.month.plus(-1))
    assert earlier["before_connection_seconds"] == earlier["total_seconds"]
    scripted.jump(scripted.month.end + 60)
    assert scripted.row(scripted.month.plus(1))["before_connection_seconds"] == 0


def test_a_cluster_from_a_release_without_the_report_was_not_connected_just_now(scripted):
    scripted.manager.cluster(FSID).save()
    scripted.restart()
    assert not ReportPartRecord.objects.exists()
    scripted.beat(60)
    assert scripted.row()["before_connection_seconds"] == 0


def test_a_failover_is_shown_with_its_loss_and_apart_from_maintenance(scripted):
    start = scripted.month.start
    scripted.manager.recovery.operations.by_id["1"] = Operation(
        **dict.fromkeys(("id", "plan", "other", "user"), "1"),
        fsid=FSID,
        created_at=scripted.now,
        ended_at=scripted.now,
        kind=Kind.FAILOVER,
        headline="Failing over",
        turns=[
            Turn(spec="a/1", stage=Stage.DONE, lost_since=start + 120),
            Turn(spec="a/2", stage=Stage.DONE, lost_since=start + 60),
            Turn(spec="a/3", stage=Stage.DONE, request="its promotion"),
            Turn(spec="a/5", stage=Stage.DONE),
            Turn(spec="a/4", stage=Stage.SKIPPED, lost_since=start),
        ],
    )
    scripted.manager.reports.record()
    loss = (
        f"Writes since {scripted.month}-01 00:01:00 UTC may be lost in 2 images. "
        "The loss in 1 image is not known"
    )
    row = scripted.row()
    assert [(work["is_failover"], work["loss"]) for work in row["maintenance"]] == [(True, loss)]
    assert f"{loss}\n  Maintenance:        none recorded" in report_text([row])
    assert scripted.row(**{HIDDEN_SCOPES: "rbd"})["maintenance"] == []
