"""The samples of quotas: one record for all objects of a kind in a cluster."""

from __future__ import annotations

import zlib

from .models import QuotaSamplesRecord


def load() -> dict[tuple[str, str], bytes]:
    """JSON by fsid and kind."""
    return {(it.fsid, it.kind): zlib.decompress(it.data) for it in QuotaSamplesRecord.objects.all()}


def save(fsid: str, kind: str, raw: bytes) -> None:
    data = zlib.compress(raw, 1)
    QuotaSamplesRecord.objects.update_or_create(fsid=fsid, kind=kind, defaults={"data": data})


def forget_cluster(fsid: str) -> None:
    QuotaSamplesRecord.objects.filter(fsid=fsid).delete()
