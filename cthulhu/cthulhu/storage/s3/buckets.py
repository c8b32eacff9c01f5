"""The buckets of a cluster."""

from __future__ import annotations

from typing import Any

from calamari_api.resources.bucket import BucketEndpoint, BucketRow

from ...cluster.command_output import typed
from ...cluster.view import ClusterView
from ...errors import NotFound
from .gateways import ask, has_gateway
from .inventory import S3Inventory


def names_of(identifier: str) -> tuple[str, str]:
    tenant, _, name = identifier.rpartition("/")
    return tenant, name


class BucketInventory(S3Inventory[BucketRow]):
    resource, noun, row_type = "bucket", "bucket", BucketRow
    share, has_scan = 0.009, True
    names_of = staticmethod(names_of)

    def cost(self, row: BucketRow) -> float:
        settings = (row.object_lock, row.policy, row.lifecycle, row.acl, row.public_access_block)
        return 0.003 + 0.00025 * (row.shards or 1) + 0.001 * sum(map(bool, settings))


inventory = BucketInventory.of


def ask_about(view: ClusterView, identifier: str, verb: str) -> Any:
    """The reply of the agent's `s3 bucket <verb>`. Raises NotFound, and what `ask` raises."""
    found = ask(view, f"bucket {verb}", bucket=identifier) if has_gateway(view) else None
    if found is None:
        raise NotFound.of("bucket", identifier)
    return found


def endpoint(view: ClusterView, identifier: str) -> BucketEndpoint:
    return typed(ask_about(view, identifier, "endpoint"), BucketEndpoint)
