"""Where the space of the whole cluster has gone."""

from __future__ import annotations

from cthulhu.cluster.view import ClusterView
from cthulhu.resource import Fetched, FetchedResource, Query


class BreakdownResource(FetchedResource):
    def fetch(self, view: ClusterView, query: Query) -> Fetched:
        raise NotImplementedError


RESOURCE = BreakdownResource()
