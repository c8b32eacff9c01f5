"""Movements of data, and for each cluster the ledger of Calamari's upmaps."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction

from .models import MovementRecord, UpmapLedgerRecord


def load() -> tuple[list[object], dict[str, bytes]]:
    """All movements, newest first, and the ledgers by fsid."""
    movements = MovementRecord.objects.order_by("-started_at").values_list("data", flat=True)
    return list(movements), {it.fsid: bytes(it.data) for it in UpmapLedgerRecord.objects.all()}


@transaction.atomic
def add(identifier: str, fsid: str, started_at: datetime, data: object, kept: int) -> None:
    MovementRecord.objects.create(id=identifier, fsid=fsid, started_at=started_at, data=data)
    own = MovementRecord.objects.filter(fsid=fsid)
    own.filter(id__in=[*own.order_by("-started_at").values_list("id", flat=True)[kept:]]).delete()


@transaction.atomic
def save(identifier: str, fsid: str, data: object, ledger: bytes | None) -> None:
    MovementRecord.objects.filter(id=identifier).update(data=data)
    if ledger is not None:
        UpmapLedgerRecord.objects.update_or_create(fsid=fsid, defaults={"data": ledger})
