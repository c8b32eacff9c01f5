"""The clients of CephFS file systems. A list that lacks those of an MDS is marked as stale."""

from __future__ import annotations

from cthulhu.cluster.sync_objects import SyncType
from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.cephfs import clients, eviction


class FsClientResource(FetchedResource):
    maps = (SyncType.MDS_MAP,)
    factory = eviction.FsClientRequestFactory

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        found = clients.listed(view)
        lacking = found.silent.intersection(query.get("filesystem", found.silent))
        if lacking and not found.rows and found.lack and view.connection:
            raise found.lack.error()
        return Fetched(found.rows, lambda: (found.when, bool(lacking)))

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        found = clients.listed(view)
        row = eviction.find(found, identifier)
        return Fetched(row, lambda: (found.when, row.filesystem in found.silent))

    def check(self, view: ClusterView, identifier: str) -> None:
        if all(row.id != identifier for row in clients.listed(view).rows):
            eviction.find(clients.fetch(view), identifier)


RESOURCE = FsClientResource()
