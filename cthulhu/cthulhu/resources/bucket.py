"""Buckets of the S3 gateway."""

from __future__ import annotations

from typing import Any

from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, Query
from cthulhu.resources.shared.s3 import S3Resource
from cthulhu.storage.s3 import bucket_changes, buckets


class BucketResource(S3Resource):
    inventory = buckets.BucketInventory
    factory = bucket_changes.BucketRequestFactory

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        if not buckets.needs_only_statistics(query):
            return super().fetch(view, query)
        rows, age = buckets.inventory(view).statistics(query)
        return Fetched(rows, age, detailed=(len(rows), len(rows)))

    def detail(self, view: ClusterView, identifier: str, name: str, query: Query) -> Any:
        if name == "endpoint":
            return buckets.endpoint(view, identifier)
        if name != "deletion":
            return super().detail(view, identifier, name, query)
        return bucket_changes.deletion(view, identifier)


RESOURCE = BucketResource()
