"""NFS clusters, with their gateways."""

from __future__ import annotations

from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.nfs import inventory
from cthulhu.storage.nfs.rows import cluster_rows


class NfsClusterResource(FetchedResource):
    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        cached = inventory.recent(view)
        return Fetched(cluster_rows(view, cached.value), cached.age)


RESOURCE = NfsClusterResource()
