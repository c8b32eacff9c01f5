"""The history and the mutes of health checks."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from datetime import datetime, timedelta

from django.db import transaction
from django.db.models import Q

from ..base.clock import now
from ..listing.parameters import Listing
from .listing import Column, Page, Table, query_table
from .models import ClusterRecord, HealthCheckRecord, HealthMuteRecord
from .pruning import delete_batch


@dataclass(frozen=True)
class ActiveCheck:
    """An active check. `since` is when it was first seen with this severity.

    `message` and `count` are those of its worst summary."""

    code: str
    severity: str
    message: str
    since: datetime
    count: int = 0


@dataclass(frozen=True)
class MuteNote:
    """Who muted a check through Calamari, when, and why."""

    code: str
    user: str
    reason: str
    since: datetime


def load(fsid: str) -> tuple[list[ActiveCheck], list[MuteNote]]:
    """The checks that were last active, and the notes on muted ones."""
    open_checks = HealthCheckRecord.objects.filter(fsid=fsid, until=None).order_by("since", "id")
    notes = HealthMuteRecord.objects.filter(fsid=fsid)
    return (
        [ActiveCheck(r.code, r.severity, r.message, r.since, r.count) for r in open_checks],
        [MuteNote(r.code, r.user, r.reason, r.since) for r in notes],
    )


def record(
    fsid: str, cleared: list[tuple[str, str]], raised: list[ActiveCheck], when: datetime
) -> None:
    """Close the cleared checks (code and worst message) and open the raised ones, in one commit."""
    with transaction.atomic():
        for code, message in cleared:
            HealthCheckRecord.objects.filter(fsid=fsid, code=code, until=None).update(
                until=when, message=message
            )
        records = [HealthCheckRecord(fsid=fsid, **asdict(check)) for check in raised]
        HealthCheckRecord.objects.bulk_create(records)


def keep_worst(fsid: str, check: ActiveCheck) -> None:
    found = HealthCheckRecord.objects.filter(fsid=fsid, code=check.code, until=None)
    found.update(message=check.message, count=check.count)


def keep_note(fsid: str, note: MuteNote) -> None:
    HealthMuteRecord.objects.update_or_create(fsid=fsid, code=note.code, defaults=asdict(note))


def drop_notes(fsid: str, codes: list[str]) -> None:
    HealthMuteRecord.objects.filter(fsid=fsid, code__in=codes).delete()


TABLE = Table(
    HealthCheckRecord,
    time="from",
    columns={
        "id": Column("id", "number"),
        "code": Column("code"),
        "severity": Column("severity"),
        "message": Column("message"),
        "from": Column("since", "time"),
        "to": Column("until", "time", nullable=True),
    },
)


def page(fsid: str, listing: Listing | None) -> Page:
    """The history of one cluster, newest first by default."""
    return query_table(listing, TABLE, Q(fsid=fsid))


def get(fsid: str, identifier: int) -> HealthCheckRecord | None:
    return HealthCheckRecord.objects.filter(fsid=fsid, id=identifier).first()


def forget_before(days: float) -> int:
    """Delete a batch of the checks that cleared more than `days` ago, and return their number."""
    limit = now() - timedelta(days=days)
    return delete_batch(HealthCheckRecord.objects.filter(until__lt=limit))


def forget_removed_before(days: float) -> int:
    """Do the same with the last row of each removed cluster, which has no end."""
    old = HealthCheckRecord.objects.filter(until=None, since__lt=now() - timedelta(days=days))
    return delete_batch(old.exclude(fsid__in=ClusterRecord.objects.values("fsid")))
