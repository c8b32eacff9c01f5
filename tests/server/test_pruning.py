"""What has expired is deleted in batches, and everything else stays."""

from __future__ import annotations

import os
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from django.contrib.sessions.models import Session

from calamari_agent import async_programs
from calamari_agent.settings import Settings
from calamari_ctl import failures
from calamari_rest.sessions import SessionStore
from cthulhu.base.clock import now
from cthulhu.incidents import incidents
from cthulhu.persistence import history, pruning
from cthulhu.persistence.models import (
    EventRecord,
    EvidenceRecord,
    HealthCheckRecord,
    HostReportRecord,
    IncidentRecord,
    PastStateRecord,
)
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, config


@pytest.fixture(autouse=True)
def _small_batches(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pruning, "BATCH_ROWS", 2)
    monkeypatch.setattr(pruning, "PAUSE_SECONDS", 0)


def ago(days: float) -> datetime:
    return now() - timedelta(days=days)


def test_one_pass_prunes_the_tables_of_the_core_and_of_the_features(
    calls: Service, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(incidents, "MAX_ENDED_INCIDENTS", 2)
    manager = calls.manager
    manager.cluster_table.add_new(FSID, "ceph")
    manager.hooks.on_prune.insert(0, lambda: 1 / 0)
    for days in (370, 369, 368, 367, 366, 364):
        EventRecord.objects.create(when=ago(days), severity=5, message=str(days))
        HealthCheckRecord.objects.create(fsid=FSID, since=ago(400), until=ago(days))
    HealthCheckRecord.objects.create(fsid=FSID, since=ago(400))
    opened = IncidentRecord.objects.create(fsid=FSID, data={})
    ended = [
        IncidentRecord.objects.create(fsid=FSID, ended_at=ago(days), data={})
        for days in (3, 2, 1, 91)
    ]
    for incident in ended:
        EvidenceRecord.objects.create(incident=incident, name="round0", data=b"")
    for days, is_whole in ((34, True), (33, False), (32, False), (31, True), (29, False)):
        history.add(FSID, "osd_map", ago(days), is_whole, b"x")

    manager.retention.prune()

    assert [*EventRecord.objects.values_list("message", flat=True)] == ["364"]
    assert HealthCheckRecord.objects.count() == 2
    assert {*IncidentRecord.objects.all()} == {opened, ended[1], ended[2]}
    assert EvidenceRecord.objects.count() == 2
    assert [it.is_whole for it in PastStateRecord.objects.order_by("id")] == [True, False]


def test_a_past_state_can_be_opened_between_two_batches(db: None) -> None:
    for days, is_whole in ((34, True), (33, False), (32, False), (31, True)):
        history.add(FSID, "osd_map", ago(days), is_whole, b"x")
    first = history.first_needed(FSID, "osd_map", ago(30), 1000)
    assert history.forget_before(FSID, "osd_map", first) == 2
    assert len(history.up_to(FSID, "osd_map", ago(31.5))) == 1


def test_the_report_of_a_host_goes_after_its_server(calls: Service) -> None:
    manager = calls.manager
    reports: dict[str, Any] = manager.hosts.reports()
    for name in ("kept.example.com", "deleted.example.com"):
        calls.server_says(name)
        reports[name] = HostReportRecord.objects.create(minion_id=name, report={})
    manager.servers.delete("deleted.example.com")
    manager.retention.prune()
    stored = manager.store.run(lambda: [it.minion_id for it in HostReportRecord.objects.all()])
    assert stored == [*reports] == ["kept.example.com"]


def test_expired_sessions_are_deleted(db: None) -> None:
    for days in (3, 2, 1, -1):
        Session.objects.create(session_key=f"key{days}", expire_date=ago(days))
    SessionStore.clear_expired()
    assert [it.session_key for it in Session.objects.all()] == ["key-1"]


def test_only_the_last_reports_of_failures_are_kept(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(failures, "KEPT_REPORTS", 2)
    settings = config(tmp_path)
    directory = settings.state_dir / "failures"
    directory.mkdir(parents=True)
    for name in ("2001.json", "2002.json"):
        (directory / name).touch()
    answer = failures.write_failure(settings, ["status"])
    older, newest = sorted(directory.iterdir())
    assert older.name == "2002.json"
    assert str(newest) in answer


def test_the_output_of_a_program_that_never_ended_expires_too(tmp_path: Path) -> None:
    settings = Settings(state_dir=tmp_path)
    for key, days in (("killed", 8), ("running", 6)):
        marker = async_programs.directory_of(settings, key) / "active"
        marker.parent.mkdir(parents=True)
        marker.touch()
        os.utime(marker, (ago(days).timestamp(),) * 2)
    async_programs._prune(settings)
    assert [it.name for it in (tmp_path / "programs").iterdir()] == ["running"]
