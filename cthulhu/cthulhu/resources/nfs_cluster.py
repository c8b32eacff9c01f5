"""NFS clusters, with their gateways."""

from __future__ import annotations

from collections.abc import Sequence

from calamari_api.resources.nfs_cluster import NfsClusterRow
from cthulhu.cluster.view import ClusterView
from cthulhu.errors import NotFound
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.nfs import inventory
from cthulhu.storage.nfs.rows import cluster_rows


class NfsClusterResource(FetchedResource):
    name = "nfs_cluster"
    maps = ()

    def rows(self, view: ClusterView) -> Sequence[NfsClusterRow]:
        return cluster_rows(view, inventory.recent(view).value)

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        cached = inventory.recent(view)
        return Fetched(cluster_rows(view, cached.value), cached.age)

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        fetched = self.fetch(view, {})
        for row in fetched.value:
            if row.id == identifier:
                return Fetched(row, fetched.age)
        raise NotFound.of(self.name, identifier)


RESOURCE = NfsClusterResource()
