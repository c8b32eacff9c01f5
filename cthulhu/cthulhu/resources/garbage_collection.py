"""The garbage collection of the S3 gateway."""

from __future__ import annotations

from cthulhu.cluster.view import ClusterView
from cthulhu.errors import MethodNotAllowed
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.s3.garbage import GarbageRequestFactory


class GarbageCollectionResource(FetchedResource):
    factory = GarbageRequestFactory

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        raise MethodNotAllowed(f"{self.name} can only be posted to")


RESOURCE = GarbageCollectionResource()
