"""NFS exports as other features see them. All functions raise a CalamariError if not known."""

from __future__ import annotations

from ..cluster.view import ClusterView
from . import inventory
from .changes import NfsExportRequestFactory as NfsExportRequestFactory
from .rows import NfsExportRow as NfsExportRow
from .rows import export_rows


def current(view: ClusterView) -> list[NfsExportRow]:
    return export_rows(view, inventory.current(view))


def exports_of_bucket(view: ClusterView, bucket_id: str, owner: str | None = None) -> list[str]:
    """With the exports of all buckets of its owner; of any user, if the owner is not given."""
    return [
        _as_client(row)
        for row in current(view)
        if row.bucket == bucket_id
        or (row.s3_user and not row.bucket and owner in (None, row.s3_user))
    ]


def _as_client(row: NfsExportRow) -> str:
    return f"NFS export {row.pseudo_path} of {row.nfs_cluster}"
