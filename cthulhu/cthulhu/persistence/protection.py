"""The clusters whose owned volumes are protected."""

from __future__ import annotations

from .models import ProtectedClusterRecord


def load() -> set[str]:
    return set(ProtectedClusterRecord.objects.values_list("fsid", flat=True))


def save(fsid: str, is_on: bool) -> None:
    if is_on:
        ProtectedClusterRecord.objects.get_or_create(fsid=fsid)
    else:
        ProtectedClusterRecord.objects.filter(fsid=fsid).delete()
