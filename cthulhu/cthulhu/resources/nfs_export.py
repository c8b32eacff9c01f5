"""NFS exports of directories and buckets. No row has a secret."""

from __future__ import annotations

from msgspec.structs import replace

from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.nfs import changes, inventory
from cthulhu.storage.nfs.rows import export_rows


class NfsExportResource(FetchedResource):
    factory = changes.NfsExportRequestFactory

    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        cached = inventory.recent(view)
        return Fetched(export_rows(view, cached.value), cached.age)

    def fetch_one(self, view: ClusterView, identifier: str) -> Fetched:
        cached = inventory.recent(view)
        one = replace(cached.value, exports=[cached.value.get(identifier)])
        return Fetched(export_rows(view, one)[0], cached.age)


RESOURCE = NfsExportResource()
