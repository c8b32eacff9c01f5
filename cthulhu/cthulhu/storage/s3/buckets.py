"""The buckets of a cluster."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from calamari_api.resources.bucket import BucketRow

from ...cluster.view import ClusterView
from .inventory import Inventory, Source, inventory_of


def names_of(identifier: str) -> tuple[str, str]:
    tenant, _, name = identifier.rpartition("/")
    return tenant, name


def _cost(row: BucketRow) -> float:
    settings = (row.object_lock, row.policy, row.lifecycle, row.acl, row.public_access_block)
    return 0.003 + 0.00025 * (row.shards or 1) + 0.001 * sum(map(bool, settings))


SOURCE = Source("bucket", "bucket", BucketRow, names_of, _cost, share=0.009, has_scan=True)


def inventory(view: ClusterView) -> Inventory[BucketRow]:
    return inventory_of(view, SOURCE)


def current(view: ClusterView) -> Sequence[BucketRow]:
    """All names, and the rest as far as it has been read. Each call advances that."""
    return inventory(view).current()


def measured(view: ClusterView, ids: Iterable[str]) -> list[BucketRow]:
    """Those of them that exist, read now."""
    return inventory(view).measured(ids)
