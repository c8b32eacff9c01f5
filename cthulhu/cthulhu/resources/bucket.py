"""Buckets of the S3 gateway."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from calamari_api.resources.bucket import BucketRow
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.s3 import bucket_changes, buckets


class BucketResource(FetchedResource):
    name = "bucket"
    maps = ()  # the inventory announces its own changes
    factory = bucket_changes.BucketRequestFactory
    commands = bucket_changes.COMMANDS

    def rows(self, view: ClusterView) -> Sequence[BucketRow]:
        return buckets.current(view)

    def parse_id(self, text: str) -> str:
        return text

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        held = buckets.inventory(view)
        return Fetched(*held.listed(query), detailed=held.detailed())

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        return Fetched(*buckets.inventory(view).one(identifier))

    def check(self, view: ClusterView, identifier: str) -> None:
        """The factory looks at the cluster itself."""

    def detail(self, view: ClusterView, identifier: str, name: str, query: Query) -> Any:
        if name != "deletion":
            return super().detail(view, identifier, name, query)
        return bucket_changes.deletion(view, identifier)


RESOURCE = BucketResource()
