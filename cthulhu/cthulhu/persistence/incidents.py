"""Incidents and their evidence."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime

from django.db import transaction

from .models import EventRecord, EvidenceRecord, IncidentRecord, UserRequestRecord
from .pruning import delete_batch
from .storable import storable

BATCH_INCIDENTS = 20
"""Few, because their evidence is large."""


def add(fsid: str, data: object) -> int:
    return int(IncidentRecord.objects.create(fsid=fsid, data=storable(data)).pk)


@transaction.atomic
def save(
    number: int, ended_at: datetime | None, data: object, evidence: Mapping[str, bytes]
) -> None:
    """`evidence` replaces that of the same names."""
    if IncidentRecord.objects.filter(pk=number).update(ended_at=ended_at, data=storable(data)):
        EvidenceRecord.objects.filter(incident_id=number, name__in=[*evidence]).delete()
        for name, content in evidence.items():
            EvidenceRecord.objects.create(incident_id=number, name=name, data=content)


def still_open() -> list[tuple[int, str, object]]:
    return [*IncidentRecord.objects.filter(ended_at=None).values_list("pk", "fsid", "data")]


def numbers(fsid: str, only_open: bool) -> list[int]:
    """Return the numbers of a cluster's incidents, newest first."""
    found = IncidentRecord.objects.filter(fsid=fsid).order_by("-pk").values_list("pk", flat=True)
    return [*(found.filter(ended_at=None) if only_open else found)]


def of_cluster(fsid: str, among: Sequence[int] | None = None) -> list[tuple[int, object]]:
    found = IncidentRecord.objects.filter(fsid=fsid).order_by("-pk")
    return [*(found if among is None else found.filter(pk__in=among)).values_list("pk", "data")]


def latest(fsids: list[str], most_ended: int) -> list[tuple[int, str, object]]:
    """The open ones first."""
    found = IncidentRecord.objects.filter(fsid__in=fsids).order_by("-pk")
    opened = [row for row in sorted(still_open(), reverse=True) if row[1] in fsids]
    # Only the numbers are sorted, because an index has them
    newest = [*found.values_list("pk", flat=True)[: len(opened) + most_ended]]
    ended = IncidentRecord.objects.filter(pk__in=newest).exclude(ended_at=None).order_by("-pk")
    return [*opened, *ended.values_list("pk", "fsid", "data")[:most_ended]]


def evidence(number: int, prefix: str) -> list[bytes]:
    """In the order in which it was saved."""
    found = EvidenceRecord.objects.filter(incident_id=number, name__startswith=prefix)
    return [bytes(it) for it in found.order_by("pk").values_list("data", flat=True)]


def events(fsid: str, since: datetime, most: int) -> list[EventRecord]:
    return [*EventRecord.objects.filter(fsid=fsid, when__gte=since).order_by("-when")[:most]]


def requests(fsid: str, since: datetime, most: int) -> list[tuple[datetime, str, str]]:
    found = UserRequestRecord.objects.filter(fsid=fsid, requested_at__gte=since)
    return [*found.order_by("-requested_at").values_list("requested_at", "headline", "user")[:most]]


def forget_before(limit: datetime) -> int:
    """Delete a batch of the incidents that ended before the limit. Return 0 if there is none."""
    return delete_batch(IncidentRecord.objects.filter(ended_at__lt=limit), BATCH_INCIDENTS)


def forget_beyond(fsid: str, most: int) -> int:
    """Delete a batch of a cluster's ended incidents, except for the last. Return 0 if there is none."""
    ended = IncidentRecord.objects.filter(fsid=fsid).exclude(ended_at=None)
    return delete_batch(ended.order_by("-pk")[most:], BATCH_INCIDENTS)
