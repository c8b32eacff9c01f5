"""Notification targets and their pending events."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Final, NamedTuple

from django.db.models import Max, Q, QuerySet

from . import labels
from .models import EventRecord, NotificationTargetRecord

RECOVERY: Final = 4
WARNING: Final = 3
MAX_EVENTS: Final = 100
"""Per message; further ones are only counted."""
MAX_MARKS: Final = 20_000
"""Events examined per message; the rest are left for the next."""


@dataclass(kw_only=True)
class Target:
    """`severity` is the minimum, `lasting` the minimum duration in seconds, `clusters` are fsids
    (empty: all). `settings` and `secrets` depend on the kind (`notifications.kinds`)."""

    id: int
    name: str
    kind: str
    enabled: bool
    severity: int
    lasting: int
    clusters: list[str]
    labels: dict[str, str] = field(default_factory=dict)
    """Those that a cluster must have too."""
    settings: dict[str, Any]
    secrets: dict[str, str] = field(repr=False)
    series: str
    told_until: int
    """Id of the last processed event."""
    sending_until: int | None = None
    """Id of the last event in the message being sent. Fixed until delivery, so that a retry has the
    same message id."""
    last_sent: datetime | None = None
    failing_since: datetime | None = None
    attempts: int = 0
    next_attempt: datetime | None = None
    error: str = ""
    problems: list[Any] = field(default_factory=list)
    """The open problems that it was told of."""
    next_report: str = ""
    """The month whose report it gets next, such as `2027-01`."""

    def covers(self, fsid: str, labels: dict[str, str]) -> bool:
        """Return whether it is told about a cluster with these labels."""
        is_chosen = not self.clusters or fsid in self.clusters
        return is_chosen and self.labels.items() <= labels.items()


SETTINGS: Final = (
    "name",
    "enabled",
    "severity",
    "lasting",
    "clusters",
    "labels",
    "settings",
    "secrets",
)
PROGRESS: Final = (
    "told_until",
    "sending_until",
    "last_sent",
    "failing_since",
    "attempts",
    "next_attempt",
    "error",
)


class Mark(NamedTuple):
    """The fields of an event that decide whether it is sent."""

    id: int
    when: datetime
    severity: int
    ends: int | None
    fsid: str | None
    matter: str | None
    fqdn: str | None = None


def load() -> list[Target]:
    targets = NotificationTargetRecord.objects.order_by("id").values(*Target.__dataclass_fields__)
    return [Target(**values) for values in targets]


def create(values: dict[str, Any]) -> Target:
    """`values` are SETTINGS, the kind and the series. Earlier events are not sent."""
    record = NotificationTargetRecord.objects.create(**values, told_until=newest_event())
    return Target(**{name: getattr(record, name) for name in Target.__dataclass_fields__})


def save(target: Target, names: tuple[str, ...]) -> None:
    """Only these fields: settings and delivery state change independently."""
    values = {name: getattr(target, name) for name in names}
    NotificationTargetRecord.objects.filter(id=target.id).update(**values)


def delete(identifier: int) -> None:
    NotificationTargetRecord.objects.filter(id=identifier).delete()


def newest_event() -> int:
    return EventRecord.objects.aggregate(newest=Max("id"))["newest"] or 0


def waiting(target: Target) -> tuple[list[Mark], int]:
    """The candidate events of the current or next message, and the id of the last one examined."""
    seen = target.sending_until or max(newest_event(), target.told_until)
    found = _for(target).filter(id__gt=target.told_until, id__lte=seen).order_by("id")
    marks = [Mark(*values) for values in found.values_list(*Mark._fields)[:MAX_MARKS]]
    return marks, seen if len(marks) < MAX_MARKS else marks[-1].id


def events(marks: Sequence[Mark]) -> list[EventRecord]:
    """The full records of the first marks."""
    identifiers = [mark.id for mark in marks[:MAX_EVENTS]]
    return list(EventRecord.objects.filter(id__in=identifiers).order_by("id"))


def _for(target: Target) -> QuerySet[EventRecord]:
    found = EventRecord.objects.all()
    if target.clusters:
        # Events of hosts and of Calamari itself have no cluster.
        found = found.filter(Q(fsid__in=target.clusters) | Q(fsid=None))
    if target.labels:
        chosen = [
            fsid for fsid, own in labels.load().items() if target.labels.items() <= own.items()
        ]
        found = found.filter(Q(fsid__in=chosen) | Q(fsid=None))
    if target.severity > RECOVERY:
        return found
    over = Q(severity=RECOVERY)
    if target.severity < WARNING:
        over &= Q(ends__lte=target.severity)
    return found.filter(Q(severity__lte=target.severity) | over)
