"""Writes the past of busy clusters into the database of `CALAMARI_CONFIG`. Django must be set up."""

from __future__ import annotations

import uuid
from collections.abc import Callable, Iterable, Iterator, Sequence
from datetime import datetime, timedelta
from operator import attrgetter

import msgspec
from django.contrib.sessions.models import Session
from django.db import connection, models, transaction

from calamari_api.resources.report import ReportActivity
from cthulhu.base.clock import iso, now
from cthulhu.incidents.record import Incident
from cthulhu.maintenance.keeper import KEPT_RESERVATIONS
from cthulhu.persistence import reports
from cthulhu.persistence.models import (
    EvidenceRecord,
    IncidentRecord,
    ReportActivityRecord,
    WorkRecord,
)
from cthulhu.report import tally
from cthulhu.report.activities import INCIDENT, MAINTENANCE
from cthulhu.report.months import Month

from . import old_payloads as day_of
from .old_payloads import DAY, Cluster, recorded

TWO_YEARS = 730
BACKLOG_DAYS = 30
"""Beyond a table's retention, to be pruned. Older rows would only take time to write."""
INCIDENTS, LOGINS = 2, 2
"""Of one cluster and day. It also has one reservation a day."""

Day = Callable[[Cluster, datetime], Iterable[models.Model]]
DAYS: dict[Day, int] = {
    day_of.events: 365 + BACKLOG_DAYS,
    day_of.health_checks: 365 + BACKLOG_DAYS,
    day_of.calls: 365 + BACKLOG_DAYS,
    day_of.requests: 30 + BACKLOG_DAYS,
    day_of.map_changes: 30 + BACKLOG_DAYS,
}
DAYS_OF_INCIDENTS = 90 + BACKLOG_DAYS

_DAYS_LATER = {
    "sqlite": 'date("{0}", %(days)s || \' days\') || substr("{0}", 11)',
    "postgresql": "\"{0}\" + %(days)s * interval '24 hours'",
}


def write(clusters: Sequence[Cluster]) -> None:
    end = now() - timedelta(minutes=5)
    with transaction.atomic():
        for day, days in DAYS.items():
            first = end - (days - 1) * DAY
            _repeat([record for it in clusters for record in day(it, first)], days)
        _write_incidents(clusters, end, DAYS_OF_INCIDENTS)
        _write_reports(clusters, end, TWO_YEARS)
        WorkRecord.objects.bulk_create(_reservations(clusters, end, KEPT_RESERVATIONS))
        Session.objects.bulk_create(_sessions(end, TWO_YEARS, LOGINS * len(clusters)))


def _repeat(records: list[models.Model], days: int) -> None:
    """Save the records of the first day, and have the database copy them to each later one."""
    meta = records[0]._meta
    times = [it.column for it in meta.fields if isinstance(it, models.DateTimeField)]
    records.sort(key=attrgetter(times[0]))
    meta.default_manager.bulk_create(records, batch_size=500)
    sources = {f'"{it.column}"': f'"{it.column}"' for it in meta.fields if not it.primary_key}
    sources |= {f'"{name}"': _DAYS_LATER[connection.vendor].format(name) for name in times}
    if not isinstance(meta.pk, models.AutoField):
        sources["id"] = "substr(id, 1, 32) || '-' || %(days)s"
    with connection.cursor() as cursor:
        cursor.execute(f"CREATE TEMPORARY TABLE first_day AS SELECT * FROM {meta.db_table}")
        copy = (
            f"INSERT INTO {meta.db_table} ({', '.join(sources)})"
            f" SELECT {', '.join(sources.values())} FROM first_day"
        )
        for later in range(1, days):
            cursor.execute(copy, {"days": later})
        cursor.execute("DROP TABLE first_day")


def _starts(end: datetime, days: int, each_day: int) -> list[datetime]:
    return [end - number * DAY / each_day for number in range(days * each_day, 0, -1)]


def _write_incidents(clusters: Sequence[Cluster], end: datetime, days: int) -> None:
    """Write ended incidents with their evidence."""
    incident = msgspec.convert(recorded(IncidentRecord)[0]["data"], Incident)
    records = []
    for start in _starts(end, days, INCIDENTS):
        ended = start + timedelta(minutes=20)
        incident.opened_at, incident.ended_at = start.timestamp(), ended.timestamp()
        data = msgspec.to_builtins(incident)
        records += [IncidentRecord(fsid=it.fsid, ended_at=ended, data=data) for it in clusters]
    IncidentRecord.objects.bulk_create(records, batch_size=500)
    with connection.cursor() as cursor:
        for evidence in recorded(EvidenceRecord)[-4:]:
            cursor.execute(
                "INSERT INTO cthulhu_evidence (incident_id, name, data)"
                " SELECT id, %s, %s FROM cthulhu_incident",
                [evidence["name"], evidence["data"]],
            )


def _write_reports(clusters: Sequence[Cluster], end: datetime, days: int) -> None:
    months = {Month.of(start.timestamp()) for start in _starts(end, days, 1)}
    tallies = [
        (str(month), it.fsid, msgspec.to_builtins(tally.Tally(it.name, available=3600.0)))
        for month in months
        for it in clusters
    ]
    reports.save_parts(tally.PART, tallies)
    records = [
        *_activities(clusters, INCIDENT, INCIDENT, _starts(end, days, INCIDENTS)),
        *_activities(clusters, MAINTENANCE, "host_reservation", _starts(end, days, 1)),
    ]
    ReportActivityRecord.objects.bulk_create(records, batch_size=500)


def _activities(
    clusters: Sequence[Cluster], topic: str, kind: str, starts: Sequence[datetime]
) -> Iterator[ReportActivityRecord]:
    for number, start in enumerate(starts, 10**6):
        ended = start + timedelta(minutes=20)
        activity = ReportActivity(
            kind=kind,
            object=str(number),
            headline="Reservation of node3 for a new kernel",
            started_at=iso(start),
            ended_at=iso(ended),
            outcome="The leading suspect is osd.1 on node3, on moderate evidence.",
        )
        data = msgspec.to_builtins(activity)
        for cluster in clusters:
            yield ReportActivityRecord(
                fsid=cluster.fsid,
                month=f"{start:%Y-%m}",
                topic=topic,
                name=f"{kind}.{number}",
                started_at=start,
                ended_at=ended,
                data=data,
            )


def _reservations(clusters: Sequence[Cluster], end: datetime, days: int) -> Iterator[WorkRecord]:
    row = recorded(WorkRecord)[0]
    for start in _starts(end, days, 1):
        began, ended = start.timestamp(), start.timestamp() + 1200
        times = {"created_at": began, "granted_at": began, "released_at": ended, "ended_at": ended}
        for cluster in clusters:
            own = {"id": str(uuid.uuid4()), "fsid": cluster.fsid, "state": "complete", "flags": []}
            yield WorkRecord(id=own["id"], kind=row["kind"], data=row["data"] | times | own)


def _sessions(end: datetime, days: int, each_day: int) -> Iterator[Session]:
    data = Session.objects.encode({"_auth_user_id": "1", "_auth_user_hash": uuid.uuid4().hex * 2})
    for start in _starts(end, days, each_day):
        yield Session(uuid.uuid4().hex, data, start + 14 * DAY)
