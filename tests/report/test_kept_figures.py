"""Growth, incidents, maintenance and drills stay in the report when their sources have expired."""

from __future__ import annotations

from datetime import datetime

import pytest
import whisper

from calamari_api.resources import recovery_plan
from calamari_api.resources.work import Kind
from calamari_client.report_text import report_text
from cthulhu.recovery.operation import Operation, Turn
from cthulhu.wire import HIDDEN_SCOPES
from cthulhu.work.claims import Work
from cthulhu.work.register import Source
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.service.world import FSID

pytestmark = pytest.mark.thorough

GIB, DAY = 2**30, 86400


def add_work(manager, work):
    manager.work.sources.append(Source(Kind.MAINTENANCE, lambda _: work, list))


def test_growth_and_forecast_outlast_the_metrics(scripted):
    path = scripted.manager.config.whisper_path / f"ceph/cluster/{FSID}/df/total_used_raw_bytes.wsp"
    path.parent.mkdir(parents=True)
    whisper.create(str(path), [(3600, 2400)])
    whisper.update_many(str(path), [(scripted.now - n * DAY, (35 - n) * GIB) for n in range(9)])
    for used in (35, 37):
        scripted.beat(5, status={"pgmap": {"bytes_used": used * GIB, "bytes_total": 100 * GIB}})
        scripted.manager.reports.record()
    scripted.manager.reports.record()
    path.unlink()
    scripted.restart()
    row = scripted.row()
    assert (row["growth"]["grown_bytes"], row["forecast"]["bytes_per_day"]) == (2 * GIB, GIB)
    full_at = datetime.fromisoformat(row["forecast"]["full_at"])
    assert full_at.timestamp() == pytest.approx(scripted.now + 60 * DAY, abs=3600)
    assert f"full on {full_at:%Y-%m-%d}" in report_text([row])
    assert scripted.row(**{HIDDEN_SCOPES: "metrics"})["forecast"] is None


def test_activities_outlast_their_cluster_and_follow_the_role(scripted):
    manager = scripted.manager
    scripted.beat(5)
    scripted.show(flags="pauserd,pausewr")
    wait_for(lambda: manager.incidents.open_row(FSID, ()))
    manager.incidents.close(FSID, manager.incidents.open_row(FSID, ()).id, "otto")
    work = [Work(kind=Kind.MAINTENANCE, object="n1", headline="Maintenance of\nn1")]
    add_work(manager, work)
    manager.recovery.operations.by_id["1"] = Operation(
        **dict.fromkeys(("id", "plan", "other", "user"), "1"),
        fsid=FSID,
        created_at=scripted.now,
        ended_at=scripted.now,
        kind=recovery_plan.Kind.DRILL,
        headline="Drill of vms",
        turns=[Turn(spec="a/b", stage=recovery_plan.Stage.DIFFERS)],
    )
    manager.reports.record()
    scripted.restart()
    add_work(scripted.manager, work)
    scripted.show()
    scripted.manager.reports.record()
    assert [entry["ended_at"] for entry in scripted.row()["maintenance"]] == [None]
    work.clear()
    scripted.manager.reports.record()
    scripted.manager.forget_cluster(FSID)
    row = scripted.row()
    for topic in ("incidents", "maintenance", "drills"):
        assert [bool(entry["ended_at"]) for entry in row[topic]] == [True]
    assert row["incidents"][0]["outcome"]
    assert "FAILED: Drill of vms" in report_text([row])
    assert "Maintenance of\\nn1" in report_text([row])
    limited = scripted.row(**{HIDDEN_SCOPES: "rbd"})
    assert (limited["drills"], limited["incidents"][0]["outcome"]) == ([], None)


def test_a_month_keeps_a_limited_number_of_activities(scripted, monkeypatch):
    monkeypatch.setattr("cthulhu.persistence.reports.MAX_ACTIVITIES", 2)
    work = [Work(kind=Kind.MAINTENANCE, object=name, headline=name) for name in "abc"]
    add_work(scripted.manager, work)
    scripted.manager.reports.record()
    assert len(scripted.row()["maintenance"]) == 2


def test_the_health_history_keeps_the_worst_message_across_a_restart(scripted):
    def report(percent, pgs, osds):
        degraded = {"message": f"objects degraded ({percent}%), {pgs} pgs degraded", "count": pgs}
        down = {"message": f"{osds} osds down", "count": osds}
        scripted.show(checks={"PG_DEGRADED": {"summary": degraded}, "OSD_DOWN": {"summary": down}})

    report(9.5, 4, 1)
    report(33.333, 6, 2)
    scripted.restart()
    report(2.8, 8, 1)
    scripted.show()
    rows = scripted.calls.get("health_history", FSID, page=1)["results"]
    worst = {"objects degraded (33.333%), 6 pgs degraded", "2 osds down"}
    assert {row["message"] for row in rows if row["to"]} == worst
