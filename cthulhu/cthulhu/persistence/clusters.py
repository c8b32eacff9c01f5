"""Clusters and their maps."""

from __future__ import annotations

import zlib
from dataclasses import dataclass
from datetime import datetime, timedelta

from django.db import transaction

from ..base.clock import now
from .models import ClusterRecord, SyncObjectRecord


@dataclass(frozen=True)
class StoredMap:
    sync_type: str
    version: str
    when: datetime
    raw: bytes


@dataclass(frozen=True)
class StoredCluster:
    fsid: str
    name: str
    update_time: datetime
    maps: list[StoredMap]


def load() -> list[StoredCluster]:
    """Every known cluster with the newest map of each type."""
    clusters = []
    for record in ClusterRecord.objects.all():
        newest: dict[str, StoredMap] = {}
        rows = SyncObjectRecord.objects.filter(fsid=record.fsid).order_by("-when", "-id")
        for sync_type in set(rows.values_list("sync_type", flat=True)):
            row = rows.filter(sync_type=sync_type)[0]
            newest[sync_type] = StoredMap(
                sync_type, row.version, row.when, zlib.decompress(row.data)
            )
        clusters.append(
            StoredCluster(record.fsid, record.name, record.update_time, list(newest.values()))
        )
    return clusters


def touch(fsid: str, name: str, update_time: datetime) -> None:
    ClusterRecord.objects.update_or_create(
        fsid=fsid, defaults={"name": name, "update_time": update_time}
    )


def keep(fsid: str, sync_type: str, version: str, raw: bytes, retention: float) -> None:
    """Store a map, and delete those of its type that are older than `retention` seconds."""
    with transaction.atomic():
        record = SyncObjectRecord.objects.create(
            fsid=fsid,
            sync_type=sync_type,
            version=version,
            when=now(),
            data=zlib.compress(raw, 1),
        )
        SyncObjectRecord.objects.filter(
            fsid=fsid,
            sync_type=sync_type,
            when__lt=now() - timedelta(seconds=retention),
        ).exclude(id=record.id).delete()


def forget(fsid: str) -> None:
    with transaction.atomic():
        ClusterRecord.objects.filter(fsid=fsid).delete()
        SyncObjectRecord.objects.filter(fsid=fsid).delete()
