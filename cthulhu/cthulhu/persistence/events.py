"""Events."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict, dataclass
from datetime import datetime, timedelta
from functools import reduce
from operator import or_
from typing import Any

from django.db.models import Count, F, Func, IntegerField, Max, Q

from ..base.clock import now
from ..listing.parameters import Listing
from .listing import Column, Page, Table, filters_of, query_table
from .models import EventRecord
from .row_counts import RowCounts
from .storable import storable


@dataclass(frozen=True)
class NewEvent:
    """An event that is not in the database yet. `severity` runs from 1 CRITICAL to 5 INFO."""

    when: datetime
    severity: int
    message: str
    fsid: str | None
    fqdn: str | None
    service_type: str | None
    service_id: str | None
    ends: int | None = None
    """For a RECOVERY: the severity of the problem that it ends; None: WARNING."""
    matter: str | None = None
    """A subject shared by a problem and its recovery, such as `osd.3`."""


ABOUT_TWO_HOSTS = ("Servers ", "Minions ")
"""How the messages about a conflict of names begin; the second host may be anybody's."""


@dataclass(frozen=True)
class Only:
    """The events of these clusters, and those of no cluster that are about one of these hosts."""

    fsids: list[str]
    fqdns: list[str]

    @classmethod
    def of(cls, fsids: list[str] | None, fqdns: list[str] | None) -> Only | None:
        return None if fsids is None else cls(fsids, fqdns or [])

    def has(self, fsid: str | None, fqdn: str | None, message: str) -> bool:
        if fsid is not None:
            return fsid in self.fsids
        return fqdn in self.fqdns and not message.startswith(ABOUT_TWO_HOSTS)

    def conditions(self) -> list[Q]:
        """Return conditions of which each of these events meets exactly one."""
        if not self.fqdns:
            return [Q(fsid__in=self.fsids)]
        of_hosts = Q(fsid=None, fqdn__in=self.fqdns)
        for start in ABOUT_TWO_HOSTS:
            of_hosts &= ~Q(message__startswith=start)
        return [Q(fsid__in=self.fsids), of_hosts]


def insert(events: Sequence[NewEvent]) -> list[int]:
    """One commit. Returns their ids in the same order."""
    records = EventRecord.objects.bulk_create(
        [EventRecord(**storable(asdict(event))) for event in events], batch_size=100
    )
    return [record.id for record in records]


SEVERITIES = {"CRITICAL": 1, "ERROR": 2, "WARNING": 3, "RECOVERY": 4, "INFO": 5}
COUNTS = RowCounts(EventRecord, ("fsid", "severity"))
TABLE = Table(
    EventRecord,
    counts=COUNTS,
    time="when",
    columns={
        "id": Column("id", "number"),
        "when": Column("when", "time"),
        "severity": Column(
            "severity", "word", {name: (number,) for name, number in SEVERITIES.items()}
        ),
        "message": Column("message", sortable=False),
        "fsid": Column("fsid", nullable=True),
        "fqdn": Column("fqdn", nullable=True),
        "service_type": Column("service_type", nullable=True, sortable=False),
        "service_id": Column("service_id", nullable=True, sortable=False),
    },
)


def page(
    fsid: str | None,
    fqdn: str | None,
    severity: int,
    listing: Listing | None,
    only: Only | None = None,
) -> Page:
    """Events at least as severe as `severity`, newest first by default."""
    return query_table(listing, TABLE, *_severe(fsid, fqdn, severity, only))


def count(
    fsid: str | None,
    fqdn: str | None,
    severity: int,
    listing: Listing | None,
    between: tuple[datetime, datetime],
    width: int,
    only: Only | None = None,
) -> list[tuple[int, int, int]]:
    """(slot, severity, count) for each non-empty slot, which starts at `slot * width` epoch
    seconds."""
    condition = reduce(or_, _severe(fsid, fqdn, severity, only))
    found = TABLE.rows(condition & filters_of(listing, TABLE))
    found = found.filter(when__gte=between[0], when__lt=between[1])
    slots = found.annotate(slot=_Slot(F("when"), width=width)).order_by()
    numbers = slots.values("slot", "severity").annotate(number=Count("id"))
    return sorted(numbers.values_list("slot", "severity", "number"))


def _severe(fsid: str | None, fqdn: str | None, severity: int, only: Only | None) -> list[Q]:
    """Return the conditions for `query_table`. Parts that always hold would rule out the best index."""
    condition = Q()
    if severity < SEVERITIES["INFO"]:
        # SQLite reads only the newest rows of each value in a list, but all rows of a range
        condition &= Q(severity__in=[it for it in SEVERITIES.values() if it <= severity])
    if fsid is not None:
        condition &= Q(fsid=fsid)
    if fqdn is not None:
        condition &= Q(fqdn=fqdn)
    if only is None or fsid in only.fsids:
        return [condition]
    return [condition & each for each in only.conditions()]


class _Slot(Func):
    """The number of the slot of `width` seconds, counted from 1970, into which a time falls."""

    output_field = IntegerField()

    def as_sqlite(self, compiler: Any, connection: Any, **extra: Any) -> Any:
        template = "CAST(strftime('%%%%s', %(expressions)s) AS INTEGER) / %(width)s"
        return self.as_sql(compiler, connection, template=template, **extra)

    def as_postgresql(self, compiler: Any, connection: Any, **extra: Any) -> Any:
        template = "FLOOR(EXTRACT(EPOCH FROM %(expressions)s) / %(width)s)::bigint"
        return self.as_sql(compiler, connection, template=template, **extra)


def get(identifier: int) -> EventRecord | None:
    return EventRecord.objects.filter(id=identifier).first()


def forget_before(days: float) -> int:
    """Delete a batch of the events that are older than `days`, and return their number."""
    return COUNTS.delete_batch(EventRecord.objects.filter(when__lt=now() - timedelta(days=days)))


def count_new() -> int:
    """Add a batch of events to the stored counts, and return their number."""
    return COUNTS.add_batch(EventRecord.objects.aggregate(last=Max("id", default=0))["last"])
