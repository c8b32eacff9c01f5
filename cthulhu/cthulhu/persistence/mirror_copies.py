"""What is known about the copies of mirrored RBD images: one record for each cluster."""

from __future__ import annotations

import zlib

from .models import MirrorCopiesRecord


def load() -> dict[str, bytes]:
    """JSON by fsid."""
    return {each.fsid: zlib.decompress(each.data) for each in MirrorCopiesRecord.objects.all()}


def save(fsid: str, raw: bytes) -> None:
    MirrorCopiesRecord.objects.update_or_create(fsid=fsid, defaults={"data": zlib.compress(raw, 1)})


def forget_cluster(fsid: str) -> None:
    MirrorCopiesRecord.objects.filter(fsid=fsid).delete()
