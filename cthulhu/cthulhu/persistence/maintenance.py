"""Reservations of hosts, and rolling reboots."""

from __future__ import annotations

from collections.abc import Sequence

from .models import MaintenanceRecord


def load(kind: str) -> list[object]:
    return list(MaintenanceRecord.objects.filter(kind=kind).values_list("data", flat=True))


def save(kind: str, identifier: str, data: object) -> None:
    MaintenanceRecord.objects.update_or_create(id=identifier, defaults={"kind": kind, "data": data})


def drop(identifiers: Sequence[str]) -> None:
    MaintenanceRecord.objects.filter(id__in=identifiers).delete()
