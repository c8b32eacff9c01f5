"""The records of reservations, rolling reboots, holds and pauses."""

from __future__ import annotations

from collections.abc import Sequence

from .models import WorkRecord


def load(kind: str) -> list[object]:
    return list(WorkRecord.objects.filter(kind=kind).values_list("data", flat=True))


def save(kind: str, identifier: str, data: object) -> None:
    WorkRecord.objects.update_or_create(id=identifier, defaults={"kind": kind, "data": data})


def drop(identifiers: Sequence[str]) -> None:
    WorkRecord.objects.filter(id__in=identifiers).delete()
