"""Where the space of the whole cluster has gone."""

from __future__ import annotations

from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, FetchedResource, Query
from cthulhu.storage.breakdown import cluster


class BreakdownResource(FetchedResource):
    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        visible, cached = cluster.recent(view, query)
        return Fetched(visible, cached.age)


RESOURCE = BreakdownResource()
