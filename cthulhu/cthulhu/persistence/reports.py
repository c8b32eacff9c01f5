"""The figures of the monthly report. A month is written as `2027-01`."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

import msgspec
from django.db import transaction

from calamari_api.resources.report import ReportActivity

from .models import ReportActivityRecord, ReportPartRecord
from .storable import storable

MAX_ACTIVITIES = 1000
"""Of one topic and cluster that begin in one month. An hourly drill has 744."""


def _id(part: str, month: str, fsid: str) -> str:
    return f"{month}/{fsid}/{part}"


def load_parts(part: str) -> list[tuple[str, str, object]]:
    return [*ReportPartRecord.objects.filter(part=part).values_list("month", "fsid", "data")]


def load_part(part: str, month: str, fsid: str) -> object:
    found = ReportPartRecord.objects.filter(id=_id(part, month, fsid)).first()
    return found.data if found else {}


def save_parts(part: str, rows: Sequence[tuple[str, str, object]]) -> None:
    """Insert or replace rows of month, fsid and data."""
    records = [
        ReportPartRecord(
            id=_id(part, month, fsid), part=part, month=month, fsid=fsid, data=storable(data)
        )
        for month, fsid, data in rows
    ]
    ReportPartRecord.objects.bulk_create(
        records, update_conflicts=True, update_fields=["data"], unique_fields=["id"]
    )


@transaction.atomic
def save_activities(fsid: str, entries: Sequence[tuple[str, ReportActivity]]) -> None:
    """Insert or replace activities, each with its topic."""
    # After a start, all incidents are passed again, and nearly all of them are stored as they are
    months = {row.started_at[:7] for _, row in entries}
    stored_rows = ReportActivityRecord.objects.filter(fsid=fsid, month__in=months)
    known = {
        msgspec.json.encode(data, order="sorted")
        for data in stored_rows.values_list("data", flat=True)
    }
    for topic, row in entries:
        if msgspec.json.encode(row, order="sorted") in known:
            continue
        group = {"fsid": fsid, "topic": topic, "month": row.started_at[:7]}
        key = {"name": f"{row.kind}.{row.object}", "started_at": row.started_at}
        values = {"ended_at": row.ended_at, "data": storable(msgspec.to_builtins(row))}
        stored = ReportActivityRecord.objects.filter(**group)
        if not stored.filter(**key).update(**values) and stored.count() < MAX_ACTIVITIES:
            ReportActivityRecord.objects.create(**group, **key, **values)


def open_activities() -> list[tuple[str, str, object]]:
    found = ReportActivityRecord.objects.filter(ended_at=None)
    return [*found.values_list("fsid", "topic", "data")]


def activities(fsid: str, since: datetime, until: datetime) -> list[tuple[str, object]]:
    """Return what reaches into this period, in the order in which it was stored."""
    found = ReportActivityRecord.objects.filter(fsid=fsid, started_at__lt=until)
    rows = found.values_list("id", "topic", "data")
    # Two statements, because SQLite would not use the index of the ends for one with OR
    both = [*rows.filter(ended_at=None), *rows.filter(ended_at__gte=since)]
    return [(topic, data) for _, topic, data in sorted(both)]


@transaction.atomic
def forget_until(month: str, end: datetime) -> None:
    """Delete this month and all before it."""
    ReportPartRecord.objects.filter(month__lte=month).delete()
    ReportActivityRecord.objects.filter(ended_at__lt=end).delete()
