"""The S3 users of a cluster. No row has a secret."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from calamari_api.resources.s3_user import S3UserRow

from ...cluster.view import ClusterView
from .inventory import Inventory, Source, inventory_of


def names_of(uid: str) -> tuple[str, str]:
    tenant, separator, name = uid.partition("$")
    return (tenant, name) if separator else ("", uid)


def _cost(row: S3UserRow) -> float:
    return 0.0045 + 0.00002 * (row.buckets or 0)


SOURCE = Source("s3_user", "user", S3UserRow, names_of, _cost, share=0.002)


def inventory(view: ClusterView) -> Inventory[S3UserRow]:
    return inventory_of(view, SOURCE)


def current(view: ClusterView) -> Sequence[S3UserRow]:
    """All names, and the rest as far as it has been read. Each call advances that."""
    return inventory(view).current()


def measured(view: ClusterView, ids: Iterable[str]) -> list[S3UserRow]:
    """Those of them that exist, read now."""
    return inventory(view).measured(ids)
