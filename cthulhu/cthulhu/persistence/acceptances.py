"""Findings of the checkup that an operator has accepted."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction

from ..base.clock import now
from .models import AcceptanceRecord


def load() -> dict[tuple[str, str], object]:
    """By fsid and the id of the finding."""
    AcceptanceRecord.objects.filter(until__lt=now()).delete()
    return {(it.fsid, it.finding): it.data for it in AcceptanceRecord.objects.all()}


@transaction.atomic
def save(fsid: str, finding: str, until: datetime, data: object) -> None:
    drop(fsid, finding)
    AcceptanceRecord.objects.create(fsid=fsid, finding=finding, until=until, data=data)


def drop(fsid: str, finding: str) -> None:
    AcceptanceRecord.objects.filter(fsid=fsid, finding=finding).delete()


def forget(fsid: str) -> None:
    AcceptanceRecord.objects.filter(fsid=fsid).delete()
